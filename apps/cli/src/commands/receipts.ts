/** The commands that show who holds what, and wait for it. */
import type { Context } from "../line/context.ts";
import { parseDurationMs } from "../line/duration.ts";
import { storeKey } from "../session/store-key.ts";
import { WAIT_FLAGS, WAIT_TIMEOUT_FLAG, waitFor, waitTimeoutMs, writeAndWait } from "../session/wait.ts";
import type { Command } from "./command.ts";

export const receiptCommands: readonly Command[] = [
  {
    path: ["store", "receipts"],
    json: "ReceiptsReply",
    group: "store",
    summary: "Show what each member lacks, and what all active members hold",
    flags: [{ name: "away", value: "SPAN", help: "silence after which a member is not active (30d)" }],
    async run(context, args) {
      const away = args.value("away");
      const awayMs = away === undefined ? 0n : BigInt(parseDurationMs(away));
      const request = { store: storeKey(await context.store()), awayMs, refresh: true };
      const { store } = await context.client();
      const reply = await store.receipts(request, { signal: context.signal });
      const { receiptLines } = await import("../print/receipts.ts");
      context.output.show("ReceiptsReply", reply, () => receiptLines(reply, context.output));
    },
  },
  {
    path: ["store", "wait"],
    json: "WaitReply",
    group: "store",
    summary:
      "Wait until a member, a number of members, or all have this node's writes and files, also in child stores",
    positionals: [{ name: "who", optional: true }],
    flags: [WAIT_TIMEOUT_FLAG],
    async run(context, args) {
      const timeoutMs = waitTimeoutMs(args.value("wait-timeout"));
      const request = { store: storeKey(await context.store()), members: [...args.list("who")], timeoutMs };
      const reply = await waitFor(context, request);
      for (const text of reply.warnings) context.output.warn(text);
      context.output.show("WaitReply", reply, () => []);
    },
  },
];

/** Adds `--wait` to a command that writes to the selected store. */
export function withWait(command: Command): Command {
  return {
    ...command,
    flags: [...(command.flags ?? []), ...WAIT_FLAGS],
    run: (context, args) =>
      writeAndWait(context, { given: (flag) => args.values(flag) }, () => command.run(context, args)),
  };
}

/** Lets the next request see the receipts for a write of a moment ago. */
export async function refreshReceipts({ client, signal }: Context, store: string): Promise<void> {
  const { receipts } = (await client()).store;
  // The next request meets the same error, and reports it.
  await receipts({ store, refresh: true, brief: true }, { signal }).catch(() => undefined);
}
