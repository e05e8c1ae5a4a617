/** Implements `NodeService`. */
import { advice, concatBytes, LatticeError, readSeqBe, reason, u64be, type Reason } from "@lattice/model";
import { daemon, NodeServiceClient } from "@lattice/proto";
import type { Node, NodeEvent, NodeEventKind } from "@lattice/node";
import type { ClusterView, ServiceHandlers, WithReasons } from "@lattice/rpc";
import { implementService } from "@lattice/rpc/serving";
import { Attention } from "./attention/attention.ts";
import { connectPeer } from "./members/peers.ts";
import { joinTeam, toProgress } from "./members/join-progress.ts";
import { recoverStores } from "./members/recover-stores.ts";
import { ownPerson } from "./operations/person.ts";
import { OF_NODE, operationHandlers } from "./operations/run-operation.ts";
import { listedEntries } from "./stores/list-stores.ts";

/** Facts about the process that the node does not know. */
export interface ProcessFacts {
  readonly dataDirectory: string;
  readonly version: string;
  readonly pid: number;
  readonly hostName?: string;
  /** Problems found at startup, one line each. */
  readonly warnings?: readonly Reason[];
  /** The state of port mapping and discovery. */
  readonly network?: () => WithReasons<daemon.WhyStep>[];
  /** Returns a link that opens the web page once; undefined if the node has no page. */
  readonly webLink?: () => string | undefined;
  /** Returns undefined if the node has no web page. */
  readonly devices?: () => DeviceAccess | undefined;
  /** Undefined if no cluster is configured. */
  readonly clusters?: ClusterView | undefined;
}

/** Gives and takes the access of other devices to the node's web page. */
export interface DeviceAccess {
  pairDevice(): daemon.PairDeviceReply;
  listDevices(): daemon.ListDevicesReply;
  removeDevice(idOrName: string): void;
}

export function nodeService(node: Node, facts: ProcessFacts): ServiceHandlers<NodeServiceClient> {
  const attention = new Attention(node);
  return implementService(NodeServiceClient, {
    getStatus: async ({ versionOnly }) => {
      if (versionOnly === true) return { version: facts.version, pid: facts.pid };
      await node.noticeClock();
      const isPhraseUnseen = !node.isStarting && (await node.account()).implicitPhrase !== undefined;
      return {
        publicKey: node.self,
        name: node.name,
        dataDirectory: facts.dataDirectory,
        version: facts.version,
        storeCount: listedEntries(node).length,
        addresses: [...node.addresses()],
        peerCount: node.livePeers().length,
        pid: facts.pid,
        hostName: facts.hostName ?? "",
        startedMs: BigInt(node.startedMs),
        warnings: [...(facts.warnings ?? []), ...node.warnings()],
        clockAheadMs: BigInt(Math.round(node.clockAheadMs())),
        network: facts.network?.() ?? [],
        ...((node.people.hasPhrase || node.people.name !== "") && {
          person: { ...ownPerson(node), ...(isPhraseUnseen && { phraseUnseen: true }) },
        }),
      };
    },
    attention: (_, { signal }) =>
      attention.reply({ warnings: facts.warnings ?? [], network: facts.network?.() ?? [] }, signal),
    setName: async ({ name }) => {
      await node.setName(name);
      return {};
    },
    ...operationHandlers(node, OF_NODE, facts.hostName),
    joinTeam: (request, { signal }) =>
      toProgress(node, joinTeam(node, request, { signal, hostName: facts.hostName })),
    recoverStores: (request, { signal }) =>
      recoverStores(node, request, { signal, hostName: facts.hostName }),
    listTypes: async () => ({ types: node.types.map(({ type, schema }) => ({ type, schema })) }),
    events: ({ resume }, { signal }) =>
      toEvents(node, node.events.subscribe(signal, resumedSeq(node, resume))),
    join: ({ token, ...choices }, { signal }) => toProgress(node, node.join(token, { ...choices, signal })),
    connectPeer: ({ address }, { signal }) => connectPeer(node, address, signal),
    webLink: async () => ({ link: ofWebPage(facts.webLink?.()) }),
    pairDevice: async () => ofWebPage(facts.devices?.()).pairDevice(),
    listDevices: async () => ofWebPage(facts.devices?.()).listDevices(),
    removeDevice: async ({ device }) => {
      ofWebPage(facts.devices?.()).removeDevice(device);
      return {};
    },
    clusterStatus: async () => {
      if (facts.clusters === undefined) return {};
      return { endpoints: [...facts.clusters.endpoints], members: [...(await facts.clusters.members())] };
    },
    searchCluster: async (request, { signal }) =>
      await (clustersOf(facts).search?.(request, signal) ?? refuseClusterKeys()),
    getClusterKey: async (request, { signal }) =>
      await (clustersOf(facts).get?.(request, signal) ?? refuseClusterKeys()),
  });
}

function clustersOf({ clusters }: ProcessFacts): ClusterView {
  if (clusters === undefined) throw new LatticeError("failed-precondition", "this node knows no clusters");
  return clusters;
}

function refuseClusterKeys(): never {
  throw new LatticeError("failed-precondition", "this node cannot read the keys of its clusters");
}

function ofWebPage<Part>(part: Part | undefined): Part {
  if (part !== undefined) return part;
  throw new LatticeError(
    "failed-precondition",
    reason`this node has no web page: ${advice("serve-web", "start it with HTTP on")}`,
  );
}

const { NodeEvent_Kind: EventKind } = daemon;

const KINDS: Readonly<Record<NodeEventKind, daemon.NodeEvent_Kind>> = {
  "store-opened": EventKind.STORE_OPENED,
  "store-failed": EventKind.STORE_FAILED,
  "peer-connected": EventKind.PEER_CONNECTED,
  "peer-disconnected": EventKind.PEER_DISCONNECTED,
  synced: EventKind.SYNCED,
  fork: EventKind.FORK,
  "member-joined": EventKind.MEMBER_JOINED,
  "disk-full": EventKind.DISK_FULL,
  "disk-recovered": EventKind.DISK_RECOVERED,
  "projection-paused": EventKind.PROJECTION_PAUSED,
  gap: EventKind.GAP,
};

const NONE = new Uint8Array(0);

async function* toEvents(node: Node, events: AsyncIterable<NodeEvent>) {
  for await (const { kind, timeMs, storeId, peer, text, seq } of events) {
    const team = storeId && node.teamOfData(storeId);
    // The root says who is connected to a team. The sessions of its data also end at each checkpoint.
    if (team && (kind === "peer-connected" || kind === "peer-disconnected")) continue;
    yield {
      kind: KINDS[kind],
      timeMs: BigInt(timeMs),
      storeId: team?.row.id ?? storeId ?? NONE,
      peer: peer ?? NONE,
      text,
      resume: concatBytes(u64be(node.startedMs), u64be(seq)),
    };
  }
}

/** If the node has restarted since, returns -1, which is not a valid position. */
function resumedSeq(node: Node, resume: Uint8Array): number | undefined {
  if (resume.length === 0) return undefined;
  if (resume.length !== 16) throw new LatticeError("invalid-argument", "resume: invalid position");
  return readSeqBe(resume.subarray(0, 8)) === node.startedMs ? readSeqBe(resume.subarray(8)) : -1;
}
