/** Lists and withdraws invites. Pages do that too; see `internal.ts`. */
import { assertEffect, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { advice, equalBytes, LatticeError, reason, toHex, type PubKey } from "@lattice/model";
import { RoleChanges, conditionOf, isForDevice, type NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { describeVoid, roleName, VoidReason } from "@lattice/systemstore";
import { CANDIDATES_MAX } from "../limits.ts";
import { pageOf, type PageOptions } from "../list-page.ts";

export function listInvites(node: NodeCore, store: Store, paging: PageOptions): daemon.ListInvitesReply {
  const { items, next } = pageOf(store.system.invites(), ({ secretHash }) => secretHash, paging);
  return {
    next,
    invites: items.map((invite) => ({
      invite: invite.secretHash,
      role: roleName(invite.role),
      expiresMs: invite.expiresMs,
      state: conditionOf(invite, node.nowMs),
      inviter: invite.inviter as PubKey,
      usedBy: invite.usedBy,
      ...(isForDevice(store.system, invite) && { forDevice: true }),
      ...((invite.uses ?? 1) > 1 && { uses: invite.uses!, usedCount: invite.users.length }),
    })),
  };
}

export async function uninvite(node: NodeCore, store: Store, text: string): Promise<daemon.UninviteReply> {
  const prefix = text.trim().toLowerCase();
  const found = store.system
    .invites()
    .filter(({ secretHash }) => prefix !== "" && toHex(secretHash).startsWith(prefix));
  if (found.length === 0)
    throw new LatticeError(
      "not-found",
      reason`no invite starts with "${text}": ${advice("list-invites", "see the list of invites")}`,
    );
  if (found.length > 1) {
    const names = found.slice(0, CANDIDATES_MAX).map(({ secretHash }) => toHex(secretHash).slice(0, 16));
    throw new LatticeError("ambiguous", `"${text}" could be ${names.join(", ")}`);
  }
  const { secretHash, inviter, key, usedBy } = found[0]!;
  if (key !== undefined && usedBy.length > 0 && !store.roster.can(key as PubKey, "read"))
    throw new LatticeError("failed-precondition", describeVoid(VoidReason.uninviteUsed));
  if (key !== undefined)
    return await node
      .service(RoleChanges)
      .withdrawInvite(store, key as PubKey)
      .then(() => ({}));
  if (!equalBytes(inviter, store.author)) assertAdmin(store, "withdraw the invite of another member");
  assertEffect(store, await store.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash } }));
  return {};
}
