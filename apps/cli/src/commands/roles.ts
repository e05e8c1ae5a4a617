/** The commands that change who may do what in a store. */
import { counted, equalBytes, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { LatticeClient } from "@lattice/rpc";
import type { Context } from "../line/context.ts";
import type { Flag } from "../line/flags.ts";
import { parseMomentMs } from "../line/moment.ts";
import { phraseFlags, wantsPhrase } from "../people/phrase-flags.ts";
import { storeKey } from "../session/store-key.ts";
import { WAIT_FLAGS } from "../session/wait.ts";
import type { Command, CommandArguments } from "./command.ts";
import { refreshReceipts } from "./receipts.ts";
import { writeToRoot } from "./root-write.ts";

const RANK_FLAGS = phraseFlags("act with the rank of your recovery phrase");

export const CUT_FLAGS: readonly Flag[] = [
  { name: "dry-run", help: "only show what would change, and for whom" },
  {
    name: "since",
    value: "TIME",
    help: "also cut the member's writes from then on: 2026-03-14T09:30, or 2h for two hours ago",
  },
  { name: "keep-admitted", help: "keep the members that it has admitted since that time" },
  { name: "yes", help: "confirm the effects that cannot be undone" },
  ...RANK_FLAGS,
  ...WAIT_FLAGS,
];

export const KEEP_FLAG: Flag = {
  name: "keep",
  value: "DEVICE",
  repeated: true,
  help: "with --since: keep this device, although the removed one has added it",
  completes: "device",
};

export const FORCE_FLAG: Flag = {
  name: "force",
  help: "do not fetch the files and child stores that only the member holds, and give up rows that only they can open",
};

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
    run: (context, args) =>
      changeRole(context, args, {
        removes: "nothing",
        send: ({ store }, cut) =>
          store.setRole(
            { ...cut, member: args.text("member"), role: args.text("role") },
            { signal: context.signal },
          ),
      }),
  },
  {
    path: ["peer", "revoke"],
    json: "RoleReply",
    group: "peer",
    summary:
      'Remove a member, or one device such as "ben (phone)"; only its writes that this node has keep their effect',
    positionals: [{ name: "member", completes: "member" }],
    flags: [
      { name: "device", help: "with a key: remove only that device or phrase, and not its whole person" },
      KEEP_FLAG,
      ...CUT_FLAGS,
      FORCE_FLAG,
    ],
    run: revoke,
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
  {
    path: ["peer", "keep"],
    json: "KeepWritesReply",
    group: "peer",
    summary: "Keep the writes from before a member's removal that were cut because they had not arrived",
    positionals: [{ name: "member", completes: "former-member" }],
    flags: [
      { name: "dry-run", help: "only show what would be kept" },
      {
        name: "until",
        value: "TIME",
        help: "keep the writes before this time instead: 2026-03-14T09:30, or 2h",
      },
      ...WAIT_FLAGS,
    ],
    run: async (context, args) => (await import("../people/keep-writes.ts")).keepWrites(context, args),
  },
  {
    path: ["peer", "hand-over"],
    json: "RoleReply",
    group: "peer",
    summary: "Make a member the only owner, and all other owners admins",
    positionals: [{ name: "member", completes: "member" }],
    flags: [
      { name: "dry-run", help: "only show what would change" },
      { name: "yes", help: "confirm it; only the new owner can undo it" },
      ...RANK_FLAGS,
      ...WAIT_FLAGS,
    ],
    run: handOver,
  },
];

async function revoke(context: Context, args: CommandArguments): Promise<void> {
  const { signal } = context;
  const member = args.text("member");
  const keep = [...args.values("keep")];
  const force = args.has("force");
  // Only the removal of a device can keep others.
  const isDevice = args.has("device") || keep.length > 0;
  let reply: daemon.RoleReply | undefined;
  await changeRole(context, args, {
    removes: "person",
    send: async ({ store }, cut) =>
      (reply = await (isDevice
        ? store.revokeDevice({ ...cut, device: member, keep, force }, { signal })
        : store.revoke({ ...cut, member, force }, { signal }))),
  });
  if (reply?.ofDevice === true) await noteIfInAccount(context, reply.peer);
}

async function noteIfInAccount({ client, output, signal }: Context, device: Uint8Array): Promise<void> {
  // The device is removed, so the command must not fail over a hint.
  const account = await (await client()).node.getAccount({}, { signal }).catch(() => undefined);
  if (account?.state === "active" && account.devices.some(({ peer }) => equalBytes(peer, device)))
    output.note('the device stays in your account; "account remove-device" removes it from all your teams');
}

interface RoleChange {
  readonly removes: "nothing" | "person";
  readonly send: (
    client: LatticeClient,
    cut: Omit<daemon.RevokeRequest, "member" | "force">,
  ) => Promise<daemon.RoleReply>;
}

/** Runs a command that has `CUT_FLAGS`. */
async function changeRole(context: Context, args: CommandArguments, change: RoleChange): Promise<void> {
  const { output } = context;
  const since = args.value("since");
  const sinceMs = since === undefined ? 0 : parseMomentMs(since, Date.now());
  const client = await context.client();
  const store = await context.store();
  const keepAdmitted = args.has("keep-admitted");
  const cut = {
    store: storeKey(store),
    sinceMs: BigInt(sinceMs),
    keepAdmitted,
    ...(await phraseField(context, args)),
  };
  const send = (dryRun: boolean): Promise<daemon.RoleReply> =>
    change.send(client, { ...cut, dryRun, evictAdmitted: dryRun || args.has("yes") });
  const { roleChangeLines } = await import("../print/role-change.ts");
  const show = (reply: daemon.RoleReply): void =>
    showReply(
      context,
      reply,
      roleChangeLines(reply, { sinceMs, keepAdmitted, isDone: !args.has("dry-run"), paint: output.paint }),
    );
  if (args.has("dry-run")) {
    await refreshReceipts(context, storeKey(store));
    show(await send(true));
    return output.note("nothing has changed yet");
  }
  if (!args.has("yes")) await assertReversible(await send(true), { keepAdmitted });
  if (change.removes !== "nothing" && !args.has("force"))
    context.progress("fetching what only the member holds; to remove it at once, cancel and add --force");
  await writeToRoot(context, { store, args }, async () => show(await send(false)));
}

async function phraseField(context: Context, args: CommandArguments): Promise<{ phrase?: string }> {
  if (!wantsPhrase(args)) return {};
  return { phrase: await (await import("../people/read-phrase.ts")).readPhrase(context, args) };
}

function showReply({ output }: Context, reply: daemon.RoleReply, lines: readonly string[]): void {
  output.show("RoleReply", reply, () => lines);
  for (const text of reply.warnings) output.warn(text);
}

async function assertReversible(
  plan: daemon.RoleReply,
  { keepAdmitted }: { keepAdmitted: boolean },
): Promise<void> {
  const { labelOf } = await import("../doctor/steps.ts");
  const cutCount = plan.cuts.reduce((sum, each) => sum + Number(each.cutCount + (each.finalCount ?? 0n)), 0);
  const dropped = keepAdmitted ? [] : plan.admitted.filter(({ cut }) => cut);
  const added = plan.ofDevice === true ? plan.devices.filter((name) => name !== plan.name) : [];
  const effects = [
    added.length > 0 && `${added.join(", ")} will be removed too, unless you add --keep DEVICE`,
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
  const client = await context.client();
  const store = await context.store();
  const request = { store: storeKey(store), member: args.text("member"), role: args.maybeText("role") ?? "" };
  await writeToRoot(context, { store, args }, async () => {
    const reply = await client.store.readmit(request, { signal });
    const { roleLines } = await import("../print/role-change.ts");
    showReply(context, reply, roleLines(reply, output.paint));
    output.note(
      "its writes count again as soon as it has heard of this; those that were cut stay cut, and its node says which",
    );
  });
}

async function handOver(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const client = await context.client();
  const store = await context.store();
  const member = args.text("member");
  const dryRun = args.has("dry-run");
  // This comes first, so that nobody types the phrase in vain.
  if (!dryRun && !args.has("yes"))
    throw new LatticeError(
      "failed-precondition",
      `${member} will be the only owner, and can then remove you: --dry-run shows the details, --yes continues`,
    );
  const request = { store: storeKey(store), member, dryRun, ...(await phraseField(context, args)) };
  const { handOverLines } = await import("../print/role-change.ts");
  const send = async (): Promise<void> => {
    const reply = await client.store.handOver(request, { signal });
    showReply(context, reply, handOverLines(reply, { isDone: !dryRun, paint: output.paint }));
  };
  await (dryRun ? send() : writeToRoot(context, { store, args }, send));
  if (dryRun) output.note("nothing has changed yet");
}
