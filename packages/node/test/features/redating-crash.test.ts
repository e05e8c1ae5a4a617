/** A root store and all stores below it are redated together, even if the node is killed at any moment. */
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot, get, put, share } from "../../../../test/harness/nodes/steps.ts";
import { aroundFlushes } from "../around-flushes.ts";
import { cpSync } from "node:fs";
import { equalBytes, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import type { Node } from "../../src/index.ts";

const HOUR_MS = 3_600_000;

/** Copies a directory before and after each write to disk, as `kill -9` would leave it. */
class Images {
  readonly names: string[] = [];
  readonly #mesh: Mesh;
  #isTaking = false;
  #last: Promise<unknown> = Promise.resolve();

  constructor(mesh: Mesh) {
    this.#mesh = mesh;
  }

  begin(): void {
    this.#isTaking = true;
  }

  async end(): Promise<void> {
    this.#isTaking = false;
    await this.#last;
  }

  readonly wrap = aroundFlushes((flush) => this.#inTurn(flush));

  #inTurn(flush: () => Promise<void>): Promise<void> {
    const flushed = this.#last.then(async () => {
      this.#take();
      await flush();
      this.#take();
    });
    this.#last = flushed.catch(() => undefined);
    return flushed;
  }

  #take(): void {
    if (!this.#isTaking) return;
    const name = `image-${this.names.length}`;
    cpSync(this.#mesh.directoryOf("ann"), this.#mesh.directoryOf(name), { recursive: true });
    this.names.push(name);
  }
}

/** Counts the stores whose latest write is ahead of this time. */
function countAhead(node: Node, nowMs: number): number {
  const newest = node.entries().map(({ store }) => Number(store!.log.head.maxTimestamp >> 16n));
  return newest.filter((ms) => ms > nowMs + HOUR_MS / 2).length;
}

it("a crash while timestamps are corrected leaves either all stores corrected or none", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const hers = mesh.device("ann").clock;
  const images = new Images(mesh);
  const ann = await mesh.node("ann", { wrap: images.wrap });
  const ben = await mesh.node("ben");
  const notes = await createRoot(ann);
  const child = await createChild(ann, notes);
  await share(ann, notes, ben);
  await mesh.until(() => ben.entries().length === 2 && ben.entries().every(({ store }) => store));
  hers.jump(HOUR_MS);
  await ann.noticeClock();
  for (const value of ["1", "2"]) for (const store of [notes, child]) await put(store, "k", value);
  hers.jump(-HOUR_MS);
  images.begin();
  await ann.noticeClock();
  await mesh.until(async () => (await get(ben.open("child"), "k")) === "2");
  await images.end();
  expect(images.names.length).toBeGreaterThan(6);
  const digests = new Map(["notes", "child"].map((name) => [name, ann.open(name).state!.digest()]));
  await Promise.all([ann.close(), ben.close()]);

  const counts = new Set<number>();
  for (const name of images.names) {
    const again = await mesh.node("ann", { directory: mesh.directoryOf(name) });
    const ahead = countAhead(again, mesh.clock.now());
    expect([0, 2], name).toContain(ahead);
    counts.add(ahead);
    for (const [storeName, digest] of digests) {
      const store = again.open(storeName);
      const { heads } = (await store.state!.call("inspect", { key: utf8("k") })) as { heads: unknown[] };
      expect([await get(store, "k"), heads.length], name).toEqual(["2", 1]);
      expect(equalBytes(store.state!.digest(), digest), name).toBe(ahead === 0);
    }
    await again.close();
  }
  // Both outcomes occurred: nothing redated and everything redated.
  expect(counts).toEqual(new Set([2, 0]));
});
