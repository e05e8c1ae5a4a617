/** Checks the running node and its stores. */
import type { LatticeClient } from "@lattice/rpc";
import { counted, durationText, hlcToMs, LatticeError, toHex } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { lacksMethod, REMEDY_WITHOUT_REASON } from "../compat/old-node.ts";
import type { Context } from "../line/context.ts";
import { errorText } from "../errors.ts";
import { oneLine } from "../print/text.ts";
import { shortHex } from "../print/value.ts";
import { storeKey } from "../session/store-key.ts";
import { quoteForShell } from "../line/quote.ts";
import { packageVersion } from "../version.ts";
import { ok, problem, warning, type Finding } from "./finding.ts";
import { about, labelOf, toFinding } from "./steps.ts";

/** Half of the clock difference at which other nodes hold back a write (weaver.md §3). */
const AHEAD_MS_MAX = 150_000;

export async function examineNode(context: Context): Promise<Finding[]> {
  let client: LatticeClient;
  try {
    client = await context.client();
  } catch (error) {
    const { code, details } = LatticeError.from(error);
    const message = errorText(error);
    if (code === "permission-denied")
      return [problem("node", oneLine(message), "run this as the user of the node")];
    if ("running" in details) return [problem("node", oneLine(message), "")];
    if (code !== "unavailable") return [problem("node", oneLine(message), "restart it")];
    const directory = quoteForShell(context.session.options.dataDirectory);
    const remedy = `start one with: lattice --daemon --data ${directory}`;
    return [warning("node", "no node is running on this data directory", remedy)];
  }
  const { signal } = context;
  const status = await client.node.getStatus({}, { signal });
  const { stores } = await client.store.list({}, { signal });
  const ofStores = await Promise.all(stores.map((store) => examineStore(client, store, signal)));
  const findings = examineStatus(status);
  for (const [at, store] of stores.entries()) {
    context.progress(`reading the files of ${oneLine(store.name) || shortHex(store.id)}`);
    const ofFiles = await examineFiles(client, store, signal);
    findings.push(
      ...ofStores[at]!.filter(({ verdict }) => verdict !== "ok" || ofFiles.length === 0),
      ...ofFiles,
    );
  }
  return findings;
}

function examineStatus(status: daemon.NodeStatus): Finding[] {
  const key = toHex(status.publicKey).slice(0, 8);
  const own = packageVersion();
  const reachable = status.addresses.filter((address) => !/\/(127\.|ip6\/::1)/.test(address));
  return [
    ok("node", `${key}, process ${status.pid}, ${counted(status.storeCount, "store")}`),
    status.version === own
      ? ok("version", own)
      : warning("version", `the node is ${status.version}, this command ${own}`, "restart the node"),
    reachable.length > 0
      ? ok("addresses", reachable.join(" "))
      : warning(
          "addresses",
          "only this machine can reach the node",
          "start it with --listen and an address that others can reach",
        ),
    ...status.network.map(toFinding),
    ...status.warnings.map((text) => warning("node", oneLine(text), "")),
  ];
}

async function examineStore(
  client: LatticeClient,
  store: daemon.Store,
  signal: AbortSignal,
): Promise<Finding[]> {
  const name = `store ${oneLine(store.name) || shortHex(store.id)}`;
  if (store.problem !== "") {
    return [problem(name, oneLine(store.problem), "do what the message says")];
  }
  // The node's own warnings say that it was removed or is leaving. Its members are of no concern then.
  if (store.status === "removed" || store.status === "leaving") return [];
  if (store.status !== "") return [ok(name, oneLine(store.statusText))];
  const request = { store: storeKey(store) };
  const [status, { peers }, page] = await Promise.all([
    client.store.status(request, { signal }),
    client.store.listPeers(request, { signal }),
    client.store.history({ ...request, limit: 1 }, { signal }),
  ]);
  // The node's own warnings already cover a wrong clock.
  const clock = status.warnings.length > 0 ? [] : ofClock(name, page.intentions);
  const faults = [
    ...ofStatus(name, status),
    ...ofCopies(name, status),
    ...ofForks(name, peers),
    ...ofOwners(name, store, peers),
    ...ofPeers(name, store, peers),
    ...clock,
  ];
  return faults.length > 0
    ? faults
    : [ok(name, `${counted(status.intentionCount, "intention")}, ${counted(status.memberCount, "member")}`)];
}

async function examineFiles(
  client: LatticeClient,
  store: daemon.Store,
  signal: AbortSignal,
): Promise<Finding[]> {
  if (store.problem !== "" || store.status === "destroyed") return [];
  const name = `store ${oneLine(store.name) || shortHex(store.id)}`;
  try {
    const { problems, warnings } = await client.store.checkFiles({ store: storeKey(store) }, { signal });
    return [
      ...problems.map((text) => problem(name, oneLine(text), "")),
      ...warnings.map((text) => warning(name, oneLine(text), "")),
    ];
  } catch (error) {
    if (!lacksMethod(error)) throw error;
    return [warning(name, "the running node is too old to check files", "restart it with this version")];
  }
}

/** Recent writes are often only here for a moment, so this names only what lasts: files, and stores that nobody else keeps. */
function ofCopies(name: string, { receipts, store }: daemon.StoreStatus): Finding[] {
  if (receipts === undefined || receipts.members.length === 0) return [];
  const isAlone = receipts.members.every(({ absent }) => absent);
  if (isAlone)
    return [warning(name, "no other member keeps this store", 'run "store sync-children" on another member')];
  if (receipts.onlyHereFileCount === 0 || store?.parentId.length !== 0) return [];
  const text = `${counted(receipts.onlyHereFileCount, "file")} in it or below it may exist only on this node`;
  return [warning(name, text, "store wait 2 asks a member for a second copy")];
}

function ofStatus(name: string, status: daemon.StoreStatus): Finding[] {
  const { projectionPaused, floatingCount } = status;
  // Writes that a revocation has cut are not a problem, because an admin has decided so.
  const poisonCount = status.poisonCount - status.cutCount;
  return [
    ...(projectionPaused === ""
      ? []
      : [problem(name, oneLine(projectionPaused), "update this node's software")]),
    ...(floatingCount === 0
      ? []
      : [
          warning(
            name,
            `${counted(floatingCount, "intention is", "intentions are")} held back`,
            "run store sync to fetch what is missing; debug floating shows the reasons",
          ),
        ]),
    ...(poisonCount === 0
      ? []
      : [
          warning(
            name,
            `${counted(poisonCount, "operation has", "operations have")} no effect`,
            "debug log shows the reasons",
          ),
        ]),
  ];
}

function ofForks(name: string, peers: readonly daemon.Peer[]): Finding[] {
  return peers
    .filter(({ forkCount }) => forkCount > 0)
    .map((peer) =>
      warning(
        name,
        `${counted(peer.forkCount, "fork")} in the log of ${peer.self ? "this node" : labelOf(peer)}: its identity was restored or copied`,
        "no write is lost; if two nodes still use this identity, stop one and invite it as a new member",
      ),
    );
}

/** A store that nobody shares has no use for a second owner. */
function ofOwners(name: string, { parentId }: daemon.Store, peers: readonly daemon.Peer[]): Finding[] {
  const [owner, second] = peers.filter(({ role }) => role === "owner");
  if (parentId.length > 0 || peers.length < 2 || owner === undefined || second !== undefined) return [];
  const who = owner.self ? "this node" : labelOf(owner);
  return [
    warning(
      name,
      `${who} is the only owner, and nobody can replace it if its identity is lost`,
      `on ${who}, run "peer role MEMBER owner"`,
    ),
  ];
}

/** Members are often offline, so that is only a warning. A child store has the members of its root, which names them. */
function ofPeers(name: string, { parentId }: daemon.Store, peers: readonly daemon.Peer[]): Finding[] {
  return peers
    .filter((peer) => !peer.live && (parentId.length === 0 || peer.problem?.check === "membership"))
    .filter((peer) => peer.problem !== undefined || !peer.route.startsWith("page"))
    .map((peer) => {
      const text = `${labelOf(peer)} is not connected`;
      if (peer.problem === undefined) return warning(name, text, REMEDY_WITHOUT_REASON);
      const finding = about(name, peer.problem);
      return { ...finding, verdict: "warning", text: `${text}; ${finding.text}` };
    });
}

function ofClock(name: string, [latest]: readonly daemon.IntentionInfo[]): Finding[] {
  const aheadMs = latest === undefined ? 0 : hlcToMs(latest.timestamp) - Date.now();
  if (aheadMs < AHEAD_MS_MAX) return [];
  const text = `its latest write is dated ${durationText(aheadMs)} ahead of this clock`;
  return [
    warning(
      name,
      text,
      "set the clock of the machine that wrote it, or of this one: debug log shows the author",
    ),
  ];
}
