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
  type PubKey,
} from "@lattice/model";
import { ok, warning, type Finding, type WholeFinding } from "@lattice/model/internal/finding";
import type { Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import { roleName, type Member, type SystemState } from "@lattice/systemstore";
import type { WithReasons } from "@lattice/rpc";
import { peopleIn, personOf, toPhrase } from "./person-messages.ts";
import { keepersOf, namedHolders } from "../keepers/holders.ts";
import { granterOf } from "./enrolment.ts";
import { findDevices } from "./find-member.ts";
import { pageOf, type PageOptions } from "../list-page.ts";
import { copyText, copyStatusText } from "./copy-status-text.ts";

export async function listPeers(
  node: Node,
  store: Store,
  paging: PageOptions,
): Promise<WithReasons<daemon.ListPeersReply>> {
  const copies = await copyTexts(node, store);
  const live = new Set(node.livePeers(store).map(bytesKey));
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
      seenMs: BigInt(self ? 0 : node.holdings.activeMs(store, key)),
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
    ...personField(node, store, member.key),
    outranked:
      store.roster.can(node.self, "admin") &&
      members
        .keysOf(member.key)
        .every((each) => members.isFormerMember(each) || store.roster.mayRevoke(node.self, each)),
  }));
  const isFirstPage = paging.cursor.length === 0;
  const former = isFirstPage ? members.formerMembers() : [];
  const phrases = isFirstPage ? members.recoveryKeys().map((key) => toPhrase(node, store, key)) : [];
  return {
    peers,
    ...(phrases.length > 0 && { phrases: { phrases } }),
    people: isFirstPage ? peopleIn(node, store) : [],
    ...(node.rootOf(store).roster.isLastOwner(node.self) && { onlyOwner: true }),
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

/** By `bytesKey`. */
async function copyTexts(node: Node, store: Store): Promise<Map<string, string>> {
  if (node.departures.stateOf(store)?.kind === "left") return new Map();
  const { copyStatuses } = await node.custody.report(store);
  return new Map(copyStatuses.map((each) => [bytesKey(each.key), copyStatusText(each, node.nowMs)]));
}

function toFormer(members: SystemState, { key, name }: Member): daemon.FormerMember {
  const { kind, by } = members.lastChangeOf(key)!;
  const reason = kind === "cut" ? "cut" : equalBytes(by, key) ? "left" : "removed";
  return { peer: key, name, reason, ...grantOf(members, key) };
}

function grantOf(members: SystemState, member: PubKey): Pick<daemon.Peer, "sinceMs" | "by"> {
  const { id } = members.lastChangeOf(member)!;
  const by = granterOf(members, member);
  return {
    sinceMs: BigInt(hlcToMs(idTimestamp(id))),
    by: equalBytes(by, member) ? "" : members.memberName(by) || shortForm(by),
  };
}

function connectionOf(
  node: Node,
  store: Store,
  peer: PubKey,
): Pick<WithReasons<daemon.Peer>, "route" | "relayed" | "problem" | "via"> {
  const { route, steps } = node.diagnosis.ofConnection(store, peer);
  const problem = steps.find(({ verdict }) => verdict === "problem");
  const via = node.diagnosis.ofPage(store, peer)?.via;
  const { usedBytes, quotaBytes } = node.relayUsage(peer);
  return {
    route,
    relayed: usedBytes === 0 ? "" : `${sizeText(usedBytes)} of ${sizeText(quotaBytes)}`,
    ...(problem && { problem }),
    ...(via !== undefined && { via }),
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
  const examined = await Promise.all(members);
  const now = await node.pruning.settled(store);
  const copies = await copySteps(node, now, { examined, signal });
  return {
    members: examined.map((each) => ({
      ...each,
      steps: [...each.steps, ...(copies.get(bytesKey(each.peer)) ?? [])],
    })),
    steps: node.diagnosis.ofStore(now),
  };
}

/** The steps so far are about one store. These judge its children and files too, for each member that has passed them. */
async function copySteps(
  node: Node,
  store: Store,
  {
    examined,
    signal,
  }: { examined: readonly { peer: PubKey; steps: readonly Finding[] }[]; signal: AbortSignal },
): Promise<Map<string, WholeFinding[]>> {
  const passed = examined.filter(({ steps }) => steps.every(({ verdict }) => verdict === "ok"));
  if (passed.length === 0) return new Map();
  const ofChildren = await Promise.all(
    passed.map(
      async ({ peer }) => [bytesKey(peer), await node.diagnosis.examineBelow(store, peer, signal)] as const,
    ),
  );
  const now = await node.pruning.settled(store);
  await node.custody.refresh(now);
  const { copyStatuses } = await node.custody.report(now);
  return new Map(
    ofChildren.map(([key, faults]) => {
      const copyStatus = copyStatuses.find((each) => bytesKey(each.key) === key);
      if (copyStatus === undefined || copyStatus.verdict === "complete") return [key, faults];
      const text = `it ${copyText(copyStatus)}`;
      const isFault = copyStatus.verdict === "behind" || copyStatus.verdict === "unknown";
      const remedy = copyStatus.outage
        ? "tell its operator"
        : copyStatus.isFull
          ? "ask its operator for a larger token"
          : "";
      return [key, [...faults, isFault ? warning("copy", text, remedy) : ok("copy", text)]];
    }),
  );
}

function assertNotFormer(members: SystemState, name: string): void {
  const hasName = (member: Member): boolean =>
    name !== "" && [member.name, members.personName(member.key)].includes(name);
  if (!members.members().some(hasName) && members.formerMembers().some(hasName))
    throw new LatticeError(
      "failed-precondition",
      reason`${name} is no longer a member, so it does not sync: ${advice("readmit", "readmit it first", name)}`,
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
