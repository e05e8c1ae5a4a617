import { createECDH, randomBytes } from "node:crypto";
import { PARCEL_BYTES_MAX } from "@lattice/keyring/notices";
import type { Clock } from "@lattice/model";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { startPushService } from "../../../../test/harness/push-service.ts";
import { until } from "../../../../test/harness/until.ts";
import { APP_URL_BYTES_MAX, FALLBACK_BYTES_MAX, PADDED_BODY_BYTES } from "../../src/push/web-push/limits.ts";
import type { Push } from "../../src/push/web-push/push-message.ts";
import { checkPushOptions } from "../../src/push/web-push/push-options.ts";
import { PushPoster, type PushPosterOptions } from "../../src/push/web-push/push-poster.ts";
import type { PushSubscription } from "../../src/push/web-push/push-subscription.ts";

const CONTACT = "mailto:ops@example.com";
const NOTICE_ID = "0123456789abcdef0123456789abcdef";
const START_MS = Date.UTC(2030, 0, 1);
const PUSH: Push = {
  noticeId: NOTICE_ID,
  parcel: Uint8Array.of(251, 255, 254),
  expiresMs: START_MS + HOUR_MS,
};

const service = await startPushService();
service.trustInThisProcess();
afterAll(() => service.close());

/** The clock moves, and its timers fire, only when a test says so. */
let nowMs = START_MS;
const timers = new Set<() => void>();
const clock: Clock = {
  now: () => nowMs,
  after(_ms, callback) {
    timers.add(callback);
    return () => void timers.delete(callback);
  },
};

beforeEach(() => {
  nowMs = START_MS;
  service.answerWith(201);
});

function newPoster(options: Partial<PushPosterOptions> = {}): PushPoster {
  return new PushPoster({ contact: CONTACT, hosts: [service.host], clock, ...options });
}

function vapidPair(): Pick<PushSubscription, "vapidPublicKey" | "vapidPrivateKey"> {
  const vapidPrivateKey = randomBytes(32);
  const pair = createECDH("prime256v1");
  pair.setPrivateKey(vapidPrivateKey);
  return { vapidPublicKey: pair.getPublicKey(), vapidPrivateKey };
}

function subscribe(options: { isFirefoxOnAndroid?: boolean } = {}): PushSubscription {
  const pair = vapidPair();
  const { endpoint, keys } = service.subscribe(pair.vapidPublicKey, options);
  return {
    endpoint,
    p256dh: Buffer.from(keys.p256dh, "base64url"),
    auth: Buffer.from(keys.auth, "base64url"),
    ...pair,
    fallback: "News in your club",
    appUrl: "https://club.example.com/?team=7",
  };
}

function lastMessage(): { notification: { title: string; data?: { lattice: string } } } {
  return JSON.parse(service.received.at(-1)!.plain) as ReturnType<typeof lastMessage>;
}

describe("a push", () => {
  test("is a declarative message in the standard encoding", async () => {
    expect(await newPoster().post(subscribe(), PUSH)).toEqual({ kind: "sent" });
    expect(service.received.at(-1)!.plain.replace(/^\{ +/, "{")).toBe(
      `{"web_push":8030,"notification":{"title":"News in your club","navigate":"https://club.example.com/?team=7",` +
        `"tag":"${NOTICE_ID}","data":{"lattice":"-__-"},"mutable":true},"mutable":true}`,
    );
    expect(service.received.at(-1)!.headers).toMatchObject({
      "content-encoding": "aes128gcm",
      authorization: expect.stringMatching(/^vapid t=.+, k=.+$/) as string,
      ttl: "3600",
    });
  });

  test("has one size with a usual parcel and without one, and reaches Firefox on Android", async () => {
    for (const parcel of [randomBytes(500), undefined]) {
      await newPoster().post(subscribe({ isFirefoxOnAndroid: true }), { ...PUSH, parcel });
      expect(lastMessage().notification.data?.lattice).toBe(parcel?.toString("base64url"));
      expect(service.received.at(-1)!.body).toHaveLength(PADDED_BODY_BYTES);
    }
  });

  test("reaches Firefox on Android with the largest parcel, fallback and URL", async () => {
    const parcel = randomBytes(PARCEL_BYTES_MAX);
    const fallback = '"'.repeat(FALLBACK_BYTES_MAX / 2);
    const appUrl = "https://example.com/".padEnd(APP_URL_BYTES_MAX, "a");
    const subscription = { ...subscribe({ isFirefoxOnAndroid: true }), fallback, appUrl };
    const outcome = await newPoster().post(subscription, { ...PUSH, parcel });
    expect(outcome).toEqual({ kind: "sent" });
    expect(lastMessage().notification).toMatchObject({
      title: fallback,
      data: { lattice: parcel.toString("base64url") },
    });
    expect(service.received.at(-1)!.body).toHaveLength(PADDED_BODY_BYTES);
  });

  test("lives as long as its notice, within what the services accept", async () => {
    for (const [lifeMs, ttl] of [
      [1, "1"],
      [1_000 * HOUR_MS, "2419200"],
    ] as const) {
      await newPoster().post(subscribe(), { ...PUSH, expiresMs: nowMs + lifeMs });
      expect(service.received.at(-1)!.headers["ttl"]).toBe(ttl);
    }
    const outcome = await newPoster().post(subscribe(), { ...PUSH, expiresMs: nowMs });
    expect(outcome).toEqual({ kind: "expired", cause: "the notice has expired" });
  });

  test("reuses its token for an hour", async () => {
    const poster = newPoster();
    const subscription = subscribe();
    const tokenAt = async (ageMs: number): Promise<string | undefined> => {
      nowMs = START_MS + ageMs;
      await poster.post(subscription, { ...PUSH, expiresMs: nowMs + HOUR_MS });
      return service.received.at(-1)!.headers.authorization;
    };
    const first = await tokenAt(0);
    expect(await tokenAt(HOUR_MS - 1)).toBe(first);
    const second = await tokenAt(HOUR_MS);
    expect(second).not.toBe(first);
    expect(await tokenAt(HOUR_MS + 1)).toBe(second);
    expect(await poster.post(subscribe(), { ...PUSH, expiresMs: nowMs + HOUR_MS })).toEqual({ kind: "sent" });
  });
});

describe("the answer of a service", () => {
  const answered = (status: number | string): string => `${service.host} answered ${status}`;
  const retryAfter = (status: number, value: string) => ({ status, headers: { "retry-after": value } });

  test.each([
    [202, { kind: "sent" }],
    [404, { kind: "gone", cause: answered(404) }],
    [410, { kind: "gone", cause: answered(410) }],
    [{ status: 201, headers: { "x-wns-status": "received" } }, { kind: "sent" }],
    [
      { status: 201, headers: { "x-wns-status": "dropped" } },
      { kind: "refused", cause: answered("201 with X-WNS-Status: dropped") },
    ],
    [
      { status: 500, body: "transient internal error" },
      { kind: "retry", cause: answered(500), reason: "transient internal error" },
    ],
    [413, { kind: "refused", cause: answered(413) }],
    [
      { status: 400, body: '{"code":400,"errno":110}' },
      { kind: "refused", cause: answered(400), reason: "errno 110" },
    ],
    [429, { kind: "retry", cause: answered(429) }],
    [retryAfter(429, "120"), { kind: "retry", afterMs: 120_000, cause: answered(429) }],
    [
      retryAfter(429, "Tue, 01 Jan 2030 00:01:30 GMT"),
      { kind: "retry", afterMs: 90_000, cause: answered(429) },
    ],
    [retryAfter(429, "Mon, 01 Jan 2029 00:00:00 GMT"), { kind: "retry", afterMs: 0, cause: answered(429) }],
    [retryAfter(429, "9".repeat(30)), { kind: "retry", afterMs: 24 * HOUR_MS, cause: answered(429) }],
    [retryAfter(429, "-1"), { kind: "retry", cause: answered(429) }],
    [retryAfter(406, "900"), { kind: "retry", afterMs: 900_000, cause: answered(406) }],
    [500, { kind: "retry", cause: answered(500) }],
    [retryAfter(503, "5"), { kind: "retry", afterMs: 5_000, cause: answered(503) }],
  ])("%j", async (answer, outcome) => {
    service.answerWith(answer);
    expect(await newPoster().post(subscribe(), PUSH)).toEqual(outcome);
  });

  test.each([301, 302, 303, 307, 308])("is not followed if it is the redirect %i", async (status) => {
    service.answerWith({ redirect: `https://${service.host}/elsewhere`, status });
    expect(await newPoster().post(subscribe(), PUSH)).toMatchObject({ kind: "refused" });
    expect(service.requests).not.toContain("/elsewhere");
  });

  const GOOGLE =
    "the VAPID credentials in the authorization header do not correspond to the credentials used to create the subscriptions.";
  const MICROSOFT = "Ttl value conflicts with X-WNS-Cache-Policy.";

  test.each([
    ["Google", { body: `${GOOGLE}\n` }, GOOGLE],
    ["Microsoft", { headers: { "x-wns-error-description": MICROSOFT } }, MICROSOFT],
    [
      "Mozilla",
      { body: '{"code":401,"errno":109,"error":"Unauthorized","message":"VAPID public key mismatch"}' },
      "errno 109: VAPID public key mismatch",
    ],
    ["Apple", { body: '{"reason":"BadJwtToken"}' }, "BadJwtToken"],
    ["a terminal's codes", { body: "one\r\ntwo \u001b[2J <b> three" }, "one two … three"],
    ["a long text", { body: "word ".repeat(500) }, `${"word ".repeat(32)}…`],
  ])("gives the reason of %s", async (_name, answer, reason) => {
    service.answerWith({ status: 403, ...answer });
    expect(await newPoster().post(subscribe(), PUSH)).toEqual({
      kind: "refused",
      cause: answered(403),
      reason,
    });
  });

  test("gives no endpoint, token or key that the service repeats", async () => {
    const poster = newPoster();
    const subscription = subscribe();
    await poster.post(subscription, PUSH);
    const { endpoint } = subscription;
    const authorization = service.received.at(-1)!.headers.authorization!;
    const parts = [
      endpoint,
      encodeURIComponent(endpoint),
      endpoint.split("/").at(-1),
      ...authorization
        .split(/[ .,=]+/)
        .slice(2)
        .filter((part) => part !== "k"),
    ];
    const echo = `bad ${parts.join(" ")} here`;
    for (const answer of [
      { body: echo },
      { body: JSON.stringify({ message: echo }) },
      { headers: { "x-wns-error-description": echo } },
    ]) {
      service.answerWith({ status: 400, ...answer });
      expect(await poster.post(subscription, PUSH)).toMatchObject({ reason: "bad … here" });
    }
  });

  test("gives no part of an endpoint that looks like a word", async () => {
    const poster = newPoster({
      fetch: () => Promise.resolve(new Response("no topic 'upSecret'", { status: 404 })),
    });
    const subscription = { ...subscribe(), endpoint: `https://${service.host}/upSecret` };
    expect(await poster.post(subscription, PUSH)).toMatchObject({ reason: "no topic …" });
  });

  test("is not read to its end", async () => {
    const endless = new ReadableStream({ pull: (controller) => controller.enqueue(new Uint8Array(100)) });
    const poster = newPoster({ fetch: () => Promise.resolve(new Response(endless, { status: 400 })) });
    expect(await poster.post(subscribe(), PUSH)).toEqual({ kind: "refused", cause: answered(400) });
  });

  test("is awaited only until the timeout, or until the caller cancels", async () => {
    service.answerWith("hang");
    const count = service.requests.length;
    const caller = new AbortController();
    const cancelled = newPoster().post(subscribe(), PUSH, caller.signal);
    const timedOut = newPoster().post(subscribe(), PUSH);
    await until(() => service.requests.length === count + 2);
    caller.abort();
    expect(await cancelled).toEqual({ kind: "retry", cause: "the push was cancelled" });
    for (const fire of timers) fire();
    expect(await timedOut).toEqual({ kind: "retry", cause: `${service.host} did not answer in time` });
  });

  test("does not count if its certificate is not trusted", async () => {
    const stranger = await startPushService();
    const subscription = { ...subscribe(), endpoint: `https://${stranger.host}/push/secret` };
    const outcome = await newPoster({ hosts: [stranger.host] }).post(subscription, PUSH);
    await stranger.close();
    expect(outcome).toEqual({
      kind: "retry",
      cause: expect.stringMatching(/^cannot reach [\d.:]+: error [A-Z_]+$/) as string,
    });
    expect(stranger.requests).toEqual([]);
  });
});

describe("a subscription", () => {
  /** No test of these hosts may open a connection. */
  const posted: unknown[] = [];
  const poster = newPoster({
    hosts: ["Push.Example.com:443", "other.example.com:8443"],
    fetch: (url) => Promise.reject(new Error(`request ${posted.push(url)}`)),
  });
  const valid = { ...subscribe(), endpoint: "https://push.example.com/a" };

  test.each([
    "https://fcm.googleapis.com/fcm/send/a",
    "https://jmt17.google.com/fcm/send/a",
    "https://web.push.apple.com:443/a",
    "https://updates.push.services.mozilla.com/wpush/v2/a",
    "https://wns2-par02p.notify.windows.com/w/?token=a",
    "https://push.example.com/a",
    "https://other.example.com:8443/a",
  ])("may be at %s", (endpoint) => {
    expect(poster.checkSubscription({ ...valid, endpoint })).toBe("ok");
  });

  test.each([
    "http://fcm.googleapis.com/a",
    "https://fcm.googleapis.com:8443/a",
    "https://web.push.apple.com:8443/a",
    "https://storage.googleapis.com/a",
    "https://fcm.googleapis.com.example.com/a",
    "https://notpush.apple.com/a",
    "https://user@fcm.googleapis.com/a",
    "https://:password@fcm.googleapis.com/a",
    "https://fcm.googleapis.com@example.com/a",
    "https://example.com/.push.apple.com",
    "https://example.com\\.push.apple.com/a",
    "https://below.push.example.com/a",
    "https://other.example.com/a",
    `https://${service.host}/a`,
  ])("may not be at %s", async (endpoint) => {
    expect(poster.checkSubscription({ ...valid, endpoint })).toBe("service-not-allowed");
    expect(await poster.post({ ...valid, endpoint }, PUSH)).toMatchObject({ kind: "cancelled" });
    expect(posted).toEqual([]);
  });

  test.each<[string, Partial<PushSubscription>]>([
    ["an endpoint that is not a URL", { endpoint: "push" }],
    ["a long endpoint", { endpoint: valid.endpoint.padEnd(3_000, "a") }],
    ["a key that is not on the curve", { p256dh: new Uint8Array(65).fill(4) }],
    ["a short key", { p256dh: valid.p256dh.subarray(0, 33) }],
    ["a short secret", { auth: new Uint8Array(15) }],
    ["the private key of another pair", { vapidPrivateKey: vapidPair().vapidPrivateKey }],
    ["a private key of zero", { vapidPrivateKey: new Uint8Array(32) }],
    ["no fallback", { fallback: "" }],
    ["a fallback that is too long once escaped", { fallback: "\u0001".repeat(FALLBACK_BYTES_MAX / 4) }],
    ["a relative URL", { appUrl: "/?team=7" }],
    ["a script as its URL", { appUrl: "javascript:alert(1)" }],
    ["a long URL", { appUrl: valid.appUrl.padEnd(APP_URL_BYTES_MAX + 1, "a") }],
  ])("is invalid with %s", async (_name, change) => {
    expect(poster.checkSubscription({ ...valid, ...change })).toBe("invalid");
    expect(await poster.post({ ...valid, ...change }, PUSH)).toMatchObject({ kind: "cancelled" });
    expect(posted).toEqual([]);
  });
});

describe("the options", () => {
  test.each([CONTACT, "https://example.com/contact"])(
    "accept the contact %s, as the services do",
    async (contact) => {
      expect(await newPoster({ contact }).post(subscribe(), PUSH)).toEqual({ kind: "sent" });
    },
  );

  test.each([
    "",
    "ops@example.com",
    "mailto: ops@example.com",
    "mailto:<ops@example.com>",
    "http://example.com",
  ])("refuse the contact %j", (contact) =>
    expect(() => checkPushOptions({ contact })).toThrow(/^invalid push contact .*: use a URL such as/),
  );

  test.each([
    "mailto:ops@localhost",
    "mailto:ops@box.local",
    "mailto:a@b.invalid",
    "mailto:ops@keeper.lan",
    "mailto:ops@nas.home.arpa",
    "https://localhost:8443",
    "https://192.0.2.1",
  ])("say that Apple refuses %s", (contact) =>
    expect(() => checkPushOptions({ contact })).toThrow(/^Apple refuses the push contact/),
  );

  test.each([
    "",
    "https://example.com",
    "example.com/push",
    "*.example.com",
    "example.com:70000",
    "a@example.com",
  ])("refuse the host %j", (host) =>
    expect(() => checkPushOptions({ contact: CONTACT, hosts: [host] })).toThrow(/^invalid push host/),
  );
});

test.each([
  ["BadTtl", { ttl: "0" }],
  ["BadUrgency", { urgency: "now" }],
  ["BadWebPushTopic", { topic: "chats" }],
  ["BadWebPushRequest", { "content-encoding": "aesgcm" }],
  ["BadAuthorizationHeader", { authorization: "WebPush token" }],
])("the stand-in refuses with %s", async (reason, changed) => {
  const poster = newPoster({
    fetch: (url, request) =>
      fetch(url, { ...request, headers: { ...(request!.headers as object), ...changed } }),
  });
  expect(await poster.post(subscribe(), PUSH)).toMatchObject({ reason });
  expect(service.refusals.at(-1)).toBe(reason);
});
