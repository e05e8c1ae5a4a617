/** The steps that `create`, `join` and `open` share with the device of a page. */
import {
  createOver,
  joinOver,
  type Creation,
  type JoinOptions,
  type Opened,
  type TypeOptions,
} from "@lattice/handle";
import { usingLink } from "./invite-link.ts";
import type { TabShare } from "./tab-share.ts";

export async function createIn(share: TabShare, creation: Creation<unknown>): Promise<Opened> {
  const opened = await createOver(share, creation);
  askForPersistence();
  return opened;
}

export async function joinIn(
  share: TabShare,
  invite: string,
  options: JoinOptions<unknown>,
): Promise<Opened> {
  const opened = await usingLink(invite, () => joinOver(share, invite, options));
  askForPersistence();
  return opened;
}

export async function findIn(
  { calls }: TabShare,
  store: string | undefined,
  { type, signal }: TypeOptions<unknown>,
): Promise<Opened> {
  const opened = await calls.request("find", { store, type: type.type }, { signal });
  askForPersistence();
  return opened;
}

/** Does not wait, because some browsers ask the user. The status has the answer. */
function askForPersistence(): void {
  const storage = navigator.storage as Partial<StorageManager> | undefined;
  // A failure means no, which the status shows.
  void storage?.persist?.().catch(() => undefined);
}
