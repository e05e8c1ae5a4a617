/** The cases of pushes that a whole team cannot be timed into. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Store } from "@lattice/kernel";
import { toHex, type PubKey } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { FakeClock } from "@lattice/testkit";
import { expect, it, vi } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { SETTLE_MS } from "../../src/push/limits.ts";
import { Outbox } from "../../src/push/outbox.ts";
import { PushGateway } from "../../src/push/push-gateway.ts";
import { PushLedger } from "../../src/push/push-ledger.ts";
import { PushRows } from "../../src/push/push-rows.ts";
import { targetsOf, type TeamView } from "../../src/push/push-rules.ts";
import { Subscriptions } from "../../src/push/subscriptions.ts";
import { TeamPushes } from "../../src/push/team-pushes.ts";
import { loggedHost } from "../../src/push/web-push/push-hosts.ts";
import { PUSH, subscriptionOf } from "../push-scene.ts";

const keyOf = (byte: number) => new Uint8Array(32).fill(byte) as PubKey;
const DEVICE = toHex(keyOf(1));

/** `DEVICE` has subscribed. Posts are only recorded. */
function setUp() {
  const clock = new FakeClock();
  const warnings: unknown[] = [];
  const gateway = new PushGateway(PUSH.push, {
    clock,
    log: (_, __, fields) => warnings.push(fields?.["text"]),
  });
  const post = vi.spyOn(gateway.poster, "post").mockResolvedValue({ kind: "sent" });
  const storage = new MemoryStorage({ tables: ["settings"] });
  const rows = new PushRows(storage);
  const subscriptions = new Subscriptions(rows);
  const subscribe = (host?: string) => {
    const { p256Dh: p256dh, ...rest } = subscriptionOf("path", host);
    subscriptions.put(DEVICE, { ...rest, p256dh }, clock.now());
  };
  subscribe();
  return {
    clock,
    warnings,
    gateway,
    post,
    storage,
    subscriptions,
    subscribe,
    ledger: new PushLedger(rows, clock),
  };
}

/** Only the store named "open" is open. */
function withOutbox() {
  const parts = setUp();
  const store = partOf<Store>({ roster: { can: () => true }, history: { local: { get: () => undefined } } });
  const outbox = new Outbox({
    ...parts,
    id: "00",
    account: () => "acme",
    team: {
      root: () => store,
      store: (name) => (name === "open" ? store : undefined),
      serves: () => true,
      isDestroyed: () => false,
    },
    signal: new AbortController().signal,
    onEnded: () => undefined,
    onError: (error) => parts.warnings.push(error),
  });
  const add = (name: string) =>
    outbox.add({
      noticeId: name,
      store: name,
      write: "33",
      author: "44",
      device: DEVICE,
      expiresMs: Infinity,
    });
  const settle = async () => {
    await nextTurn();
    parts.clock.advance(SETTLE_MS);
    await nextTurn();
  };
  return { ...parts, outbox, add, settle };
}

it("posts past a push whose store is closed", async () => {
  const { outbox, add, settle, post } = withOutbox();
  add("closed");
  add("open");
  await settle();
  expect([post.mock.calls.map(([, { noticeId }]) => noticeId), outbox.owedCount]).toEqual([["open"], 1]);
});

it("waits for a slot of the new service if the endpoint has changed during the wait", async () => {
  const { gateway, add, settle, post, subscribe } = withOutbox();
  const fill = (service: string) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    for (let at = 0; at < 4; at++)
      void gateway.slots.run({ account: "acme", team: "00", service }, () => promise);
    return resolve;
  };
  const freeOld = fill("0.1:1");
  const freeNew = fill("0.1:2");
  add("open");
  await settle();
  subscribe("127.0.0.1:2");
  freeOld();
  await nextTurn();
  expect(post).not.toHaveBeenCalled();
  freeNew();
  await nextTurn();
  expect(post).toHaveBeenCalledOnce();
});

it("owes pushes if it closes while a store is detached", () => {
  const { clock, gateway, storage } = setUp();
  const store = partOf<Store>({
    genesisHash: keyOf(2),
    durableWseq: 0,
    isOpen: false,
    listen: () => () => undefined,
    pacer: () => ({}),
  });
  const duties: unknown[] = [];
  const pushes = new TeamPushes(
    partOf<ConstructorParameters<typeof TeamPushes>[0]>({
      clock,
      logged: () => () => undefined,
      catalog: { open: () => [store], byGenesis: () => ({ row: {} }) },
    }),
    partOf<ConstructorParameters<typeof TeamPushes>[1]>({
      id: "00",
      storage,
      gateway,
      account: () => "acme",
      pace: async () => undefined,
      serves: () => true,
      endedMs: () => undefined,
      noteDuty: (duty: unknown) => void duties.push(duty),
    }),
  );
  pushes.onStarted();
  pushes.detach(store);
  pushes.stop();
  expect(duties).toEqual(["subscribed", "owed"]);
});

it("asks for each device once, however often a notice names its person", () => {
  const devices = Array.from({ length: 32 }, (_, at) => keyOf(at));
  const serves = vi.fn<() => boolean>(() => true);
  const root = partOf<Store>({ system: { personOf: () => devices[0], devicesOf: () => devices } });
  const people = Array.from({ length: 1_024 }, (_, at) => devices[at % 32]!);
  expect(targetsOf(partOf<TeamView>({ root: () => root, serves }), people, devices[0]!)).toHaveLength(31);
  expect(serves).toHaveBeenCalledTimes(32);
});

it("logs a refusal among retries, and no host that a member has made up", () => {
  const { gateway, warnings } = setUp();
  const host = loggedHost(`https://${"x".repeat(2_000)}.push.apple.com/path`);
  for (let at = 0; at < 2; at++) {
    gateway.noteOutcome({ kind: "retry", cause: `${host} answered 503` }, "00");
    gateway.noteOutcome({ kind: "refused", cause: `${host} answered 403`, reason: `try ${at}` }, "00");
  }
  expect(warnings).toEqual(["*.push.apple.com answered 503", "*.push.apple.com answered 403 (try 0)"]);
});
