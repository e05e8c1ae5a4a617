/** The named calls about members, invites and keepers. Each only gives an operation the shape that a handle has for it. */
import { idText } from "@lattice/model";
import type { Handlers } from "../calls.ts";
import type { InviteInfo, Problem } from "../types.ts";
import { openedStore } from "./find-store.ts";
import type { Host } from "./host.ts";
import { assertMember } from "./members.ts";
import { RecentWarnings } from "./recent-warnings.ts";
import type { Operate } from "./operate.ts";

export function memberHandlers(host: Host, operate: Operate) {
  const { node } = host;
  const noting: Operate = async (name, request, signal) => {
    await node.whenAllReopened();
    const root = node.rootOf(openedStore(host, request.store ?? ""));
    // `operate` checks the others. This one is an operation of the whole node.
    if (name === "replacePhrase") assertMember(node, root);
    const reply = await operate(name, request, signal);
    if (root.isOpen)
      node.service(RecentWarnings).set(node, root, (reply as { warnings: Problem[] }).warnings);
    return reply;
  };
  const invite: Handlers["invite"] = async ({ expiresMs: expiresInMs, ...request }, signal) =>
    (await noting("invite", { ...request, expiresInMs }, signal)).token;
  const setRole: Handlers["setRole"] = async (request, signal) =>
    void (await noting("setRole", request, signal));
  const remove: Handlers["remove"] = async (request, signal) =>
    void (await noting("revoke", request, signal));
  return {
    invite,
    addDevice: async ({ store, isForPage }, signal) =>
      (await noting("addDevice", { store, isForPage }, signal)).token,
    invites: async (request) =>
      (await operate("listInvites", request)).invites.map((each) => ({
        id: each.invite,
        role: each.role as InviteInfo["role"],
        state: each.state === "revoked" ? "withdrawn" : (each.state as InviteInfo["state"]),
        expiresMs: each.expiresMs,
        inviter: each.inviter,
        uses: each.uses ?? 1,
        usedCount: each.usedCount ?? Math.sign(each.usedBy.length),
        isForDevice: each.forDevice ?? false,
      })),
    uninvite: async ({ store, id }) => void (await noting("uninvite", { store, invite: id })),
    link: async (store) => (await operate("link", { store })).link,
    setRole,
    remove,
    removeDevice: async (request, signal) => void (await noting("revokeDevice", request, signal)),
    handOver: async (request) => void (await noting("handOver", request)),
    keepWrites: async (request) =>
      (await noting("keepWrites", request)).stores.reduce((sum, { keptCount }) => sum + keptCount, 0),
    leave: (request, signal) => operate("leave", request, signal),
    leaveAsPerson: async (request, signal) => void (await operate("leaveAsPerson", request, signal)),
    newPhrase: async () => (await operate("newPhrase", {})).phrase,
    setPhrase: async (request) => (await noting("replacePhrase", request)).warnings.map(({ text }) => text),
    keepers: async (request) =>
      (await operate("listKeepers", request)).keepers.map(({ quota, ...each }) => ({
        key: each.peer,
        addresses: each.addresses,
        isOnline: each.live,
        quota: quota && { usedBytes: quota.usedSize, quotaBytes: quota.size, isFull: quota.full },
        hasEverything: each.verdict === "complete",
        lackedWriteCount: each.lackedCount,
        lackedFileCount: each.lackedFileCount,
      })),
    addKeeper: async (request, signal) => (await noting("addKeeper", request, signal)).peer,
    async *watchLostTeams(_, signal) {
      for await (const { id } of (await node.keepers()).renewals.lostRoots(signal)) yield idText(id);
    },
    renewKeeper: async ({ store, token }) =>
      await (await node.keepers()).renewals.renew(openedStore(host, store), token),
    removeKeeper: async (request, signal) => void (await noting("removeKeeper", request, signal)),
  } satisfies Partial<Handlers>;
}
