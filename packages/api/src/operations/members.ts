/** The operations that change the roles of people and their devices. */
import { parseRole, type Store } from "@lattice/kernel";
import { advice, coded, equalBytes, LatticeError, reason, toHex } from "@lattice/model";
import {
  hasCircles,
  loadRoleChanges,
  type NodeCore,
  type RoleChanges,
  type RoleRequest,
} from "@lattice/node";
import type { daemon } from "@lattice/proto";
import {
  findDevice,
  findDevices,
  findPerson,
  findReturner,
  memberLabel,
  namedIn,
  type Named,
} from "../members/find-member.ts";
import { namesOneDevice } from "../members/names-one-device.ts";
import { toRoleReply, toStoreCut } from "../members/role-reply.ts";
import { toStore } from "../stores/store-message.ts";
import type { Operations } from "./operation.ts";

const CUT = { store: "", dryRun: false, sinceMs: 0n, keepAdmitted: false };

export const members: Operations<"members"> = {
  setRole: {
    kind: "changes-members",
    defaults: { ...CUT, member: "", role: "" },
    optional: { phrase: "", evictAdmitted: false, force: false },
    async run(node, request, { signal }) {
      const roles = await rolesOf(node, signal);
      const role = parseRole(request.role);
      const root = rootOf(node, request);
      const member = findPerson(request.member, root.system, {
        purpose: "change the role of",
        account: accountOf(node),
      });
      if (root.system.isFormerMember(member) && root.system.devicesOf(member).length === 0)
        throw new LatticeError(
          "failed-precondition",
          reason`${request.member} is no longer a member: ${advice("readmit", "readmit it", toHex(member))}`,
        );
      const change = { ...cutOf(request), member, role, force: request.force, signal };
      return toRoleReply(root, member, await roles.change(root, change));
    },
  },
  revoke: {
    kind: "changes-members",
    defaults: { ...CUT, member: "", force: false },
    optional: { phrase: "", evictAdmitted: false },
    async run(node, request, caller) {
      const { signal, assertMayRemove } = caller;
      const roles = await rolesOf(node, signal);
      const root = rootOf(node, request);
      if (namesOneDevice(request.member, root))
        return await members.revokeDevice.run(node, { ...request, device: request.member, keep: [] }, caller);
      const member = findPerson(request.member, root.system, { purpose: "revoke", account: accountOf(node) });
      assertMayRemove?.(member);
      const removal = { ...cutOf(request), member, force: request.force, signal };
      return toRoleReply(root, member, await roles.remove(root, removal));
    },
  },
  revokeDevice: {
    kind: "changes-members",
    defaults: { ...CUT, device: "", force: false, keep: [] },
    optional: { phrase: "", evictAdmitted: false },
    async run(node, request, { signal, assertMayRemove }) {
      const roles = await rolesOf(node, signal);
      const root = rootOf(node, request);
      const { self } = node;
      const member = findDevice(request.device, root.system, { self, purpose: "remove the device" });
      assertMayRemove?.(member);
      const keeping = { self, beside: member, purpose: "keep the device" };
      const device = { keep: request.keep.map((word) => findDevice(word, root.system, keeping)) };
      const removal = { ...cutOf(request), member, device, force: request.force, signal };
      // A user who names a recovery key wants that phrase to go.
      const isPhrase = root.system.recoveryKeysOf(member).some((key) => equalBytes(key, member));
      const cover = node.hasAccount && !isPhrase ? (await node.account()).phraseCover(root) : undefined;
      const removed = await roles.remove(root, removal);
      if (!request.dryRun && cover?.isTakenBy(removed)) await cover.restore();
      const outcome = cover?.withoutWarning(removed) ?? removed;
      return { ...toRoleReply(root, member, outcome), name: root.system.memberName(member), ofDevice: true };
    },
  },
  handOver: {
    kind: "changes-members",
    defaults: { store: "", member: "", dryRun: false },
    optional: { phrase: "" },
    async run(node, request, { signal }) {
      const roles = await rolesOf(node, signal);
      const root = rootOf(node, request);
      const member = findPerson(request.member, root.system, {
        purpose: "hand over to",
        account: accountOf(node),
      });
      const handing = { member, phrase: request.phrase, isDryRun: request.dryRun, signal };
      return toRoleReply(root, member, await roles.handOver(root, handing));
    },
  },
  readmit: {
    kind: "changes-members",
    defaults: { store: "", member: "", role: "" },
    async run(node, request, { signal }) {
      const roles = await rolesOf(node, signal);
      const root = rootOf(node, request);
      const member = findReturner(request.member, root.system);
      if (node.cannotReturn(root, member)) {
        const name = root.system.personName(member);
        const text = reason`${name || "that person"} has deleted their account, and so cannot come back: ${advice("invite", "invite them")} as a new person`;
        throw new LatticeError(
          "failed-precondition",
          coded("member-deleted-account", { member: name }, text),
        );
      }
      const role = request.role === "" ? undefined : parseRole(request.role);
      return toRoleReply(root, member, await roles.readmit(root, member, role));
    },
  },
  keepWrites: {
    kind: "changes-members",
    defaults: { store: "", member: "", untilMs: 0n, dryRun: false },
    async run(node, { member, untilMs, dryRun: isDryRun, ...request }, { signal }) {
      const roles = await rolesOf(node, signal);
      const root = rootOf(node, request);
      const found = findAuthors(root, member);
      const keeping = {
        devices: found.map(({ key }) => key),
        untilMs: Number(untilMs) || undefined,
        isDryRun,
      };
      const { stores, warnings } = await roles.keep(root, keeping, signal);
      return {
        name: found.length > 1 ? found[0].personName : memberLabel(found[0]),
        stores: stores.map((each) =>
          toStoreCut({ ...each, elsewhereCount: 0, onlyMemberCount: 0, finalCount: 0 }),
        ),
        warnings,
      };
    },
  },
  // A departure finds a holder for its last writes by itself, and the status of the store says how far it has come.
  leave: {
    kind: "write",
    defaults: { store: "" },
    optional: { force: false },
    async run(node, request, { signal }) {
      if (request.force !== true && hasCircles(node.open(request.store)))
        await (await rolesOf(node, signal)).assertMayLeave(node.open(request.store), signal);
      const store = node.open(request.store);
      await node.departures.leave(store, { signal });
      return toStore(node, node.entryOf(store));
    },
  },
  leaveAsPerson: {
    kind: "write",
    defaults: { store: "", force: false },
    optional: { phrase: "" },
    async run(node, request, { signal }) {
      const roles = await rolesOf(node, signal);
      const store = node.open(request.store);
      // `leave` refuses a child store, and says why.
      const hasRemovedKeys =
        store.parent === undefined && (await roles.removeOwnKeys(store, { ...request, signal }));
      try {
        // `removeOwnKeys` has checked the circles for this device too.
        return await members.leave.run(node, { store: request.store, force: true }, { signal });
      } catch (cause) {
        const { stayedWithoutOwnKeys } = await loadRoleChanges();
        throw hasRemovedKeys ? stayedWithoutOwnKeys(cause) : cause;
      }
    },
  },
};

/** A page loads this service on first use. Meanwhile, a store may begin a switch, and the caller may give up. */
async function rolesOf(node: NodeCore, signal: AbortSignal): Promise<RoleChanges> {
  const loaded = await loadRoleChanges();
  await node.whenAllSwitched();
  signal.throwIfAborted();
  return node.service(loaded.RoleChanges);
}

function rootOf(node: NodeCore, { store }: daemon.StoreRequest): Store {
  return node.rootOf(node.open(store));
}

function accountOf(node: NodeCore): Store["system"] | undefined {
  return node.entries().find((entry) => node.isOfAccount(entry))?.store?.system;
}

function cutOf(request: Omit<daemon.RoleRequest, "member" | "role">): Omit<RoleRequest, "member" | "role"> {
  const {
    sinceMs,
    keepAdmitted: keepsAdmitted,
    evictAdmitted: evictsAdmitted,
    dryRun: isDryRun,
    phrase,
  } = request;
  return { sinceMs: Number(sinceMs) || undefined, keepsAdmitted, evictsAdmitted, isDryRun, phrase };
}

/** An own device also goes by its bare name. */
function findAuthors({ system, author }: Store, word: string): [Named, ...Named[]] {
  const isOwn = ({ key }: Named): boolean =>
    system.deviceName(key) === word && equalBytes(system.personOf(key), system.personOf(author));
  const all = namedIn(system, [...system.formerMembers(), ...system.members()]);
  const named = all.map((each) => (isOwn(each) ? { ...each, fullName: word } : each));
  return findDevices(word, named, "keep the writes of");
}
