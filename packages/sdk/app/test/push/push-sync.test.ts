/** The rounds that keep a subscription at the keepers, with plain objects in place of the browser and the node. */
import type { PushRecord } from "@lattice/browser/internal/push";
import { expect, it, vi } from "vitest";
import { PUSH_MOVE_MS } from "../../src/push/limits.ts";
import {
  dropSubscription,
  PushSync,
  type PushSyncOptions,
  type PushTeam,
  type Subscription,
} from "../../src/push/push-sync.ts";

interface FakeKeeper {
  readonly key: string;
  isOnline: boolean;
  /** It is not connected yet, but answers if it is dialled. */
  isSlow?: boolean;
  /** Its answer to the question for an offer. */
  offer: string;
  /** Its answer to a subscription. */
  answer: (endpoint: string) => string;
  /** The endpoint and the private key of each subscription that it was sent. */
  readonly got: string[];
}

function keeperOf(key: string, changes: Partial<FakeKeeper> = {}): FakeKeeper {
  return { key, isOnline: true, offer: "ended", answer: () => "on", got: [], ...changes };
}

function scene(keepersByTeam: Record<string, FakeKeeper[]>) {
  const teams = Object.keys(keepersByTeam).map((id) => [id, { fallback: "News", senders: {} }]);
  const record: PushRecord = { identity: "", teams: Object.fromEntries(teams) as PushRecord["teams"] };
  const browser = {
    isAllowed: true,
    isSignedOut: false,
    count: 0,
    nowMs: 0,
    endpointStart: "e",
    current: undefined as Subscription | undefined,
    onSubscribe: (): void => undefined,
  };
  const storeOf = (id: string): PushTeam => ({
    keepers: async () => keepersByTeam[id]!.map(({ key, isOnline }) => ({ key, isOnline })),
    operations: {
      async setPush({ keeper: key, dryRun, endpoint, vapidPrivateKey } = {}) {
        const keeper = keepersByTeam[id]!.find((each) => each.key === key)!;
        if (!keeper.isOnline && !keeper.isSlow) return { keeper: "", state: "unreachable", droppedCount: 0 };
        if (dryRun !== true) keeper.got.push(`${endpoint} ${vapidPrivateKey}`);
        return {
          keeper: keeper.key,
          state: dryRun ? keeper.offer : keeper.answer(endpoint!),
          droppedCount: 3,
        };
      },
    },
  });
  const options: PushSyncOptions = {
    now: () => browser.nowMs,
    scope: "https://example.org/",
    open: async (id) => storeOf(id),
    saved: {
      read: async () =>
        browser.isSignedOut ? undefined : { seed: new Uint8Array(), record: structuredClone(record) },
      update: async (change) => (browser.isSignedOut ? undefined : change(record)),
    },
    subscriber: {
      isAllowed: () => browser.isAllowed,
      current: async () => browser.current,
      async subscribe() {
        expect(browser.current).toBeUndefined();
        browser.onSubscribe();
        const number = ++browser.count;
        const unsubscribe = async () => (browser.current = undefined);
        browser.current = {
          endpoint: `${browser.endpointStart}${number}`,
          p256dh: "",
          auth: "",
          unsubscribe,
        };
        return { ...browser.current, vapidPublicKey: "", vapidPrivateKey: `k${number}` };
      },
    },
  };
  const sync = new PushSync(options);
  const run = async (): Promise<void> => expect(await sync.run()).toEqual(new Map());
  const runInNewPage = async (): Promise<void> =>
    expect(await new PushSync(options).run()).toEqual(new Map());
  return { record, browser, sync, run, runInNewPage };
}

it("gives one subscription to one keeper of each team, and again only at a visit or a reconnection", async () => {
  const a = keeperOf("a");
  const spare = keeperOf("spare");
  const b = keeperOf("b");
  const { record, sync, run } = scene({ club: [a, spare], choir: [b] });
  await run();
  await run();
  expect([a.got, spare.got, b.got]).toEqual([["e1 k1"], [], ["e1 k1"]]);
  expect(record.teams["club"]).toMatchObject({ keeper: "a", droppedCount: 3 });

  a.isOnline = spare.isOnline = false;
  await run();
  expect(record.teams["club"]!.keeper).toBe("a");
  a.isOnline = spare.isOnline = true;
  await run();
  expect([a.got.length, spare.got.length, b.got.length]).toEqual([2, 0, 1]);
  sync.askAgain();
  await run();
  expect([a.got.length, spare.got.length, b.got.length]).toEqual([3, 0, 2]);
});

it("ends a subscription at the keepers only while its team is still disabled", async () => {
  const { record, sync } = scene({ club: [keeperOf("a")] });
  const setPush = vi.fn<PushTeam["operations"]["setPush"]>();
  const store = { keepers: async () => [{ key: "a", isOnline: true }], operations: { setPush } };
  await sync.endAtKeepers("club", store);
  expect(setPush.mock.calls).toEqual([]);
  delete record.teams["club"];
  await sync.endAtKeepers("club", store);
  expect(setPush.mock.calls).toEqual([[]]);
});

it("subscribes only when it is allowed and a keeper offers push", async () => {
  const off = keeperOf("off", { offer: "keeper-off" });
  const away = keeperOf("away", { isOnline: false });
  const { record, browser, run } = scene({ none: [], refused: [off], waiting: [off, away] });
  await run();
  expect(Object.values(record.teams).map(({ refusal }) => refusal)).toEqual([
    "no-keeper",
    "keeper-off",
    undefined,
  ]);
  away.isOnline = true;
  browser.isAllowed = false;
  await run();
  expect(browser.count).toBe(0);
  browser.isAllowed = true;
  await run();
  expect([off.got, away.got]).toEqual([[], ["e1 k1"]]);
});

it("calls a browser without a push service unsupported, and gives no keeper its endpoint", async () => {
  const keeper = keeperOf("a");
  const { record, browser, run, runInNewPage } = scene({ club: [keeper] });
  browser.endpointStart = "https://permanently-removed.invalid/fcm/send/";
  await run();
  await runInNewPage();
  expect([record.teams["club"]!.refusal, keeper.got, browser.count]).toEqual(["unsupported", [], 1]);
});

it("renews for all teams when the subscription is gone, dropped or changed", async () => {
  const a = keeperOf("a");
  const b = keeperOf("b");
  const { browser, sync, run } = scene({ club: [a], choir: [b] });
  await run();
  a.answer = (endpoint) => (endpoint === "e1" ? "gone" : "on");
  sync.askAgain("club");
  await run();
  browser.current = undefined;
  await run();
  browser.current = { ...browser.current!, endpoint: "changed" };
  await run();
  expect(b.got).toEqual(["e1 k1", "e2 k2", "e3 k3", "e4 k4"]);
  expect(a.got).toEqual(["e1 k1", ...b.got]);
});

it("renews only once for a keeper that always says gone, and serves the other teams", async () => {
  const { record, browser, sync, run } = scene({
    club: [keeperOf("a", { answer: () => "gone" })],
    choir: [keeperOf("b")],
  });
  for (let visit = 0; visit < 3; visit++) {
    sync.askAgain();
    await run();
    expect([browser.count, record.teams["club"]!.keeper, record.teams["choir"]!.keeper]).toEqual([
      2,
      undefined,
      "b",
    ]);
  }
});

it("believes a keeper again once it has accepted a subscription", async () => {
  const a = keeperOf("a");
  const { browser, sync, run } = scene({ club: [a] });
  for (const dead of ["e1", "e2"]) {
    a.answer = (endpoint) => (endpoint === dead ? "gone" : "on");
    sync.askAgain();
    await run();
  }
  expect(browser.count).toBe(3);
});

it("stays with a keeper whose answer was lost", async () => {
  const a = keeperOf("a", { answer: () => "unreachable" });
  const b = keeperOf("b");
  const { record, run } = scene({ club: [a, b] });
  await run();
  a.isOnline = false;
  await run();
  Object.assign(a, { isOnline: true, answer: () => "on" });
  await run();
  expect([record.teams["club"]!.keeper, b.got]).toEqual(["a", []]);
});

it("moves from a dead keeper at a visit, with a new subscription, and stays when that keeper returns", async () => {
  const a = keeperOf("a");
  const b = keeperOf("b");
  const { record, run, runInNewPage } = scene({ club: [a, b] });
  await run();
  a.isOnline = false;
  await runInNewPage();
  expect([record.teams["club"]!.keeper, b.got]).toEqual(["b", ["e2 k2"]]);
  a.isOnline = true;
  await runInNewPage();
  expect([record.teams["club"]!.keeper, a.got, b.got]).toEqual(["b", ["e1 k1"], ["e2 k2", "e2 k2"]]);
});

it("stays with a keeper that only connects later than another", async () => {
  const a = keeperOf("a");
  const { record, browser, run, runInNewPage } = scene({ club: [a, keeperOf("b")] });
  await run();
  Object.assign(a, { isOnline: false, isSlow: true });
  await runInNewPage();
  expect([record.teams["club"]!.keeper, browser.count]).toEqual(["a", 1]);
});

it("is pending while an open page waits for its keeper, and waits again before each move", async () => {
  const a = keeperOf("a");
  const b = keeperOf("b");
  const { record, browser, run } = scene({ club: [a, b] });
  const after = async (passedMs: number, online: FakeKeeper[]) => {
    browser.nowMs += passedMs;
    for (const keeper of [a, b]) keeper.isOnline = online.includes(keeper);
    await run();
    return [record.teams["club"]!.keeper, browser.count];
  };
  expect(await after(0, [a, b])).toEqual(["a", 1]);
  expect(await after(PUSH_MOVE_MS, [a, b])).toEqual(["a", 1]);
  expect(await after(1, [b])).toEqual([undefined, 1]);
  expect(await after(1, [a, b])).toEqual(["a", 1]);
  expect(await after(PUSH_MOVE_MS, [b])).toEqual(["b", 2]);
  expect(await after(PUSH_MOVE_MS - 1, [a])).toEqual([undefined, 2]);
  expect(await after(1, [a])).toEqual(["a", 3]);
});

it("is pending, and keeps the subscription, while its keeper is away and the other has no push", async () => {
  const a = keeperOf("a");
  const { record, run, runInNewPage } = scene({ club: [a, keeperOf("off", { offer: "keeper-off" })] });
  await run();
  a.isOnline = false;
  await runInNewPage();
  expect(record.teams["club"]).toMatchObject({ keeper: undefined, refusal: undefined });
  a.isOnline = true;
  await runInNewPage();
  expect([record.teams["club"]!.keeper, a.got]).toEqual(["a", ["e1 k1", "e1 k1"]]);
});

it("passes over a keeper that has never taken the subscription, without a new one", async () => {
  const b = keeperOf("b");
  await scene({ club: [keeperOf("a", { answer: () => "service-not-allowed" }), b] }).run();
  expect(b.got).toEqual(["e1 k1"]);
});

it("replaces the pair when a keeper that may have it serves no team any more", async () => {
  const lost = keeperOf("lost", { answer: () => "unreachable" });
  const b = keeperOf("b");
  const keepers = { club: [lost, b], choir: [b, lost] };
  const { run } = scene(keepers);
  await run();
  keepers.club = [b];
  await run();
  expect(new Set(b.got)).toEqual(new Set(["e1 k1"]));
  keepers.choir = [b];
  await run();
  expect([lost.got, b.got.slice(-2)]).toEqual([["e1 k1"], ["e2 k2", "e2 k2"]]);
});

it.each(["service-not-allowed", "keeper-off"])(
  "turns to another keeper after %s, with a subscription that the first cannot use later",
  async (refusal) => {
    const a = keeperOf("a");
    const b = keeperOf("b");
    const { record, sync, run } = scene({ club: [a, b] });
    await run();
    a.answer = () => refusal;
    sync.askAgain();
    await run();
    expect(record.teams["club"]).toMatchObject({ keeper: "b", refusal: undefined });
    expect(b.got).toEqual(["e2 k2"]);
  },
);

it("ends the subscription of a disabled team at once, even if the other keepers are away", async () => {
  const b = keeperOf("b");
  const { record, browser, run } = scene({ club: [keeperOf("a")], choir: [b] });
  await run();
  delete record.teams["club"];
  dropSubscription(record);
  b.isOnline = false;
  await run();
  expect([browser.current, record.teams["choir"]!.keeper]).toEqual([undefined, undefined]);
  b.isOnline = true;
  await run();
  expect(b.got).toEqual(["e1 k1", "e2 k2"]);
});

it("gives nothing away after a sign-out during the subscribing", async () => {
  const a = keeperOf("a");
  const { browser, run } = scene({ club: [a] });
  browser.onSubscribe = () => (browser.isSignedOut = true);
  await run();
  expect([browser.current, a.got]).toEqual([undefined, []]);
});

it("reports the failure of one team, and serves the others", async () => {
  const failure = new Error("no such call");
  const failing = keeperOf("a", {
    answer() {
      throw failure;
    },
  });
  const { record, sync } = scene({ club: [failing], choir: [keeperOf("b")] });
  expect(await sync.run()).toEqual(new Map([["club", failure]]));
  expect(record.teams["choir"]!.keeper).toBe("b");
});
