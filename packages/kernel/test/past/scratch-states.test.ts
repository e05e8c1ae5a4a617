/** The life of the states that a replay builds, on a real disk. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { kvstore } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../test/harness/until.ts";
import { PAST_KEPT_MS, PAST_STATE_COUNT_MAX } from "../../src/base/limits.ts";
import { directoryPlace, openStoreAt, type StorePlace } from "../../src/index.ts";
import { Past } from "../../src/internal.ts";
import { at } from "./timeline.ts";

/** From the third write on, the log is too large to replay in memory. */
const VALUE = new Uint8Array(400_000);
const WRITE_COUNT = 12;

class ExpiringClock extends FakeClock {
  readonly expiries = new Set<() => void>();

  override after(ms: number, callback: () => void): () => void {
    if (ms !== PAST_KEPT_MS) return super.after(ms, callback);
    this.expiries.add(callback);
    return () => this.expiries.delete(callback);
  }
}

/** Write number n is dated n milliseconds after the genesis. */
async function filled() {
  const directory = temporaryDirectory();
  const real = directoryPlace(directory);
  const drafts = { openedCount: 0, openCount: 0, openCountMax: 0, onOpen: (): void => {} };
  const openDraftState: StorePlace["openDraftState"] = (tables) => {
    const draft = real.openDraftState!(tables);
    drafts.openedCount += 1;
    drafts.openCountMax = Math.max(drafts.openCountMax, ++drafts.openCount);
    drafts.onOpen();
    return { ...draft, discard: () => draft.discard().finally(() => (drafts.openCount -= 1)) };
  };
  const clock = new ExpiringClock();
  const place = { ...real, openDraftState };
  const store = await openStoreAt({ place, type: kvstore, signer: signerNamed("ann"), clock });
  onTestFinished(() => store.close());
  for (let number = 1; number <= WRITE_COUNT; number++) {
    clock.jump(1);
    await store.methods.put({ key: utf8(`k${number}`), value: VALUE });
  }
  const past = new Past();
  const countAt = async (time: number, signal?: AbortSignal): Promise<number> =>
    Number((await at(store, time, { past, signal }).count({})).count);
  const files = (): string[] =>
    readdirSync(join(directory, "state")).filter((name) => name.startsWith("draft"));
  return { store, clock, drafts, countAt, files };
}

describe("a scratch state", () => {
  it("stays in memory if it is small, and is not needed after the last write", async () => {
    const { drafts, countAt } = await filled();
    expect([await countAt(2), await countAt(WRITE_COUNT)]).toEqual([2, WRITE_COUNT]);
    expect(drafts.openedCount).toBe(0);
  });

  it("serves further calls despite later writes, until it expires", async () => {
    const { store, clock, drafts, countAt, files } = await filled();
    expect(await Promise.all([countAt(5), countAt(5)])).toEqual([5, 5]);
    await store.methods.put({ key: utf8("later") });
    expect(await countAt(5)).toBe(5);
    expect([drafts.openedCount, clock.expiries.size]).toEqual([1, 1]);
    for (const expire of clock.expiries) expire();
    await until(() => expect(files()).toEqual([]));
  });

  it("is one of a bounded number, and only the last one is kept", async () => {
    const { drafts, countAt } = await filled();
    const times = [3, 4, 5, 6, 7, 8, 9, 10];
    expect(await Promise.all(times.map((time) => countAt(time)))).toEqual(times);
    expect(drafts.openCountMax).toBe(PAST_STATE_COUNT_MAX);
    await until(() => expect(drafts.openCount).toBe(1));
  });

  it("is removed when its only call is cancelled, but not while another one waits", async () => {
    const { drafts, countAt, files } = await filled();
    const first = new AbortController();
    const second = new AbortController();
    drafts.onOpen = () => first.abort(new Error("cancelled"));
    await expect(countAt(9, first.signal)).rejects.toThrow("cancelled");
    await until(() => expect(files()).toEqual([]));
    drafts.onOpen = () => second.abort(new Error("cancelled"));
    const outcomes = await Promise.allSettled([countAt(9, second.signal), countAt(9)]);
    expect(outcomes).toMatchObject([{ status: "rejected" }, { value: 9 }]);
  });

  it("is gone when the store has closed, also during a replay", async () => {
    const { store, drafts, countAt, files } = await filled();
    await countAt(4);
    expect(files()).not.toEqual([]);
    const closed = new Promise<void>((resolve) => (drafts.onOpen = () => resolve(store.close())));
    await Promise.all([expect(countAt(9)).rejects.toMatchObject({ code: "closed" }), closed]);
    expect(files()).toEqual([]);
  });
});
