/** What becomes of a device's pushes and its subscription after each kind of answer from the stand-in for a push service. */
import type { Store } from "@lattice/kernel";
import { MemoryStorage } from "@lattice/storage";
import { FakeClock } from "@lattice/testkit";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { startPushService, type PushAnswer } from "../../../../test/harness/push-service.ts";
import { until } from "../../../../test/harness/until.ts";
import { SETTLE_MS } from "../../src/push/limits.ts";
import { Outbox } from "../../src/push/outbox.ts";
import { PushGateway } from "../../src/push/push-gateway.ts";
import { PushLedger } from "../../src/push/push-ledger.ts";
import { PushRows } from "../../src/push/push-rows.ts";
import { Subscriptions } from "../../src/push/subscriptions.ts";
import { subscriptionOf } from "../push-scene.ts";

const DEVICE = "01".repeat(32);

const service = await startPushService();
service.trustInThisProcess();
afterAll(() => service.close());

/** Queues three pushes for one device, and returns once they have ended or their queue pauses. */
async function pushThree(answer: PushAnswer, { hasOtherKey = false, hosts = [service.host] } = {}) {
  service.answerWith(answer);
  const clock = new FakeClock();
  const lines: string[] = [];
  const gateway = new PushGateway(
    { contact: "mailto:ops@example.com", hosts },
    { clock, log: (_, what, fields) => lines.push(`${what}: ${fields?.["text"]}`) },
  );
  const rows = new PushRows(new MemoryStorage({ tables: ["settings"] }));
  const subscriptions = new Subscriptions(rows);
  const own = subscriptionOf("");
  const { endpoint, keys } = service.subscribe(hasOtherKey ? new Uint8Array(65) : own.vapidPublicKey);
  const p256dh = Buffer.from(keys.p256dh, "base64url");
  subscriptions.put(DEVICE, { ...own, endpoint, p256dh, auth: Buffer.from(keys.auth, "base64url") }, 0);

  const closing = new AbortController();
  onTestFinished(() => closing.abort());
  const store = partOf<Store>({ roster: { can: () => true }, history: { local: { get: () => undefined } } });
  const outbox = new Outbox({
    id: "00",
    account: () => "acme",
    team: { root: () => store, store: () => store, serves: () => true, isDestroyed: () => false },
    gateway,
    ledger: new PushLedger(rows, clock),
    subscriptions,
    clock,
    signal: closing.signal,
    onEnded: () => undefined,
    onError: (error) => lines.push(String(error)),
  });
  for (const noticeId of ["a", "b", "c"])
    outbox.add({ noticeId, store: "22", write: "33", author: "44", device: DEVICE, expiresMs: Infinity });
  await nextTurn();
  clock.advance(SETTLE_MS);
  await until(() => outbox.owedCount === 0 || gateway.retryCount > 0);
  return {
    ended: Object.fromEntries(Object.entries(gateway.ended).filter(([, count]) => count > 0)),
    postCount: service.requests.filter((path) => endpoint.endsWith(path)).length,
    needsRenewal: subscriptions.needsRenewal(DEVICE, endpoint),
    lines: lines.map((line) => line.replace(service.host, "HOST")),
  };
}

it("asks for a new subscription if the service has another VAPID key", async () => {
  expect(await pushThree(201, { hasOtherKey: true })).toEqual({
    ended: { refused: 3 },
    postCount: 3,
    needsRenewal: true,
    lines: ["a push was refused: HOST answered 403 (VapidPkHashMismatch)"],
  });
});

it.each([
  [404, "404"],
  [410, "410"],
  [
    { status: 500, body: "permanent internal error encountered, do not retry the request.\n" },
    "500 (permanent internal error encountered, do not retry the request.)",
  ],
])("ends the subscription and its waiting pushes after %j, and logs that", async (answer, text) => {
  expect(await pushThree(answer)).toEqual({
    ended: { gone: 3 },
    postCount: 1,
    needsRenewal: true,
    lines: [`a push service has ended a subscription: HOST answered ${text}`],
  });
});

it("cancels the pushes to a host that is no longer listed, and does not blame the subscription", async () => {
  expect(await pushThree(201, { hosts: [] })).toEqual({
    ended: { cancelled: 3 },
    postCount: 0,
    needsRenewal: false,
    lines: ["a push was cancelled: HOST is not an allowed push service"],
  });
});

it("keeps the pushes that Microsoft throttles", async () => {
  expect(await pushThree({ status: 200, headers: { "x-wns-status": "channelthrottled" } })).toEqual({
    ended: {},
    postCount: 1,
    needsRenewal: false,
    lines: ["a push has failed, and is tried again: HOST answered 200 with X-WNS-Status: channelthrottled"],
  });
});
