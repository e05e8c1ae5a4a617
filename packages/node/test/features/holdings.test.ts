import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../../test/harness/code-of.ts";
import { createRoot, put, share } from "../../../../test/harness/nodes/steps.ts";
import type { Node } from "../../src/index.ts";
import { AWAY_MS } from "../../src/limits.ts";

async function heldCount(
  node: Node,
  store: Store,
  limit: { timeoutMs?: number; signal?: AbortSignal } = {},
): Promise<number> {
  return (await node.holdings.wait(store, ({ length }) => length >= 2, { timeoutMs: 60_000, ...limit }))
    .length;
}

describe("who holds what", () => {
  it("is known across restarts, and members that are away do not hold back the stable frontier", async () => {
    await using mesh = new Mesh();
    const first = await mesh.node("ann");
    const bob = await mesh.node("bob");
    const before = await createRoot(first);
    await share(first, before, bob);
    await put(before, "a", "1");
    expect(await heldCount(first, before)).toBe(2);
    const sharedSeq = before.replica.ownChain.tip().seq;
    await bob.close();
    for (const key of "bcd") await put(before, key, "2");
    expect(await heldCount(first, before, { timeoutMs: 0 })).toBe(1);
    const waiting = heldCount(first, before);
    await first.close();
    expect(await waiting).toBe(1);

    const { clock } = mesh.device("ann");
    const ann = await mesh.node("ann");
    const store = ann.open("notes");
    expect(ann.seenMs(bob.self)).toBeGreaterThan(0);
    expect(ann.holdings.of(store)).toMatchObject({
      unconfirmedCount: 3,
      members: [{ lackedCount: 3, hasOwnWrites: false, isOnline: false, isAway: false }],
      stableFrontier: expect.arrayContaining([expect.objectContaining({ author: ann.self, seq: sharedSeq })]),
    });
    clock.jump(AWAY_MS + 60_000);
    expect(ann.holdings.of(store)).toMatchObject({
      members: [{ isAway: true }],
      stableFrontier: expect.arrayContaining([
        expect.objectContaining({ author: ann.self, seq: sharedSeq + 3 }),
      ]),
    });
    clock.correct();

    const stop = new AbortController();
    const cancelled = codeOf(heldCount(ann, store, { signal: stop.signal }));
    const patient = heldCount(ann, store);
    stop.abort();
    await mesh.node("bob");
    expect([await cancelled, await patient]).toEqual(["cancelled", 2]);
    expect(ann.holdings.of(store)).toMatchObject({
      unconfirmedCount: 0,
      members: [{ lackedCount: 0, hasOwnWrites: true }],
    });
  });

  it("is not awaited until the timeout in a store that is about to close", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const store = await createRoot(ann);
    const close = store.close.bind(store);
    let waiting: Promise<number> | undefined;
    store.close = () => {
      waiting ??= heldCount(ann, store);
      return close();
    };
    await ann.rebuild(ann.resolve("notes"));
    expect(await mesh.msOf(async () => expect(await waiting).toBe(1))).toBeLessThan(1_000);
  });

  it("does not mistake the writes of a restored backup for those that it lost", async () => {
    await using mesh = new Mesh();
    const first = await mesh.node("ann");
    const bob = await mesh.node("bob");
    const cid = await mesh.node("cid");
    const before = await createRoot(first);
    for (const node of [bob, cid]) await share(first, before, node);
    const sharedSeq = before.replica.ownChain.tip().seq;
    await first.close();
    const { disk } = mesh.device("ann");
    const backup = disk.image();
    const second = await mesh.node("ann");
    for (const key of "ab") await put(second.open("notes"), key, "lost");
    await second.holdings.wait(second.open("notes"), ({ length }) => length === 3, { timeoutMs: 60_000 });
    await Promise.all([second.close(), bob.close(), cid.close()]);
    disk.restore(new Map([...backup, ["meta", disk.image().get("meta")!]]));

    const ann = await mesh.node("ann");
    const store = ann.open("notes");
    const confirmedSeq = ({ self }: Node): number | undefined =>
      ann.holdings
        .confirmed(store)
        .find(({ member }) => equalBytes(member, self))!
        .seqs.find(({ author }) => equalBytes(author, ann.self))?.seq;
    await put(store, "c", "forked");
    expect(await heldCount(ann, store, { timeoutMs: 0 })).toBe(1);
    expect(confirmedSeq(bob)).toBeUndefined();
    await mesh.node("bob");
    expect(await heldCount(ann, store)).toBe(2);
    await ann.sync(store);
    await ann.holdings.wait(store, ({ length }) => length === 2, { timeoutMs: 60_000 });
    // Both branches are here now. One of them has a write that cid lacks, with a lower number than those that it has.
    expect(confirmedSeq(bob)).toBeGreaterThanOrEqual(sharedSeq + 2);
    expect(confirmedSeq(cid)).toBe(sharedSeq);
  });
});

describe("the receipt of a member from an earlier session", () => {
  /** Bob is connected again, but nothing of him has arrived yet. */
  async function reconnected(mesh: Mesh) {
    const ann = await mesh.node("ann");
    const bob = await mesh.node("bob");
    const store = await createRoot(ann);
    await share(ann, store, bob);
    await put(store, "a", "1");
    await heldCount(ann, store);
    await mesh.pass(5_000);
    const isOnline = (): boolean => ann.holdings.of(store).members[0]!.isOnline;
    const unsavedCounts = new Set<number>();
    const look = (): void => void unsavedCounts.add(ann.holdings.unconfirmedCount(store));
    ann.custody.listen(store, look);
    mesh.network.delay("ann", "bob", 400);
    mesh.network.delay("bob", "ann", 400);
    mesh.network.reset("ann", "bob");
    await mesh.until(() => !isOnline());
    await mesh.until(isOnline);
    look();
    return { ann, store, unsavedCounts };
  }

  it("keeps a write saved during a reconnect, but ends no wait", async () => {
    await using mesh = new Mesh();
    const { ann, store, unsavedCounts } = await reconnected(mesh);
    expect(await heldCount(ann, store, { timeoutMs: 0 })).toBe(1);
    await ann.holdings.refresh(store);
    expect(await heldCount(ann, store, { timeoutMs: 0 })).toBe(2);
    expect([...unsavedCounts]).toEqual([0]);
  });

  it("stops counting if the member does not answer, until it does", async () => {
    await using mesh = new Mesh();
    const { ann, store } = await reconnected(mesh);
    mesh.network.cut("bob", "ann");
    await ann.holdings.refresh(store);
    expect(ann.holdings.of(store).members).toMatchObject([{ isOnline: true, hasOwnWrites: false }]);
    mesh.network.heal("bob", "ann");
    await mesh.until(() => ann.holdings.unconfirmedCount(store) === 0);
  });
});
