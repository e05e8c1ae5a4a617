/** Compares a node's store with the known writes. */
import type { CrashNode } from "./crash-node.ts";
import { expectNone } from "./fault.ts";
import { KeyValues } from "./key-values.ts";
import { expectChains, hex, readLog } from "./witness-log.ts";
import type { World } from "./world.ts";
import type { Writer } from "./writer.ts";

/** The summary of the empty op with which every store begins. */
const FENCE = "pause nodes with older software";

export interface CheckStoreOptions {
  readonly node: CrashNode;
  readonly store: string;
  /** Their acknowledged writes must all be there. */
  readonly writers: readonly Writer[];
  /** Their writes may be there. */
  readonly others?: readonly Writer[];
  /** Also rebuild the state from the log and compare it. */
  readonly verify: boolean;
}

export async function checkStore(world: World, options: CheckStoreOptions): Promise<void> {
  const { node, store, writers, others = [], verify } = options;
  const where = `${node.name}, store ${store.slice(0, 8)}`;
  await expectOpen(node);
  const found = await (await KeyValues.of(node, store)).all();
  for (const writer of writers) writer.settle(found, where);
  const known = [...writers, ...others];
  expectNone(
    `${where}: keys that nobody wrote`,
    [...found.keys()].filter((key) => !known.some(({ prefix }) => key.startsWith(prefix))),
  );
  const log = await readLog(node, store);
  expectChains(log, where);
  const hashes = new Set(log.map(({ hash }) => hash));
  expectNone(
    `${where}: acknowledged writes are missing from the log`,
    writers.flatMap((writer) => writer.missingFrom(hashes)),
  );
  const writes = log.filter(({ kind, summary }) => kind === "app" && summary !== FENCE);
  expectCount({ where, count: writes.length, writers, others });
  if (verify) await expectVerified(node, store);
  world.expectNoForkTold();
  world.figures.checks += 1;
  world.note(`${where}: checked ${log.length} intentions and ${found.size} keys`);
}

export async function expectOpen(node: CrashNode): Promise<void> {
  const { stores } = await node.answer("list", (client, signal) => client.store.list({}, { signal }));
  expectNone(
    `${node.name}: stores are not open`,
    stores.filter(({ problem }) => problem !== "").map(({ id, problem }) => `${hex(id)}: ${problem}`),
  );
}

interface Count {
  readonly where: string;
  readonly count: number;
  readonly writers: readonly Writer[];
  readonly others: readonly Writer[];
}

/** Each write exists exactly once. Writes of `others` may be missing or unacknowledged. */
function expectCount({ where, count, writers, others }: Count): void {
  const least = sum(writers.map(({ writtenCount }) => writtenCount));
  const most = least + sum(others.map(({ begunCount }) => begunCount));
  const isRight = count >= least && count <= most;
  expectNone(
    `${where}: wrong number of writes`,
    isRight ? [] : [`found ${count}, expected ${least} to ${most}`],
  );
}

async function expectVerified(node: CrashNode, store: string): Promise<void> {
  const { problems, stateDigest, rebuiltDigest } = await node.answer("verify", (client, signal) =>
    client.store.verify({ store }, { signal }),
  );
  const isSame = hex(stateDigest) === hex(rebuiltDigest);
  expectNone(`${node.name}: verify found problems`, [
    ...problems,
    ...(isSame ? [] : [`state ${hex(stateDigest)}, log ${hex(rebuiltDigest)}`]),
  ]);
}

const SYNCS_MAX = 30;

/** Syncs until all nodes report the same content. */
export async function expectConverged(
  world: World,
  nodes: readonly CrashNode[],
  store: string,
): Promise<void> {
  const errors: string[] = [];
  for (let at = 0; at < SYNCS_MAX; at++) {
    const node = nodes[at % nodes.length]!;
    const { peers } = await node.answer("sync", (client, signal) => client.store.sync({ store }, { signal }));
    errors.push(...peers.map(({ error, same }) => `${node.name}: ${error || (same ? "same" : "different")}`));
    const digests = await Promise.all(nodes.map((each) => digestOf(each, store)));
    if (peers.length > 0 && peers.every(({ same }) => same) && new Set(digests).size === 1) {
      world.note(`converged after ${at + 1} syncs: ${digests[0]}`);
      return;
    }
    errors.push(...digests.map((digest, index) => `${nodes[index]!.name}: ${digest}`));
  }
  expectNone("the nodes do not converge", errors.slice(-12));
}

async function digestOf(node: CrashNode, store: string): Promise<string> {
  const { digest, fingerprint, intentionCount } = await node.answer("digest", (client, signal) =>
    client.store.digest({ store }, { signal }),
  );
  return `${intentionCount} intentions, set ${hex(fingerprint).slice(0, 16)}, state ${hex(digest).slice(0, 16)}`;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
