/** The commands that change who may do what in a store. */
import { counted, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import type { Flag } from "../line/flags.ts";
import { parseMomentMs } from "../line/moment.ts";
import { storeKey } from "../session/store-key.ts";
import { explainOldNode } from "../compat/old-node.ts";
import { WAIT_FLAGS } from "../session/wait.ts";
import type { Command, CommandArguments } from "./command.ts";
import { refreshReceipts } from "./receipts.ts";
import { writeToRoot } from "./root-write.ts";

const CUT_FLAGS: readonly Flag[] = [
  { name: "dry-run", help: "only show what would change, and for whom" },
  {
    name: "since",
    value: "TIME",
    help: "also cut the member's writes from then on: 2026-03-14T09:30, or 2h for two hours ago",
  },
  { name: "keep-admitted", help: "keep the members that it has admitted since that time" },
  { name: "yes", help: "confirm the effects that cannot be undone" },
  ...WAIT_FLAGS,
];

export const roleCommands: readonly Command[] = [
  {
    path: ["peer", "role"],
    json: "RoleReply",
    group: "peer",
    summary: "Make a member a reader, writer, admin or owner",
    positionals: [
      { name: "member", completes: "member" },
      { name: "role", completes: "role" },
    ],
    flags: CUT_FLAGS,
    run: (context, args) => changeRole(context, args, args.text("role")),
  },
  {
    path: ["peer", "revoke"],
    json: "RoleReply",
    group: "peer",
    summary: "Remove a member; only its writes that this node has keep their effect",
    positionals: [{ name: "member", completes: "member" }],
    flags: [
      ...CUT_FLAGS,
      { name: "force", help: "do not fetch the files and child stores that only the member holds" },
    ],
    run: (context, args) => changeRole(context, args, undefined),
  },
  {
    path: ["peer", "readmit"],
    json: "RoleReply",
    group: "peer",
    summary: "Let a former member back in, by default with its last role",
    positionals: [
      { name: "member", completes: "former-member" },
      { name: "role", optional: true, completes: "role" },
    ],
    flags: WAIT_FLAGS,
    run: readmit,
  },
];

/** Without a role, removes the member. */
async function changeRole(context: Context, args: CommandArguments, role: string | undefined): Promise<void> {
  const { output, signal } = context;
  const since = args.value("since");
  const sinceMs = since === undefined ? 0 : parseMomentMs(since, Date.now());
  const [client, store] = [await context.client(), await context.store()];
  const keepAdmitted = args.has("keep-admitted");
  const send = (member: string, dryRun: boolean): Promise<daemon.RoleReply> => {
    const request = { store: storeKey(store), member, sinceMs: BigInt(sinceMs), keepAdmitted, dryRun };
    return (
      role === undefined
        ? client.store.revoke({ ...request, force: args.has("force") }, { signal })
        : client.store.setRole({ ...request, role }, { signal })
    ).catch(explainOldNode);
  };
  const { roleChangeLines } = await import("../print/role-change.ts");
  const show = (reply: daemon.RoleReply): void =>
    output.show("RoleReply", reply, () =>
      roleChangeLines(reply, { sinceMs, keepAdmitted, isDone: !args.has("dry-run"), paint: output.paint }),
    );
  if (args.has("dry-run")) {
    await refreshReceipts(context, storeKey(store));
    show(await send(args.text("member"), true));
    return output.note("nothing has changed yet");
  }
  if (!args.has("yes")) await assertReversible(await send(args.text("member"), true), { keepAdmitted });
  if (role === undefined && !args.has("force"))
    context.progress("fetching what only the member holds; to remove it at once, cancel and add --force");
  await writeToRoot(context, { store, args }, async () => show(await send(args.text("member"), false)));
}

async function assertReversible(
  plan: daemon.RoleReply,
  { keepAdmitted }: { keepAdmitted: boolean },
): Promise<void> {
  const { labelOf } = await import("../doctor/steps.ts");
  const cutCount = plan.cuts.reduce((sum, each) => sum + Number(each.cutCount), 0);
  const dropped = keepAdmitted ? [] : plan.admitted.filter(({ cut }) => cut);
  const paused = plan.outdated.map(labelOf).join(", ");
  const effects = [
    plan.raisesFence &&
      `the store will need a newer Lattice than 0.1${paused && `, so ${paused} may show old values until updated`}`,
    cutCount > 0 && `${counted(cutCount, "write")} of ${labelOf(plan)} will have no effect`,
    dropped.length > 0 && `${dropped.map(labelOf).join(", ")} will lose the role that it granted`,
  ].filter((effect) => effect !== false);
  if (effects.length > 0)
    throw new LatticeError(
      "failed-precondition",
      `${effects.join("; ")}. This cannot be undone: --dry-run shows the details, --yes continues`,
    );
}

async function readmit(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const [client, store] = [await context.client(), await context.store()];
  const request = { store: storeKey(store), member: args.text("member"), role: args.maybeText("role") ?? "" };
  await writeToRoot(context, { store, args }, async () => {
    const reply = await client.store.readmit(request, { signal }).catch(explainOldNode);
    const { roleText } = await import("../print/role-change.ts");
    output.show("RoleReply", reply, () => [roleText(reply)]);
    output.note(
      "its writes count again as soon as it has heard of this; those that were cut stay cut, and its node says which",
    );
  });
}
