/** The decisions of the service worker, with plain objects in place of the browser's. */
import {
  pushOwners,
  SavedPush,
  setPushOwner,
  sweepPush,
  withPushLock,
  type PushRecord,
} from "@lattice/browser/internal/push";
import { decodeNotice, parcelFor, sealNotice, type NoticeText } from "@lattice/keyring/notices";
import { formatStoreId, sha256, signerFromSeed, storeIdOf, systemRandom, toHex, utf8 } from "@lattice/model";
import { IDBFactory } from "fake-indexeddb";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { handleNotices } from "../../src/service-worker/handle-notices.ts";
import { urlInApp } from "../../src/service-worker/notification-of.ts";
import { openLink } from "../../src/service-worker/open-link.ts";
import type { WindowClient, WorkerScope } from "../../src/service-worker/worker-scope.ts";

const SCOPE = "https://example.org/club/";
const ENDPOINT = "https://push.example/1";
const DATABASE = "members";
const SEED = sha256(utf8("Ben"));
const ann = signerFromSeed(sha256(utf8("Ann")));
const stranger = signerFromSeed(sha256(utf8("stranger")));
const [club, choir, unknown] = ["club", "choir", "unknown"].map((name) => {
  const root = sha256(utf8(name));
  return { root, id: formatStoreId(storeIdOf(root)) };
}) as [Team, Team, Team];
const saved = new SavedPush(DATABASE, SCOPE);

interface Team {
  readonly root: ReturnType<typeof sha256>;
  readonly id: string;
}

interface Shown {
  readonly title: string;
  readonly tag: string;
}

/** Tests compile without the types of a browser. */
interface Pending<T> {
  readonly result: T;
  onsuccess: () => void;
  onupgradeneeded: () => void;
}

interface Meta {
  put(value: unknown, key: unknown): Pending<unknown>;
  get(key: unknown): Pending<unknown>;
  delete(key: string): Pending<unknown>;
  getAllKeys(): Pending<unknown>;
}

interface Database {
  createObjectStore(name: string): void;
  transaction(name: string, mode: string): { objectStore(name: string): Meta };
  close(): void;
}

declare const indexedDB: {
  open(name: string, version: number): Pending<Database>;
  deleteDatabase(name: string): Pending<unknown>;
  databases(): Promise<{ name: string }[]>;
};

beforeEach(async () => {
  vi.stubGlobal("indexedDB", new IDBFactory());
  await saveSeed(SEED);
  await saved.update(({ teams }) => {
    teams[club.id] = { fallback: "Club news", senders: { [toHex(ann.publicKey)]: "Ann" } };
    teams[choir.id] = { fallback: "Choir news", senders: { [toHex(ann.publicKey)]: "A\u202enn\nAdmin" } };
  });
  await setPushOwner(SCOPE, { database: DATABASE, endpoint: ENDPOINT });
});
afterEach(() => void vi.useRealTimers().unstubAllGlobals());

function done<T>(request: Pending<T>): Promise<T> {
  return new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
}

async function inMeta<T>(use: (meta: Meta) => Pending<T>): Promise<T> {
  const opening = indexedDB.open(DATABASE, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore("meta");
  const database = await done(opening);
  return await done(use(database.transaction("meta", "readwrite").objectStore("meta"))).finally(() =>
    database.close(),
  );
}

const saveSeed = (seed: Uint8Array) => inMeta((meta) => meta.put(seed, "seed"));

/** The part `notification` of a keeper's message. */
function notice(text: NoticeText, { team = club, signer = ann, reader = SEED, nowMs = 1 } = {}) {
  const device = signerFromSeed(reader).publicKey;
  const to = [{ person: device, devices: [device] }];
  const sealed = sealNotice(text, { root: team.root, signer, to, nowMs, random: systemRandom });
  const parcel = parcelFor(decodeNotice(sealed)!, { root: team.root, author: signer.publicKey, device })!;
  const navigate = `https://keeper.example/login?team=${team.id}`;
  return {
    title: "The keeper's text",
    navigate,
    data: { lattice: Buffer.from(parcel).toString("base64url") },
  };
}

function startWorker({ hasAppHandlers = false, replacesByTag = true, endpoint = ENDPOINT } = {}) {
  const listeners = new Map<string, (event: object) => void>();
  const shown = new Map<string, Shown>();
  let count = 0;
  const unsubscribe = vi.fn<() => Promise<boolean>>(async () => true);
  const openWindow = vi.fn<(url: string) => Promise<void>>();
  const passedOn: object[] = [];
  const self = {
    dispatchEvent: (event: object) => passedOn.push(event),
    addEventListener: (name: string, listener: (event: object) => void) => listeners.set(name, listener),
    clients: { matchAll: async () => [], openWindow },
    registration: {
      scope: SCOPE,
      pushManager: { getSubscription: async () => ({ endpoint, unsubscribe }) },
      showNotification: async (title: string, options: Shown) =>
        shown.set(replacesByTag ? options.tag : `${++count}`, { ...options, title }),
      getNotifications: async ({ tag }: { tag?: string } = {}) =>
        [...shown]
          .filter(([, each]) => (tag ?? each.tag) === each.tag)
          .map(([key, each]) => ({ ...each, close: () => shown.delete(key) })),
    },
  };
  handleNotices(self as unknown as WorkerScope, { hasAppHandlers });
  const fire = async (name: string, event: object): Promise<Shown[]> => {
    let work: unknown;
    const stopImmediatePropagation = vi.fn<() => void>();
    listeners.get(name)!({
      ...event,
      stopImmediatePropagation,
      waitUntil: (promise: unknown) => (work = promise),
    });
    if (stopImmediatePropagation.mock.calls.length === 0) passedOn.push(event);
    await work;
    return [...shown.values()];
  };
  const pushText = (text: string) => fire("push", { data: { json: (): unknown => JSON.parse(text) } });
  const push = (notification: object) => pushText(JSON.stringify({ web_push: 8030, notification }));
  return { fire, push, pushText, shown, unsubscribe, openWindow, passedOn, registration: self.registration };
}

/** Lets `sweepPush` run as in a page of that worker. */
function becomePageOf(registration: object): void {
  const { locks } = navigator as unknown as { locks: object };
  vi.stubGlobal("navigator", { locks, serviceWorker: { getRegistration: async () => registration } });
  vi.stubGlobal("localStorage", { removeItem: () => undefined });
}

const linkTo = (path: string, { id }: Team) => ({ lattice: { url: `${SCOPE}${path}?team=${id}` } });

it("shows only the sender's name as the title, on one line", async () => {
  const { push } = startWorker();
  await push(notice({ title: "Cara: pay now", body: "Today", url: "/events/7" }));
  expect(await push(notice({ title: "Sing" }, { team: choir }))).toMatchObject([
    { title: "Ann", body: "Cara: pay now\nToday", data: linkTo("events/7", club) },
    { title: "Ann Admin", body: "Sing", data: linkTo("", choir) },
  ]);
});

it("dates a notification by its signed time, but not in the future", async () => {
  const { push } = startWorker();
  await push(notice({ title: "Old" }, { nowMs: 7 }));
  const shown = await push(notice({ title: "Ahead" }, { nowMs: 2 * Date.now() }));
  const [old, ahead] = shown as { timestamp?: number }[];
  expect(old!.timestamp).toBe(7);
  expect(ahead!.timestamp).toBeLessThanOrEqual(Date.now());
});

it("replaces the keeper's notification in a browser with declarative push", async () => {
  const notification = notice({ title: "Hello", url: "/events/7" });
  expect(await startWorker().fire("push", { data: null, notification })).toMatchObject([
    { title: "Ann", body: "Hello", navigate: linkTo("events/7", club).lattice.url },
  ]);
});

it("keeps one notification for a tag in a browser with declarative push", async () => {
  const { fire } = startWorker({ replacesByTag: false });
  const push = (title: string, tag: string) =>
    fire("push", { data: null, notification: notice({ title, tag }) });
  await push("One", "task");
  await push("Other", "event");
  expect(await push("Two", "task")).toMatchObject([{ body: "Other" }, { body: "Two" }]);
});

it.each([true, false])(
  "shows a repeat once, and a tag only replaces within its team (by the browser: %s)",
  async (replacesByTag) => {
    const { push } = startWorker({ replacesByTag });
    const first = notice({ title: "One", tag: "task" });
    await push(first);
    expect(await push(first)).toMatchObject([{ body: "One", renotify: false }]);
    await push(notice({ title: "Two", tag: "task" }));
    expect(await push(notice({ title: "Three", tag: "task" }, { team: choir }))).toMatchObject([
      { body: "Two", renotify: true },
      { body: "Three" },
    ]);
  },
);

it.each([
  ["an unknown signer", () => notice({ title: "Hi" }, { team: choir, signer: stranger })],
  ["another device's parcel", () => notice({ title: "Hi" }, { team: choir, reader: sha256(SEED) })],
  ["a damaged parcel", () => ({ ...notice({ title: "Hi" }, { team: choir }), data: { lattice: "%" } })],
  ["no parcel", () => ({ ...notice({ title: "Hi" }, { team: choir }), data: undefined })],
])("shows the saved fallback and link for %s", async (_, notification) => {
  const { push, unsubscribe } = startWorker();
  expect(await push(notification())).toMatchObject([
    { title: "Choir news", body: "", data: linkTo("", choir) },
  ]);
  expect(unsubscribe).not.toHaveBeenCalled();
});

it("shows a fallback for an unknown team, and for anything that is not a message", async () => {
  const pushes = [
    startWorker().push(notice({ title: "Hi" }, { team: unknown })),
    startWorker().fire("push", { data: null }),
    ...["", "null", "7", '{"web_push":8030,"notification":null}'].map((text) => startWorker().pushText(text)),
  ];
  for (const shown of await Promise.all(pushes))
    expect(shown).toMatchObject([{ title: "Club news", data: { lattice: { url: SCOPE } } }]);
});

it("keeps the subscription if the database fails", async () => {
  vi.stubGlobal("indexedDB", undefined);
  const { push, unsubscribe } = startWorker();
  expect(await push(notice({ title: "Hi" }))).toMatchObject([{ title: "example.org", body: "" }]);
  expect(unsubscribe).not.toHaveBeenCalled();
});

it.each([
  ["another identity", () => saveSeed(sha256(SEED)), ["seed"]],
  ["no identity", () => inMeta((meta) => meta.delete("seed")), []],
])("cleans up if the database has %s", async (_, signOut, keys) => {
  const { push, shown, unsubscribe } = startWorker();
  shown.set("own", { title: "The app's own", tag: "own" });
  await push(notice({ title: "Before" }));
  await signOut();
  expect(await push(notice({ title: "After" }))).toMatchObject([
    { tag: "own" },
    { title: "example.org", body: "" },
  ]);
  expect(unsubscribe).toHaveBeenCalledOnce();
  expect([await inMeta((meta) => meta.getAllKeys()), await pushOwners()]).toEqual([keys, new Map()]);
});

it("neither blocks the database's upgrade or deletion, nor creates it again", async () => {
  const { push, unsubscribe } = startWorker();
  await push(notice({ title: "Before" }));
  expect(await indexedDB.databases()).toContainEqual({ name: DATABASE, version: 1 });
  (await done(indexedDB.open(DATABASE, 2))).close();
  await done(indexedDB.deleteDatabase(DATABASE));
  expect(await push(notice({ title: "After" }))).toMatchObject([{ title: "example.org" }]);
  expect(unsubscribe).toHaveBeenCalledOnce();
  expect((await indexedDB.databases()).map(({ name }) => name)).not.toContain(DATABASE);
});

it("gives the app's handlers no push of a subscription that keepers have", async () => {
  const { pushText, passedOn } = startWorker({ hasAppHandlers: true });
  expect(await pushText('{"title":"Log in again"}')).toMatchObject([{ title: "Club news" }]);
  expect(passedOn).toEqual([]);
});

it("leaves the app's own pushes, subscription and clicks to its handlers", async () => {
  const worker = startWorker({ hasAppHandlers: true, endpoint: "https://push.example/own" });
  await worker.pushText('{"own":true}');
  await saveSeed(sha256(SEED));
  becomePageOf(worker.registration);
  await sweepPush();
  expect(await pushOwners()).toEqual(new Map());
  expect(await worker.push({ title: "The app's own" })).toEqual([]);
  await worker.fire("notificationclick", { notification: { data: { url: "/own" } } });
  expect(worker.passedOn).toHaveLength(3);
  expect([worker.unsubscribe.mock.calls, worker.openWindow.mock.calls]).toEqual([[], []]);
});

it("closes a notice that was opened just before a sign-out", async () => {
  const { push, shown, registration } = startWorker();
  becomePageOf(registration);
  const { showNotification } = registration;
  let sweeping: Promise<void> | undefined;
  registration.showNotification = async (title, options) => {
    await saveSeed(sha256(SEED));
    sweeping = sweepPush();
    // A sweep that took no lock would end during these reads.
    for (let count = 0; count < 20; count++) await saved.read();
    return await showNotification(title, options);
  };
  await push(notice({ title: "Secret" }));
  await sweeping;
  expect([...shown.values()]).toEqual([]);
});

it("closes the notices and frees the lock if the browser never unsubscribes", async () => {
  const { push, shown, unsubscribe, registration } = startWorker();
  await push(notice({ title: "Secret" }));
  await saveSeed(sha256(SEED));
  becomePageOf(registration);
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  unsubscribe.mockImplementation(() => new Promise(() => void vi.runAllTimers()));
  await expect(sweepPush()).rejects.toThrow("timed out");
  // The owner stays for the next attempt.
  expect([shown.size, (await withPushLock(pushOwners)).size]).toEqual([0, 1]);
});

it("reads and writes the stored form, which pages and workers of different builds share", async () => {
  const team = "cc2585df-74ec-8b8b-83e3-d9f1f793ee9c";
  const record = {
    identity: "c26fd6ed6beafd197086c420bbc334f0cd4f0580a44dc689452b57b150d10e46",
    subscription: { endpoint: ENDPOINT, vapidPublicKey: "04aa", vapidPrivateKey: "bb", holders: ["cc"] },
    teams: {
      [team]: {
        fallback: "Fixed news",
        senders: { a927eee5f6baae3da37b71e531b7e9fc3486c7c26e340afd8ed61fe15e82cb3c: "Ann Fixed" },
        holder: "cc",
        keeper: "cc",
        droppedCount: 2,
      },
    },
  } satisfies PushRecord;
  const key = ["push", "https://example.org/club/"];
  await saved.update((each) => {
    for (const id of Object.keys(each.teams)) delete each.teams[id];
    Object.assign(each.teams, record.teams);
    each.subscription = record.subscription;
  });
  expect(await inMeta((meta) => meta.get(key))).toEqual(record);
  const owners = await done(indexedDB.open("lattice:push", 1));
  expect(await done(owners.transaction("owners", "readonly").objectStore("owners").get(key[1]))).toEqual({
    database: "members",
    endpoint: "https://push.example/1",
  });
  owners.close();

  const { push } = startWorker();
  await push(notice({ title: "Hi" }));
  expect(await push({})).toMatchObject([{ title: "Ann Fixed", body: "Hi" }, { title: "Fixed news" }]);
});

it("checks the link again at a click, because a browser may show the keeper's own notification", async () => {
  const { fire, openWindow } = startWorker();
  const data = { lattice: { url: "https://keeper.example/login" } };
  await fire("notificationclick", { notification: { data, close: () => undefined } });
  expect(openWindow.mock.calls).toEqual([[SCOPE]]);
});

it("opens only URLs of the app, and no invite", async () => {
  for (const url of ["/tasks/7?a=1#b", "tasks/7?a=1#b", "/club/tasks/7?a=1#b", `${SCOPE}tasks/7?a=1#b`])
    expect(urlInApp(url, SCOPE)).toBe(`${SCOPE}tasks/7?a=1#b`);
  const outside = [
    ...[
      "https://evil.example/club/",
      "//evil.example/",
      "/\\evil.example",
      "https://example.org.evil.example/club/",
    ],
    ...["https://example.org/other/", "../other/", "/%2e%2e/other", "javascript:alert(1)", "https://["],
  ];
  expect(outside.map((url) => urlInApp(url, SCOPE))).toEqual(outside.map(() => SCOPE));
  const url = `/a?team=${choir.id}#lattice1${"a".repeat(200)}`;
  expect(await startWorker().push(notice({ title: "Hi", url }))).toMatchObject([{ data: linkTo("a", club) }]);
});

it("prefers a window of the team, and navigates it only if its page does not answer", async () => {
  const url = `${SCOPE}events/7?team=${club.id}`;
  const steps: string[] = [];
  const windowAt = (
    name: string,
    address: string,
    { answers = true, frameType = "top-level" } = {},
  ): WindowClient => ({
    url: address,
    frameType,
    focus: async () => steps.push(`focus ${name}`),
    navigate: async () => steps.push(`navigate ${name}`),
    postMessage: (_, [port]) => (answers ? port!.postMessage(undefined) : void vi.runAllTimers()),
  });
  const open = async (...windows: WindowClient[]): Promise<string[]> => {
    const clients = { matchAll: async () => windows, openWindow: async () => steps.push("open") };
    await openLink(clients, { url, scope: SCOPE });
    return steps.splice(0);
  };
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  try {
    const ofClub = windowAt("club", `${SCOPE}?team=${club.id}`);
    expect(await open(windowAt("choir", `${SCOPE}?team=${choir.id}`), ofClub)).toEqual(["focus club"]);
    const silent = windowAt("silent", SCOPE, { answers: false });
    expect(await open(silent)).toEqual(["focus silent", "navigate silent"]);
    // The page may have gone elsewhere by `pushState`.
    expect(await open({ ...silent, url })).toEqual(["focus silent", "navigate silent"]);
    const uncontrolled = { ...silent, navigate: () => Promise.reject(new TypeError()) };
    expect(await open(uncontrolled)).toEqual(["focus silent", "open"]);
    const frame = windowAt("frame", SCOPE, { frameType: "nested" });
    expect(await open(windowAt("other app", "https://example.org/other/"), frame)).toEqual(["open"]);
  } finally {
    vi.useRealTimers();
  }
});
