/**
 * Ends an invite to a root store, the store that lists a team's members, because the user asks for it. Service.
 *
 * An invite is a signing key with a role, and anybody who has its token can sign with it. It can end in two ways:
 *
 * - *Withdrawing* it makes members refuse it from now on. Everybody who has joined with it stays.
 * - *Closing* it revokes the key, and lists the uses that count. That also stops a use with a false, earlier date.
 *
 * Say Ben has just joined through Cara's node, and Ann closes the invite before she hears of that. Ben is then out. So
 * a sync comes first. If that fails, the invite is usually withdrawn now, and closed after a later sync. One that is
 * used up has no honest use to wait for, and one that adds a device could let a stranger in. Those are closed at once.
 *
 * A node may close an invite that it *outranks*. The inviter does, and so does an admin with a higher role than the
 * invite, or an earlier grant of that role. Any other admin can at most withdraw it. `withdrawInvite` checks that, and
 * chooses the way.
 *
 * A store of an early release can also list an *old* invite, which is not a key. Its inviter or any admin can withdraw
 * it, and it needs no closing.
 *
 * This is not a part of `RoleChanges`, which a page loads late, because a page must be able to end an invite offline.
 */
import { equalBytes, LatticeError, type Hash, type PubKey, type Reason } from "@lattice/model";
import { assertEffect, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { describeVoid, VoidReason } from "@lattice/systemstore";
import type { CatchUpPorts } from "../../copies/custody/catch-up.ts";
import { mayCloseLater, needsClosing, withdrawInvite } from "../people/invite-closing.ts";
import { unseenJoinsWarning } from "./preview/unseen-joins.ts";
import type { RevokerOptions } from "./revoker.ts";
import type { RoleRequest } from "./role-steps.ts";
import { syncBeforeCut } from "./sync-before-cut.ts";

interface UninviteRequest extends Pick<RoleRequest, "isDryRun" | "signal"> {
  /** Whether nobody has got the invite's secret. It then has no uses, and needs no sync. */
  readonly isUnshared?: boolean;
}

type UninvitePorts = CatchUpPorts & Pick<RevokerOptions, "random">;

export class InviteWithdrawal {
  readonly #ports: UninvitePorts;

  constructor(ports: UninvitePorts) {
    this.#ports = ports;
  }

  /** `secretHash` is the id of an invite that `root` lists. Resolves with warnings. A dry run writes nothing. */
  async run(root: Store, secretHash: Hash, request: UninviteRequest): Promise<Reason[]> {
    const { isDryRun = false, isUnshared = false, signal } = request;
    // An old invite has no `key`. Withdrawing it puts nobody out, so it needs no sync.
    const key = root.system.invite(secretHash)!.key as PubKey | undefined;
    const isSynced = key === undefined || isUnshared || (await syncBeforeCut(root, { signal }, this.#ports));

    // The invite is read again, because the sync may have brought a use. `usedBy` is empty until it is used up. Ending
    // a used-up invite is an error in two cases:
    //
    // - It is a key without any role, not even "read". It has then ended already. With a role, it can still be closed.
    // - It is old. Only a dry run throws here, because a real run gets the same error from `assertEffect` below.
    const { inviter, usedBy } = root.system.invite(secretHash)!;
    const isUsedUp = usedBy.length > 0;
    const isErrorIfUsedUp = (): boolean => (key === undefined ? isDryRun : !root.roster.can(key, "read"));
    if (isUsedUp && isErrorIfUsedUp())
      throw new LatticeError("failed-precondition", describeVoid(VoidReason.uninviteUsed));

    if (key !== undefined) {
      // The user is warned if this node closes the invite without a sync, because it cannot wait for one. This is
      // computed first, because `needsClosing` is false after the closing.
      const mayCutUnseenUses =
        !isSynced && needsClosing(root.system, { key, closer: root.author }) && !mayCloseLater(root, key);
      await withdrawInvite(root, key, { random: this.#ports.random, isSynced, isDryRun });
      return mayCutUnseenUses ? [unseenJoinsWarning(root)] : [];
    }

    if (!equalBytes(inviter, root.author)) assertAdmin(root, "withdraw the invite of another member");
    if (!isDryRun) {
      const written = await root.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash } });
      // An op is judged after it is written. This throws if it is *void*, which means that it has no effect.
      assertEffect(root, written);
    }
    return [];
  }
}
