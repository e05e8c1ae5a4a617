import { cpSync } from "node:fs";
import { join } from "node:path";
import {
  admit,
  createGenesis,
  directoryPlace,
  idText,
  loadIdentity,
  openStore,
  redateWrites,
  revoke,
  syncStores,
  type Store,
} from "@lattice/kernel";
import { copiedSnapshot, switchStore, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, sha256, systemClock, systemRandom } from "@lattice/model";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { addKey, KeyKind } from "../../../test/harness/stores/add-key.ts";
import { StoreHolder } from "../../../test/harness/stores/store-holder.ts";
import { authorIn, copyStore, serveStore, syncStore } from "../src/index.ts";
import { HAND_ON_STALL_MS } from "../src/limits.ts";
import {
  arrival,
  closedAfterTest,
  get,
  memberOf,
  newDirectory,
  original,
  pipePair,
  put,
  served,
  strangerOf,
  type Copy,
} from "./copies.ts";

function copyOf(server: Copy, directory: string, id = server.id): Promise<Copy> {
  return copyStore(served(server).stream, { directory, type: kvstore, id }).then(closedAfterTest);
}

async function admittedDirectory(store: Copy): Promise<string> {
  const directory = newDirectory();
  await admit(store, authorIn(directory));
  return directory;
}

describe("the first copy", () => {
  it("can come from a member that is not the founder, and then writes", async () => {
    const office = await original();
    const server = await memberOf(office);
    const directory = await admittedDirectory(office);
    await put(office, "old");
    await syncStores(office, server);
    const laptop = await copyOf(server, directory);
    expect(await get(laptop, "old")).toBe("yes");
    await put(laptop, "new");
    await syncStore(laptop, served(server).stream);
    expect(await get(server, "new")).toBe("yes");
  });

  it("can come from a member that was removed and admitted again", async () => {
    const office = await original();
    const server = await memberOf(office);
    await revoke(office, server.author);
    for (let at = 0; at < 4; at++) await put(office, `${at}`, "x".repeat(500_000));
    await admit(office, server.author);
    const directory = await admittedDirectory(office);
    await syncStores(office, server);
    expect(await get(await copyOf(server, directory), "3")).toHaveLength(500_000);
  });

  it("fails if the history does not show the server as a member, which gets no writes", async () => {
    const office = await original();
    const directory = await admittedDirectory(office);
    const thief = await strangerOf(office);
    await syncStores(office, thief);
    const laptop = await copyOf(office, directory);
    await put(laptop, "secret");
    await laptop.close();
    await expect(copyOf(thief, directory)).rejects.toMatchObject({ details: { refusal: "stranger" } });
    expect(await get(thief, "secret")).toBeUndefined();
  });

  it("creates no store if the server has another one", async () => {
    const office = await original();
    const other = await original();
    const directory = await admittedDirectory(other);
    await expect(copyOf(other, directory, office.id)).rejects.toThrow("check the id");
    expect(directoryPlace(directory).exists()).toBe(false);
  });

  it("explains a directory in which openStore came first", async () => {
    const office = await original();
    const directory = await admittedDirectory(office);
    const wrong = await original(directory);
    await expect(syncStore(wrong, served(office).stream)).rejects.toThrow("before any openStore");
    await wrong.close();
    await expect(copyOf(office, directory)).rejects.toThrow("choose a new directory");
  });

  it("is refused if it has the server's identity", async () => {
    const from = newDirectory();
    const to = newDirectory();
    const office = await original(from);
    cpSync(join(from, "identity.key"), join(to, "identity.key"));
    await expect(copyOf(office, to)).rejects.toThrow("same identity");
  });
});

describe("a removed member", () => {
  async function removed() {
    const office = await original();
    const directory = await admittedDirectory(office);
    const former = await memberOf(office);
    await syncStores(office, former);
    await revoke(office, former.author);
    await Promise.all([put(office, "secret"), put(former, "late")]);
    return { office, former, directory };
  }
  const removal = { code: "permission-denied", details: { refusal: "removed" } };

  it.each(["client", "server"])("neither gets nor gives anything as a %s", async (side) => {
    const { office, former } = await removed();
    const fingerprints = () => [office, former].map((each) => each.history.fingerprint());
    const before = fingerprints();
    const { stream, result } = served(side === "client" ? office : former);
    await expect(syncStore(side === "client" ? former : office, stream)).rejects.toMatchObject(removal);
    await result;
    expect(fingerprints()).toEqual(before);
  });

  it("gets nothing from copyStore in a directory that knows of the removal", async () => {
    const { office, former, directory } = await removed();
    await (await copyOf(office, directory)).close();
    await expect(copyOf(former, directory)).rejects.toMatchObject(removal);
    expect(await get(former, "secret")).toBeUndefined();
  });

  it("loses its live session, and gets no write that follows the removal", async () => {
    const office = await original();
    const former = await memberOf(office);
    const { stream, result } = served(office);
    const syncing = syncStore(former, stream, { live: true }).catch((error: unknown) => error);
    await put(office, "before");
    await arrival(former, "before");
    await revoke(office, former.author);
    await put(office, "after");
    expect((await result).error).toMatchObject(removal);
    expect(await syncing).toMatchObject({ code: "unavailable" });
    expect(await get(former, "after")).toBeUndefined();
  });
});

describe("a live sync", () => {
  it.each(["server", "client", "signal"])(
    "passes writes through a server until the %s ends it",
    async (by) => {
      const office = await original();
      const laptop = await memberOf(office);
      const phone = await memberOf(office);
      const stop = new AbortController();
      const ends = [laptop, phone].map((copy) =>
        syncStore(copy, served(office).stream, { live: true, signal: stop.signal }).catch(
          (error: unknown) => error,
        ),
      );
      await put(office, "start");
      await arrival(laptop, "start");
      await put(laptop, "hi");
      await arrival(phone, "hi");
      await put(phone, "back");
      await arrival(laptop, "back");
      if (by === "signal") stop.abort();
      else if (by === "server") await office.close();
      else await Promise.all([laptop, phone].flatMap((store) => [put(store, "under way"), store.close()]));
      const expected = {
        signal: { code: "cancelled" },
        server: { code: "unavailable" },
        client: { peer: idText(office.author) },
      }[by];
      expect(await Promise.all(ends)).toMatchObject([expected, expected]);
      if (by === "client") expect(await get(office, "under way")).toBe("yes");
    },
  );

  async function liveCopy(office: Copy, stream = served(office).stream) {
    const laptop = await memberOf(office);
    const end = syncStore(laptop, stream, { live: true });
    await put(office, "start");
    await arrival(laptop, "start");
    return { laptop, end };
  }

  it.each([false, true])(
    "sends all writes before its store closes; the peer writes too: %s",
    async (isBusy) => {
      const office = await original();
      const { laptop, end } = await liveCopy(office);
      // These do not fit into the window of the stream.
      const keys = Array.from({ length: 20 }, (_, at) => `key ${at}`);
      await Promise.all(keys.map((key) => put(laptop, key, "x".repeat(500_000))));
      await Promise.all([put(laptop, "last"), laptop.close(), isBusy && put(office, "meanwhile")]);
      expect(await get(office, "last")).toBe("yes");
      expect(await end).toMatchObject({ same: !isBusy });
    },
  );

  it("lets its store close if the peer has stalled", async () => {
    const office = await original();
    const [stream, other] = pipePair();
    void serveStore(office, other);
    const { laptop, end } = await liveCopy(office, stream);
    other.pause();
    await put(laptop, "unheard");
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const closing = laptop.close();
    vi.advanceTimersByTime(2 * HAND_ON_STALL_MS);
    other.resume();
    await closing;
    expect(await end).toMatchObject({ same: false });
  });
});

describe("a wrong clock", () => {
  const HOUR_MS = 3_600_000;
  afterEach(() => void vi.useRealTimers());

  async function ahead(write: () => Promise<unknown>): Promise<void> {
    vi.setSystemTime(Date.now() + 24 * HOUR_MS);
    await write();
    vi.useRealTimers();
  }

  it.each([false, true])("fails a sync until the writes are redated (live: %s)", async (live) => {
    const office = await original();
    const laptop = await memberOf(office);
    await syncStores(office, laptop);
    await ahead(() => put(laptop, "early"));
    await expect(syncStore(laptop, served(office).stream, { live })).rejects.toThrow(/clock.*redateWrites/);
    const { stream, result } = served(laptop);
    await syncStore(office, stream);
    expect((await result).error?.message).toMatch("redateWrites");
    await redateWrites(laptop);
    expect(await syncStore(laptop, served(office).stream)).toMatchObject({ same: true });
    expect(await get(office, "early")).toBe("yes");
  });

  it.each(["before", "after"])("fails a copy that was admitted %s its clock's time", async (when) => {
    let aheadMs = 0;
    const clock = { ...systemClock, now: () => new Date().getTime() + aheadMs };
    const office = closedAfterTest(await openStore({ directory: newDirectory(), type: kvstore, clock }));
    if (when === "after") aheadMs = HOUR_MS;
    const directory = await admittedDirectory(office);
    aheadMs = HOUR_MS;
    await put(office, "new");
    await expect(copyOf(office, directory)).rejects.toThrow("correct the clock");
    vi.setSystemTime(Date.now() + HOUR_MS);
    aheadMs = 0;
    expect(await get(await copyOf(office, directory), "new")).toBe("yes");
  });
});

describe("a store that needs a node", () => {
  const refused = { code: "failed-precondition", message: expect.stringContaining("@lattice/runtime") };
  const KINDS: Record<string, () => Promise<Store>> = {
    "is a child store": async () => {
      const directory = newDirectory();
      const genesis = createGenesis({
        type: kvstore,
        signer: loadIdentity(join(directory, "identity.key")),
        hlc: new HybridClock(systemClock),
        random: systemRandom,
        parent: (await original()).genesisHash,
      });
      return closedAfterTest(await openStore({ directory, type: kvstore, genesis }));
    },
    "is encrypted": async () => closedAfterTest((await StoreHolder.found("ann", { isEncrypted: true })).root),
    "begins at a checkpoint": async () => {
      const ann = await StoreHolder.found("ann");
      const store = await ann.createChild(kvstore, { windowMs: 60_000 });
      const { intention, signature } = store.history.genesis;
      await put(store, "old");
      const parts: Uint8Array[] = [];
      await writeSnapshot(store, {
        lastWseq: store.durableWseq,
        put: async (at, part) => void (parts[at] = part),
      });
      const name = sha256(parts[0]!);
      await switchStore(store.place!, ann.random, {
        live: { store, close: () => store.close() },
        type: kvstore,
        roles: store.outerRoles,
        self: store.author,
        clock: ann.clock,
        source: copiedSnapshot({ name, snapshot: name }, (at) => parts[at]!),
      });
      return await ann.openChild(kvstore, { body: intention.body, signature });
    },
    "has open invites": () => withKey(KeyKind.INVITE),
    "recovery phrases": () => withKey(KeyKind.RECOVERY),
    "people with several devices": () => withKey(KeyKind.UNSPECIFIED),
  };

  it.each(Object.entries(KINDS))("is refused at either end if it %s", async (trait, open) => {
    const unfit = await open();
    const plain = await original();
    await expect(syncStore(unfit, served(plain).stream)).rejects.toThrow(trait);
    const { stream, result } = served(unfit);
    await expect(syncStore(plain, stream)).rejects.toMatchObject(refused);
    expect((await result).error).toMatchObject(refused);
  });

  it("ends a session in which it becomes one", async () => {
    const office = await original();
    const laptop = await memberOf(office);
    const { stream, result } = served(office);
    const syncing = syncStore(laptop, stream, { live: true }).catch(() => undefined);
    await put(office, "before");
    await arrival(laptop, "before");
    await addKey(office, KeyKind.INVITE);
    expect((await result).error).toMatchObject(refused);
    await syncing;
  });

  it("syncs again when that key has lost its role", async () => {
    const office = await original();
    const laptop = await memberOf(office);
    await revoke(office, await addKey(office, KeyKind.UNSPECIFIED));
    expect(await syncStore(laptop, served(office).stream)).toMatchObject({ same: true });
  });

  async function withKey(kind: KeyKind): Promise<Store> {
    const store = await original();
    await addKey(store, kind);
    return store;
  }
});
