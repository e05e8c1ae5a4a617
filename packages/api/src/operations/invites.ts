/** The operations that make, list and withdraw invites. */
import { parseRole, type Store } from "@lattice/kernel";
import { advice, LatticeError, reason, toHex, type Hash } from "@lattice/model";
import { tokenKind, unwrap } from "@lattice/model/internal/pasted";
import { conditionOf, InviteWithdrawal, isForDevice, LinkReminders } from "@lattice/node";
import { decodeInviteToken, inviteId, roleName } from "@lattice/systemstore";
import { CANDIDATES_MAX } from "../limits.ts";
import { pageOf } from "../list-page.ts";
import { assertOnline, deliverInvite } from "../members/deliver-invite.ts";
import type { Operations } from "./operation.ts";

export const invites: Operations<"invites"> = {
  invite: {
    kind: "write",
    defaults: { store: "", role: "", expiresInMs: 0n },
    optional: { uses: 1 },
    async run(node, { uses = 1, ...request }, caller) {
      const role = parseRole(request.role || "writer");
      const store = node.open(request.store);
      // Others get the node's own error, which says more.
      if (store.roster.can(node.self, "admin")) {
        // The log of a removed admin still shows their role, but nobody would honour their invite.
        node.departures.assertInside(store);
        await assertOnline(node, store, caller);
      }
      const made = await node.invite(store, { role, expiresInMs: Number(request.expiresInMs), uses });
      return {
        ...(await deliverInvite(node, { store, made }, caller)),
        ...(uses > 1 && { uses }),
      };
    },
  },
  addDevice: {
    kind: "write",
    defaults: { store: "" },
    async run(node, request, caller) {
      const store = node.rootOf(node.open(request.store));
      // Nobody would honour the invite of a device that is out. One whose log shows that gets the node's own error.
      if (store.roster.can(node.self, "read")) node.departures.assertInside(store);
      await node.migrate(store);
      if (store.system.hasPeople()) await assertOnline(node, store, caller);
      return await deliverInvite(node, { store, made: await node.people.addDevice(store) }, caller);
    },
  },
  listInvites: {
    kind: "read",
    defaults: { store: "", limit: 0, cursor: new Uint8Array(0) },
    async run(node, { store, ...paging }) {
      const { system } = node.open(store);
      const { items, next } = pageOf(system.invites(), ({ secretHash }) => secretHash, paging);
      return {
        next,
        invites: items.map((invite) => ({
          invite: invite.secretHash,
          role: roleName(invite.role),
          expiresMs: invite.expiresMs,
          state: conditionOf(invite, node.nowMs),
          inviter: invite.inviter,
          usedBy: invite.usedBy,
          ...(isForDevice(system, invite) && { forDevice: true }),
          ...((invite.uses ?? 1) > 1 && { uses: invite.uses!, usedCount: invite.users.length }),
        })),
      };
    },
  },
  uninvite: {
    kind: "changes-members",
    defaults: { store: "", invite: "" },
    optional: { dryRun: false },
    async run(node, { dryRun: isDryRun = false, ...request }, { signal }) {
      const store = node.open(request.store);
      const invite = findInvite(store, request.invite);
      return { warnings: await node.service(InviteWithdrawal).run(store, invite, { isDryRun, signal }) };
    },
  },
  link: {
    kind: "read",
    defaults: { store: "" },
    async run(node, { store }) {
      const root = node.rootOf(node.open(store));
      const reminders = node.service(LinkReminders);
      // The note only saves a reminder, and a full disk must not refuse the link.
      await reminders.noteLink(root).catch(() => undefined);
      return { link: node.link(root) };
    },
  },
};

function findInvite({ system }: Store, text: string): Hash {
  const prefix =
    tokenKind(text) === "invite" ? toHex(inviteId(decodeInviteToken(text))) : unwrap(text).toLowerCase();
  const found = system
    .invites()
    .filter(({ secretHash }) => prefix !== "" && toHex(secretHash).startsWith(prefix));
  if (found[0] === undefined)
    throw new LatticeError(
      "not-found",
      reason`no invite starts with "${prefix}": ${advice("list-invites", "see the list of invites")}`,
    );
  if (found.length === 1) return found[0].secretHash;
  const names = found.slice(0, CANDIDATES_MAX).map(({ secretHash }) => toHex(secretHash).slice(0, 16));
  throw new LatticeError("ambiguous", `"${text}" could be ${names.join(", ")}`);
}
