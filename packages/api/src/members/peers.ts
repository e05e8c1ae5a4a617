/** Implements the methods about other members and the connections to them. */
import {
  advice,
  bytesKey,
  equalBytes,
  hlcToMs,
  idTimestamp,
  LatticeError,
  reason,
  sizeText,
  toHex,
  type PubKey,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import { keyInviteId, roleName, type Member, type SystemState } from "@lattice/systemstore";
import type { WithReasons } from "@lattice/rpc";
import { personOf } from "./devices.ts";
import { keepersOf, namedHolders } from "../keepers/holders.ts";
import { findDevices } from "./find-member.ts";
import { pageOf, type PageOptions } from "../list-page.ts";
import { toMemberReceipt } from "./receipts-reply.ts";

export function listPeers(node: Node, store: Store, paging: PageOptions): WithReasons<daemon.ListPeersReply> {
  node.holdings.poll(store);
  const live = new Set(node.livePeers(store).map(bytesKey));
  const copies = copyTexts(node, store);
  const forks = Map.groupBy(store.history.local.forks(), ({ author }) => bytesKey(author));
  const members = node.membersOf(store);
  const { items, next } = pageOf(members.members(), ({ key }) => key, paging);
  const toHolder = ({ key, name }: Member): WithReasons<daemon.Peer> => {
    const self = equalBytes(key, node.self);
    return {
      ...daemon.Peer.create(),
      peer: key,
      name,
      software: node.softwareOf(key),
      self,
      live: self || live.has(bytesKey(key)),
      same: self || node.isInSync(store, key),
      seenMs: BigInt(node.seenMs(key)),
      copy: copies.get(bytesKey(key)) ?? "",
      forkCount: forks.get(bytesKey(key))?.length ?? 0,
      addresses: [...(self ? node.addresses() : node.addressesOf(key))],
      ...(self ? { route: "", relayed: "" } : connectionOf(node, store, key)),
    };
  };
  const peers = items.map((member) => ({
    ...toHolder(member),
    role: roleName(member.role),
    ...grantOf(members, member.key),
    ...(node.isOutdated(member.key) && { outdated: true }),
    ...personField(node, store, member.key),
    outranked:
      store.roster.can(node.self, "admin") &&
      members.keysOf(member.key).every((each) => store.roster.outranks(node.self, each)),
  }));
  const isFirstPage = paging.cursor.length === 0;
  const former = isFirstPage ? members.formerMembers() : [];
  return {
    peers,
    keepers: isFirstPage ? keepersOf(node, store).map(toHolder) : [],
    next,
    former: former.map((member) => ({
      ...toFormer(members, member),
      ...personField(node, store, member.key),
    })),
  };
}

function personField(node: Node, store: Store, key: PubKey): Pick<daemon.Peer, "person"> {
  const person = personOf(node, store, key);
  return person === undefined ? {} : { person };
}

/** By `bytesKey`. A child that is still opening counts as unconfirmed. */
function copyTexts(node: Node, store: Store): Map<string, string> {
  if (node.departures.stateOf(store)?.kind === "left") return new Map();
  const { open, closed } = node.familyOf(store);
  const children = [
    ...open.slice(1).map((part) => ({ path: part.path, copies: node.holdings.copies(part.store) })),
    ...closed.map(({ path }) => ({ path, copies: new Map() })),
  ];
  const { members } = node.holdings.of(store);
  return new Map(
    members.map((member) => [
      bytesKey(member.key),
      toMemberReceipt(member, { children, nowMs: node.nowMs }).summary,
    ]),
  );
}

function toFormer(members: SystemState, { key, name }: Member): daemon.FormerMember {
  const { kind, by } = members.lastChangeOf(key)!;
  const reason = kind === "cut" ? "cut" : equalBytes(by, key) ? "left" : "removed";
  return { peer: key, name, reason, ...grantOf(members, key) };
}

function grantOf(members: SystemState, member: PubKey): Pick<daemon.Peer, "sinceMs" | "by"> {
  const { id, by: key } = members.lastChangeOf(member)!;
  // People think of the inviter, and not of the invite.
  const by = (members.invite(keyInviteId(key))?.inviter as PubKey | undefined) ?? key;
  return {
    sinceMs: BigInt(hlcToMs(idTimestamp(id))),
    by: equalBytes(by, member) ? "" : members.memberName(by) || toHex(by).slice(0, 8),
  };
}

function connectionOf(
  node: Node,
  store: Store,
  peer: PubKey,
): Pick<WithReasons<daemon.Peer>, "route" | "relayed" | "problem"> {
  const { route, steps } = node.diagnosis.ofConnection(store, peer);
  const problem = steps.find(({ verdict }) => verdict === "problem");
  const { usedBytes, quotaBytes } = node.relayUsage(peer);
  return {
    route,
    relayed: usedBytes === 0 ? "" : `${sizeText(usedBytes)} of ${sizeText(quotaBytes)}`,
    ...(problem && { problem }),
  };
}

export async function why(
  node: Node,
  request: daemon.WhyRequest,
  signal: AbortSignal,
): Promise<WithReasons<daemon.WhyReply>> {
  await node.noticeClock();
  const store = node.open(request.store);
  const all = namedHolders(node, store);
  assertNotFormer(node.membersOf(store), request.member);
  const chosen = request.member === "" ? all : findDevices(request.member, all, "check");
  const members = chosen
    .filter(({ key }) => !equalBytes(key, node.self))
    .map(async ({ key, name }) => ({
      peer: key,
      name,
      ...(await node.diagnosis.examine(store, key, signal)),
    }));
  return { members: await Promise.all(members), steps: node.diagnosis.ofStore(store) };
}

function assertNotFormer(members: SystemState, name: string): void {
  const hasName = (member: Member): boolean =>
    name !== "" && [member.name, members.personName(member.key)].includes(name);
  if (!members.members().some(hasName) && members.formerMembers().some(hasName))
    throw new LatticeError(
      "failed-precondition",
      reason`${name} is no longer a member, so it does not sync: ${advice("readmit-to-sync", "readmit it first")}`,
    );
}

export async function connectPeer(
  node: Node,
  address: string,
  signal: AbortSignal,
): Promise<daemon.ConnectPeerReply> {
  const peer = await node.connect(address, { signal });
  const found = node
    .entries()
    .flatMap(({ store }) =>
      store === undefined ? [] : [...store.system.members(), ...keepersOf(node, store)],
    )
    .find(({ key }) => equalBytes(key, peer));
  return { peer, name: found?.name ?? "", member: found !== undefined };
}
