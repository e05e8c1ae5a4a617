/** Measures one-letter edits in a shared text, from an editor on one node to an editor on another, over loopback. */
import { join } from "node:path";
import { setImmediate, setTimeout } from "node:timers/promises";
import type { Store } from "@lattice/kernel";
import { openRuntime, type Runtime } from "@lattice/runtime";
import { documents, LatticeProvider, type DocumentsClient } from "@lattice/yjs";
import * as Y from "yjs";
import { readNetworkBytes } from "./network-bytes.ts";
import { report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const EDIT_COUNT = 1_500;
const NAME = "notes";

interface Pace {
  readonly what: string;
  readonly target: string;
  readonly afterEdit: (provider: LatticeProvider) => Promise<unknown> | undefined;
}

const PACES: readonly Pace[] = [
  { what: "in one turn", target: "≤ 1,000 ms, ≤ 200 kB", afterEdit: () => undefined },
  { what: "one per turn", target: "≤ 1,000 ms, ≤ 200 kB", afterEdit: () => setImmediate() },
  { what: "one every 10 ms", target: "-", afterEdit: () => setTimeout(10) },
  // A person types more slowly than the provider merges, and so causes these bytes too.
  { what: "each awaited on disk", target: "-", afterEdit: (provider) => provider.flush() },
];

export async function benchText(): Promise<void> {
  for (const pace of PACES) await withScratch((directory) => measure(directory, pace));
}

async function measure(directory: string, { what, target, afterEdit }: Pace): Promise<void> {
  await using host = await open(join(directory, "host"));
  await using guest = await open(join(directory, "guest"));
  await host.client.store.create({ name: NAME, type: documents.type });
  for await (const _step of guest.node.join((await host.client.store.invite({ store: NAME })).token));
  const writer = await editorOn(host);
  const reader = await editorOn(guest);
  const written = writer.doc.getText("text");
  const read = reader.doc.getText("text");
  const arrived = new Promise<void>((resolve) => read.observe(() => read.length === EDIT_COUNT && resolve()));
  const { log } = storeOf(host);
  const before = {
    ms: performance.now(),
    cpu: process.cpuUsage(),
    wire: readNetworkBytes(),
    wseq: log.head.wseq,
  };
  for (let count = 0; count < EDIT_COUNT; count++) {
    // Every tenth letter goes to another place, because Yjs merges letters in a row.
    written.insert(count % 10 === 9 ? ((count * 7919) % 1009) % count : count, "etaoin shrdlu"[count % 13]!);
    const waiting = afterEdit(writer);
    if (waiting !== undefined) await waiting;
  }
  await Promise.all([writer.flush(), arrived]);
  const ms = performance.now() - before.ms;
  const wire = readNetworkBytes() - before.wire;
  const { user, system } = process.cpuUsage(before.cpu);
  if (read.toJSON() !== written.toJSON()) throw new Error("the texts differ");
  const writes = Array.from(log.records({ from: before.wseq + 1 }));
  const logBytes = writes.reduce(
    (sum, { intention, signature }) => sum + intention.body.length + (signature?.length ?? 0),
    0,
  );
  report(`1,500 one-letter edits, ${what}`, `${ms.toFixed(0)} ms, ${kilobytes(wire)}`, target);
  const cpuMs = ((user + system) / 1000).toFixed(0);
  report(
    "  writes, their signed bytes, CPU of both nodes",
    `${writes.length}, ${kilobytes(logBytes)}, ${cpuMs} ms`,
    "-",
  );
  for (const { doc } of [writer, reader]) doc.destroy();
}

function open(dataDirectory: string): Promise<Runtime> {
  const network = { listen: [{ host: "127.0.0.1" }], discovery: false, portMapping: false };
  return openRuntime({ dataDirectory, types: [documents], serve: false, ...network });
}

async function editorOn(runtime: Runtime): Promise<LatticeProvider> {
  const provider = new LatticeProvider(storeOf(runtime).methods, NAME, new Y.Doc());
  await provider.whenSynced;
  return provider;
}

function storeOf({ node }: Runtime): Store<DocumentsClient> {
  return node.entries()[0]!.store as Store<DocumentsClient>;
}

function kilobytes(bytes: number): string {
  return `${(bytes / 1000).toFixed(0)} kB`;
}
