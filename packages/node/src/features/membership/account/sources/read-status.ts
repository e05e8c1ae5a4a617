/**
 * Reads the status of an account. The status says what keepers and other devices hold, and goes by their *receipts*:
 * signed confirmations, which may be old. A user who asks whether all is saved wants the present answer. So `isFresh`
 * first sends what is due, and collects new receipts.
 */
import { accountStatus, type AccountStatus } from "../account-status.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { awaitReceipts } from "./holders.ts";

export async function readStatus(
  tasks: AccountTasks,
  { isFresh }: { isFresh: boolean },
): Promise<AccountStatus> {
  const { own } = tasks.parts;
  const rootsToRefresh = isFresh && own.root ? [own.root, ...own.teams()] : [];
  // A *circle* is a part of a team with keys of its own. The team does not count as saved until this device has passed
  // on the keys that are due.
  await Promise.all(rootsToRefresh.map((root) => own.encryption.offerCircleKeys(root)));
  // The answers are not needed, but asking connects to each keeper and renews its receipts.
  await Promise.all(rootsToRefresh.map((root) => own.encryption.keepers.status(root)));
  if (rootsToRefresh.length > 0) {
    // The background work that is due may write to the account, so its keepers confirm once more.
    await tasks.settle();
    if (own.root) await own.ports.custody.refresh(own.root);
  }
  // In a team without a keeper, the receipts come from the person's other devices.
  if (isFresh) await awaitReceipts(own);
  return await accountStatus(tasks.parts);
}
