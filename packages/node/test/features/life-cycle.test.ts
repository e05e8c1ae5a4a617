import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatStoreId, LatticeError, toHex, type Clock } from "@lattice/model";
import { JOIN_PROTOCOL } from "@lattice/sync";
import type { IngestReport, Store } from "@lattice/kernel";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { codeOf } from "../../../../test/harness/code-of.ts";
import {
  createChild,
  createRoot,
  get,
  invite,
  put,
  redeem,
  share,
} from "../../../../test/harness/nodes/steps.ts";
import { SWITCH_WAIT_MS } from "../../src/limits.ts";

function stateOf(store: Store): string {
  return `${toHex(store.log.head.setSum.encode())} ${toHex(store.state!.digest())}`;
}

/** Creates two nodes that share a store and a child of it. */
async function shared(mesh: Mesh) {
  const alice = await mesh.node("alice");
  const bob = await mesh.node("bob");
  const hers = await createRoot(alice);
  const his = await share(alice, hers, bob);
  await createChild(alice, hers);
  await mesh.until(() => bob.entries().length === 2);
  return { alice, bob, hers, his };
}

describe("a store whose rebuild has lost the admissions of other members", () => {
  async function damaged(mesh: Mesh) {
    const alice = await mesh.node("alice");
    const hers = await createRoot(alice);
    for (let index = 0; index < 40; index++) await put(hers, `k${index}`, `value number ${index}.`);
    const bob = await mesh.node("bob");
    const his = await share(alice, hers, bob);
    await mesh.until(() => bob.livePeers(his).length === 1);
    await alice.close();

    const log = join(mesh.directoryOf("alice"), "stores", formatStoreId(hers.id), "intentions", "log.db");
    const bytes = readFileSync(log);
    bytes.write("XXXX", bytes.indexOf("value number 20."));
    writeFileSync(log, bytes);

    const again = await mesh.node("alice");
    mesh.cut(again, bob);
    const { entry, log: rebuilt } = await again.rebuild(again.resolve(formatStoreId(hers.id)));
    expect(rebuilt.lost).not.toEqual([]);
    expect(await codeOf(put(entry.store!, "k", "v"))).toBe("unavailable");
    return { again, bob, hers, his };
  }

  it("lets the user go on if no member is left", async () => {
    await using mesh = new Mesh({ hasRealDisks: true });
    const { again, bob } = await damaged(mesh);
    await bob.close();
    await expect(put(again.open("notes"), "k", "v")).rejects.toThrow("sync with a member, or resume writes");
    expect(await again.returns.resume(again.open("notes"))).toBe(1);
    await put(again.open("notes"), "k", "v");
    await again.close();
    const restarted = await mesh.node("alice");
    expect(restarted.resolve("notes").row.isRecovering).toBe(false);
  });

  it("syncs with the members that the node remembers, and rejects writes until it is complete", async () => {
    await using mesh = new Mesh({ hasRealDisks: true });
    const { again, bob, hers, his } = await damaged(mesh);
    mesh.heal(again, bob);
    const store = again.open(formatStoreId(hers.id));
    await again.sync(store);
    await mesh.until(() => stateOf(store) === stateOf(his));
    await mesh.until(() => store.ownChain.missing() === undefined);
    await put(store, "k", "v");
    expect(store.log.forkCount()).toBe(0);
    await mesh.until(async () => (await get(his, "k")) === "v");
  });
});

describe("a store that is rebuilt while peers are connected", () => {
  it("gets back all its data and sessions, and so does its child store", async () => {
    await using mesh = new Mesh();
    const { alice, bob, his } = await shared(mesh);
    const child = bob.open("child");
    await put(his, "k", "v");
    await put(child, "k", "v");
    await alice.sync(alice.open("notes"));
    await alice.sync(alice.open("child"));
    const rebuilding = alice.rebuild(alice.resolve("notes"));
    await put(child, "meanwhile", "v");
    await put(his, "meanwhile", "v");
    const { entry, log } = await rebuilding;
    expect(log.lost).toEqual([]);
    expect(entry.store).toBeDefined();
    const again = alice.open("notes");
    await mesh.until(() => alice.livePeers(again).length === 1);
    await alice.sync(again);
    await mesh.until(async () => (await get(again, "meanwhile")) === "v");
    expect(stateOf(again)).toBe(stateOf(his));
    const herChild = alice.open("child");
    await mesh.until(() => alice.livePeers(herChild).length === 1);
    await alice.sync(herChild);
    await mesh.until(async () => (await get(herChild, "meanwhile")) === "v");
    expect(stateOf(herChild)).toBe(stateOf(child));
    expect(herChild.replica.floating.count).toBe(0);
  });

  it("releases writes to its child stores that arrived meanwhile", async () => {
    await using mesh = new Mesh();
    const { alice, bob } = await shared(mesh);
    const hers = alice.open("child");
    const his = bob.open("child");
    await bob.sync(his);
    mesh.cut(alice, bob);
    await put(his, "meanwhile", "v");
    const { intention, signature } = his.log.at(his.log.head.wseq);
    let arriving: Promise<IngestReport> | undefined;
    const onProgress = (): void => {
      if (alice.resolve("notes").store === undefined)
        arriving ??= hers.ingest([{ body: intention.body, signature }]);
    };
    await alice.rebuild(alice.resolve("notes"), { onProgress });
    expect((await arriving)?.heldByReason.get("not-a-member")).toBe(1);
    expect(hers.replica.floating.count).toBe(0);
    expect(stateOf(hers)).toBe(stateOf(his));
  });

  it("says when it is open again, even if the switch of its files takes longer than other calls wait", async () => {
    await using mesh = new Mesh();
    const { alice } = await shared(mesh);
    const { disk } = mesh.device("alice");
    disk.flushMs = [2 * SWITCH_WAIT_MS, 2 * SWITCH_WAIT_MS];
    const rebuilding = alice.rebuild(alice.resolve("notes"));
    await mesh.until(() => alice.resolve("notes").store === undefined, 50 * SWITCH_WAIT_MS);
    const problem = () => alice.resolve("notes").problem;
    const reopened = [alice.whenReopened("child"), alice.whenAllReopened()].map((wait) =>
      wait!.then(problem),
    );
    await alice.whenSwitched("notes");
    expect([problem(), ...(await Promise.all(reopened))]).toEqual(["it is being rebuilt", "", ""]);
    await rebuilding;
  });

  it("cannot be rebuilt twice at the same time", async () => {
    await using mesh = new Mesh();
    const { alice, his } = await shared(mesh);
    const entry = alice.resolve("notes");
    const first = alice.rebuild(entry);
    expect(await codeOf(alice.rebuild(entry))).toBe("failed-precondition");
    await first;
    await alice.rebuild(entry);
    await put(his, "k", "v");
    const again = alice.open("notes");
    await mesh.until(async () => (await get(again, "k")) === "v");
  });
});

describe("a node that is closed", () => {
  it.each([0, 1, 2, 3, 5, 8, 11, 15, 21, 34, 55])(
    "%i ms into a join leaves nothing running, and can be restarted",
    async (ms) => {
      const timers = new Set<object>();
      await using mesh = new Mesh({ wrap: ({ clock }) => ({ clock: listingTimers(clock, timers) }) });
      const alice = await mesh.node("alice");
      const bob = await mesh.node("bob");
      const store = await createRoot(alice);
      await put(store, "k", "v");
      const token = await invite(alice, store);
      const joining = codeOf(redeem(bob, token));
      await mesh.pass(ms);
      await bob.close();
      expect(["none", "closed", "unavailable"]).toContain(await joining);
      // An open store is locked, so this works only if everything was closed.
      const again = await mesh.node("bob");
      const his = await redeem(again, token);
      expect(stateOf(his)).toBe(stateOf(store));
      await again.close();
      await alice.close();
      expect(timers.size).toBe(0);
    },
  );

  it("starts nothing new", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    const bob = await mesh.node("bob");
    const store = await createRoot(alice);
    const token = await invite(alice, store);
    await bob.close();
    expect(await codeOf(redeem(bob, token))).toBe("closed");
    expect(await codeOf(bob.createStore({ name: "x", type: "", parent: undefined }))).toBe("closed");
    await bob.close();
  });

  it("during a sync reports that at once", async () => {
    await using mesh = new Mesh();
    const { alice, bob, his } = await shared(mesh);
    mesh.cut(alice, bob);
    await mesh.until(() => bob.livePeers().length === 0);
    const syncing = bob.sync(his);
    expect(await mesh.msOf(() => Promise.all([bob.close(), syncing]))).toBeLessThan(100);
    expect((await syncing)[0]!.error).not.toBe("");
  });

  it("does not wait for a stranger that has opened a channel and is silent", async () => {
    await using mesh = new Mesh();
    const alice = await mesh.node("alice");
    await using stranger = mesh.transport("stranger");
    const channel = await stranger.open(alice.self, JOIN_PROTOCOL);
    await mesh.pass(100);
    expect(await mesh.msOf(() => alice.close())).toBeLessThan(100);
    await mesh.until(() => channel.closed, 100);
  });
});

describe("a sync that is cancelled", () => {
  it("ends at once, even if it has not started", async () => {
    await using mesh = new Mesh();
    const { bob, his } = await shared(mesh);
    const syncing = bob.sync(his, { signal: AbortSignal.abort(new LatticeError("cancelled", "enough")) });
    expect(await mesh.msOf(() => syncing)).toBe(0);
    expect((await syncing)[0]!.error).not.toBe("");
  });
});

/** Keeps one entry in `pending` for each timer that has neither fired nor been cancelled. */
function listingTimers(clock: Clock, pending: Set<object>): Clock {
  return {
    now: () => clock.now(),
    after(ms, callback) {
      const cancel = clock.after(ms, () => {
        pending.delete(cancel);
        callback();
      });
      pending.add(cancel);
      return () => {
        pending.delete(cancel);
        cancel();
      };
    },
  };
}
