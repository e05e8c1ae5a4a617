import { toHex, utf8, type Clock } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { expect, it } from "vitest";
import { PushLedger } from "../../src/push/push-ledger.ts";
import { PushRows } from "../../src/push/push-rows.ts";
import { Subscriptions } from "../../src/push/subscriptions.ts";

const DAY_MS = 86_400_000;
const NOW_MS = 20_000 * DAY_MS + 5;
const NOTICE = { noticeId: "11", store: "22", write: "33", author: "44", expiresMs: NOW_MS + DAY_MS };
const SUBSCRIPTION = {
  endpoint: "https://push.example.com/abc",
  p256dh: Uint8Array.of(1),
  auth: Uint8Array.of(2),
  vapidPublicKey: Uint8Array.of(3),
  vapidPrivateKey: Uint8Array.of(4),
  fallback: "News",
  appUrl: "https://app.example.com/?team=1",
};

/** Later releases must read these rows, so they never change. */
const VECTOR = {
  "push/day/020000/dropped/bb": "3",
  "push/day/020000/notice/11": "1",
  "push/day/020000/pair/aa/55": "1",
  "push/day/020000/person/55": "1",
  "push/day/020000/team": "1",
  "push/device/aa":
    '{"endpoint":"https://push.example.com/abc","p256dh":"01","auth":"02","vapidPublicKey":"03","vapidPrivateKey":"04","fallback":"News","appUrl":"https://app.example.com/?team=1","sinceMs":1728000000005}',
  "push/device/bb": '{"goneHash":"deb424bec3684af21e0e1a801ef5d1a9b91330feeb587d0dc18fdcd7a8a76df5"}',
  "push/owed/aa/11": '{"store":"22","write":"33","author":"44","expiresMs":1728086400005}',
  "push/read/22": "1728000000005",
};

function open(given: Record<string, string> = {}) {
  const storage = new MemoryStorage({ tables: ["settings"] });
  storage.transaction((table) => {
    for (const [key, value] of Object.entries(given)) table("settings").put(utf8(key), utf8(value));
  });
  const time = { nowMs: NOW_MS };
  const rows = new PushRows(storage);
  const all = () =>
    Object.fromEntries(
      Array.from(storage.table("settings").range(), (row) => row.map((each) => Buffer.from(each).toString())),
    );
  const ledger = new PushLedger(rows, { now: () => time.nowMs } as Clock);
  return { time, all, ledger, subscriptions: new Subscriptions(rows) };
}

it("writes the rows of the test vector", () => {
  const { all, ledger, subscriptions } = open({ "push/day/020000/dropped/bb": "3" });
  for (const device of ["aa", "bb"]) subscriptions.put(device, SUBSCRIPTION, NOW_MS);
  subscriptions.noteGone("bb", SUBSCRIPTION.endpoint);
  ledger.queue(NOTICE, { person: "55", devices: ["aa"] });
  ledger.noteRead("22", NOW_MS);
  expect(all()).toEqual(VECTOR);
});

it("reads the test vector, and writes nothing for a subscription that it has", () => {
  const { ledger, subscriptions } = open(VECTOR);
  expect([subscriptions.get("aa"), subscriptions.get("bb")]).toEqual([SUBSCRIPTION, undefined]);
  expect(subscriptions.needsRenewal("bb", SUBSCRIPTION.endpoint)).toBe(true);
  expect(subscriptions.put("aa", SUBSCRIPTION, NOW_MS + 9)).toBe(false);
  expect(ledger.owed()).toEqual([{ ...NOTICE, device: "aa" }]);
  expect([ledger.hasNotice("11"), ledger.droppedCount("bb"), ledger.readMs("22")]).toEqual([true, 3, NOW_MS]);
});

it("keeps a day's rows until its notices have expired, and leaves other settings alone", () => {
  const { time, all, ledger } = open({ ...VECTOR, name: "keeper", "receipt/1": "x" });
  ledger.settle(ledger.owed()[0]!);
  time.nowMs += DAY_MS;
  ledger.prune();
  expect([ledger.hasNotice("11"), ledger.droppedCount("bb")]).toEqual([true, 3]);
  time.nowMs += DAY_MS;
  ledger.prune();
  expect(Object.keys(all())).toEqual(["name", "push/device/aa", "push/device/bb", "receipt/1"]);
});

it("drops what exceeds 20,000 pushes of a team in a day, without a row for each", () => {
  const { all, ledger } = open({ "push/day/020000/team": "19999" });
  const to = { person: "55", devices: ["aa", "bb"] };
  expect(ledger.queue(NOTICE, to)).toEqual([{ ...NOTICE, device: "aa" }]);
  for (let at = 0; at < 100; at++)
    expect(ledger.queue({ ...NOTICE, noticeId: toHex(utf8(`${at}`)) }, to)).toEqual([]);
  expect([ledger.droppedCount("aa"), ledger.droppedCount("bb")]).toEqual([100, 101]);
  expect(Object.keys(all())).toHaveLength(7);
});

it("lets one person use only 5,000 of the team's pushes", () => {
  const { ledger } = open({ "push/day/020000/team": "4997", "push/day/020000/person/55": "4997" });
  const queue = (noticeId: string, person: string) =>
    ledger.queue({ ...NOTICE, noticeId }, { person, devices: ["aa", "bb"] }).length;
  expect([queue("01", "55"), queue("02", "55"), queue("03", "55"), queue("04", "66")]).toEqual([2, 1, 0, 2]);
});

it("marks a subscription while its service refuses pushes", () => {
  const { all, subscriptions } = open(VECTOR);
  subscriptions.noteAnswer("aa", SUBSCRIPTION.endpoint, { isRefused: true });
  expect(all()["push/device/aa"]).toBe(VECTOR["push/device/aa"].replace("}", ',"isRefused":true}'));
  subscriptions.noteAnswer("aa", SUBSCRIPTION.endpoint, { isRefused: false });
  expect(all()).toEqual(VECTOR);
});
