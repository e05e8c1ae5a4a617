/** Implements `account remove-device`. */
import { codeIn, counted, LatticeError, reasonOf } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { CommandArguments } from "../commands/command.ts";
import { errorText } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { parseMomentMs } from "../line/moment.ts";
import { readPhrase } from "../people/read-phrase.ts";
import { roleChangeLines } from "../print/role-change.ts";
import { oneLine } from "../print/text.ts";
import { withPhrase } from "./with-phrase.ts";

export async function removeDevice(context: Context, args: CommandArguments): Promise<void> {
  const { node } = await context.client();
  const { output, session, signal } = context;
  const since = args.value("since");
  const sinceMs = since === undefined ? 0 : parseMomentMs(since, Date.now());
  const keepAdmitted = args.has("keep-admitted");
  let request: daemon.RemoveFromAccountRequest = {
    device: args.text("device"),
    keep: [...args.values("keep")],
    sinceMs: BigInt(sinceMs),
    force: args.has("force"),
    dryRun: true,
    keepAdmitted,
    evictAdmitted: true,
  };
  const send = (more: Partial<daemon.RemoveFromAccountRequest>): Promise<daemon.RemoveFromAccountReply> =>
    node.removeFromAccount((request = { ...request, ...more }), { signal });
  let reply = await withPhrase(context, args, send);
  const hasPhraseInVariable = session.options.env["LATTICE_PHRASE"] !== undefined;
  const mayAsk = (context.ask !== undefined || hasPhraseInVariable) && !args.has("without-phrase");
  const sendPhrase = async (): Promise<daemon.RemoveFromAccountReply> =>
    await send({ phrase: await readPhrase(context, args) });
  if (reply.needsPhrase && mayAsk) reply = await sendPhrase();
  const isDone = !args.has("dry-run");
  // The reply also names the devices that the account has lost before.
  const present = (await node.getAccount({}, { signal })).devices.map(({ name }) => name);
  const others = reply.devices.slice(1).filter((name) => present.includes(name));
  if (isDone && !args.has("yes"))
    assertReversible({ ...reply, devices: [reply.devices[0]!, ...others] }, keepAdmitted);
  if (isDone)
    reply = await send({ dryRun: false, evictAdmitted: args.has("yes") }).catch((error: unknown) => {
      // A dry run only warns of a newer phrase. The user must read the choice that they have before they type one,
      // so a phrase in the environment answers it only with --phrase.
      const willBeTyped = mayAsk && !hasPhraseInVariable;
      if (codeIn(reasonOf(error))?.code !== "phrase-needed" || !willBeTyped) throw error;
      output.warn(errorText(error));
      return sendPhrase();
    });
  output.show("RemoveFromAccountReply", reply, () => [
    `account: ${reply.devices.map(oneLine).join(", ")} ${isDone ? "removed" : "would be removed"}`,
    ...reply.teams.flatMap(({ team, removal }) =>
      roleChangeLines(removal!, { sinceMs, keepAdmitted, isDone, paint: output.paint }).map((line, at) =>
        at === 0 ? `${oneLine(team)}: ${line}` : `  ${line}`,
      ),
    ),
  ]);
  const ofTeams = reply.teams.flatMap(({ team, removal }) =>
    removal!.warnings.map((text) => `${team}: ${text}`),
  );
  for (const text of [...reply.warnings, ...ofTeams, ...reply.failures]) output.warn(text);
  if (!isDone) return output.note("nothing has changed yet");
  if (others.length > 0)
    output.note(
      `to bring back ${others.map(oneLine).join(", ")}, run "account recover" there, with your phrase`,
    );
  if (reply.failures.length > 0) throw new LatticeError("failed-precondition", remainderOf(reply));
}

function remainderOf({ failures, outrankedCount = 0 }: daemon.RemoveFromAccountReply): string {
  const openCount = failures.length - outrankedCount;
  return openCount > 0
    ? `${counted(openCount, "team")} may still have the device: repeat the command to finish, or run "team leave" for one that you are no longer in`
    : `the device is out of the account, but stays listed in ${counted(outrankedCount, "team")}: that is harmless if it is just dead; if it is stolen, follow the warnings`;
}

function assertReversible({ devices, teams }: daemon.RemoveFromAccountReply, keepAdmitted: boolean): void {
  const cuts = teams.flatMap(({ removal }) => removal!.cuts);
  const cutCount = cuts.reduce((sum, each) => sum + Number(each.cutCount + (each.finalCount ?? 0n)), 0);
  const dropped = teams.flatMap(({ removal }) =>
    removal!.admitted.filter(({ cut }) => cut && !keepAdmitted).map(({ name }) => oneLine(name)),
  );
  const others = new Set([...devices.slice(1), ...teams.flatMap(({ removal }) => removal!.devices.slice(1))]);
  const effects = [
    others.size > 0 &&
      `${[...others].map(oneLine).join(", ")} will be removed too, unless you add --keep DEVICE`,
    cutCount > 0 && `${counted(cutCount, "write")} will have no effect`,
    dropped.length > 0 &&
      `${dropped.join(", ")} will lose the role that it granted, unless you add --keep-admitted`,
  ].filter((effect) => effect !== false);
  if (effects.length > 0)
    throw new LatticeError(
      "failed-precondition",
      `${effects.join("; ")}. This cannot be undone: --dry-run shows the details, --yes continues`,
    );
}
