import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { ancestry } from "../session/store-family.ts";
import { storeKey } from "../session/store-key.ts";
import { writeAndWait } from "../session/wait.ts";
import type { CommandArguments } from "./command.ts";

/** Runs a write about `store`, and honors `--wait`. Roles and the status of stores are in the log of the root. */
export async function writeToRoot(
  context: Context,
  { store, args }: { store: daemon.Store; args: CommandArguments },
  write: () => Promise<void>,
): Promise<void> {
  const { stores } = await (await context.client()).store.list({ inner: true }, { signal: context.signal });
  const present = stores.find((each) => storeKey(each) === storeKey(store)) ?? store;
  const root = ancestry(present, stores).at(-1)!;
  warnIfRemoved(context, root);
  await writeAndWait(context, { given: (flag) => args.values(flag), store: storeKey(root) }, write);
}

/** A removed node never receives its revocation, so its own copy still allows everything. */
export function warnIfRemoved({ output }: Context, { status, statusText }: daemon.Store): void {
  if (status === "removed") output.warn(statusText);
}
