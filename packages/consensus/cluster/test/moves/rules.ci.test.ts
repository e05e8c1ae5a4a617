/** The single decisions about a move, without a running cluster. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { logIndex, memberId, membershipOf } from "@lattice/raft";
import { expect, onTestFinished, test, vi } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import type { ClusterMemberOptions } from "../../src/index.ts";
import type { MemberRow } from "../../src/machine/member-rows.ts";
import { MemberChanger, type MemberChangerOptions } from "../../src/member/membership/member-changes.ts";
import { loadIdentity } from "../../src/member/start/claim-directory.ts";
import type { Answer } from "../../src/moves/address-probe.ts";
import { AddressSearch, type AddressSearchOptions } from "../../src/moves/address-search.ts";
import { listedUrls } from "../../src/moves/listed-urls.ts";
import { recordMove, type RecordMoveOptions } from "../../src/moves/move-call.ts";
import { dialableUrls } from "../../src/moves/move.ts";
import { isTrusted } from "../../src/moves/trusted-answer.ts";
import { readRecovery } from "../../src/recovery/recovery-file.ts";
import { CopyDetector } from "../../src/repair/still-answers.ts";

const SHORT = "http://[::1]:1";
const LONG = "http://[0:0:0:0:0:0:0:1]:1";
const OTHER = "http://[::1]:2";

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "lattice-moves-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

function rowOf(id: number, url: string): MemberRow {
  return { id: memberId(id), isLearner: false, name: `m${id}`, peerUrls: [url], clientUrls: [] };
}

function answerOf(member: number, rows: readonly MemberRow[]): Answer {
  const membership = membershipOf(rows.map(({ id }) => id));
  return { cluster: 1, member: memberId(member), asOf: logIndex(9), membership, rows, url: OTHER };
}

function advertising(advertise: string, more: Partial<ClusterMemberOptions> = {}): ClusterMemberOptions {
  const endpoint = { host: "127.0.0.1", port: 0 };
  return { name: "m1", dataDirectory: "", client: endpoint, peer: { ...endpoint, advertise }, ...more };
}

test.each(["[::]:1", "[0:0:0:0:0:0:0:0]:1", "[::ffff:0.0.0.0]:1"])("%s names no machine", (address) => {
  expect(dialableUrls(advertising(address))).toEqual([]);
});

test("a member recognizes its own address in another spelling", () => {
  expect(listedUrls(advertising(SHORT, { join: [LONG, OTHER] }))).toEqual([OTHER]);
  const asker = { self: memberId(1), recorded: [rowOf(1, SHORT), rowOf(2, OTHER)], isMoving: false };
  expect(isTrusted(answerOf(2, [rowOf(1, LONG), rowOf(2, OTHER)]), asker)).toBe(true);
});

test("another spelling in the initial members is not a move, so the token must stay", async () => {
  const dataDirectory = newDirectory();
  const load = (m1: string, token: string) =>
    loadIdentity(advertising(SHORT, { dataDirectory, initial: { members: { m1 }, token } }));
  const { clusterId } = await load(SHORT, "first");
  expect(await load(LONG, "first")).toMatchObject({ clusterId });
  await expect(load(LONG, "second")).rejects.toThrow("but --initial describes cluster");
});

test.each([
  [2, OTHER],
  [3, undefined],
])("only a known member is a witness of a removal: member %d", async (member, expected) => {
  const recorded = [rowOf(1, SHORT), rowOf(2, OTHER)];
  const search = new AddressSearch({
    self: memberId(1),
    listed: [],
    members: { recorded, asOf: 1, redirectOf: () => undefined, redirect: () => {} },
    probe: { ask: async () => ({ answers: [answerOf(member, [rowOf(member, OTHER)])], failures: [] }) },
  } as unknown as AddressSearchOptions);
  await search.round(undefined);
  expect(search.removedAt).toBe(expected);
});

test.each([
  ["keeps its redirects if its move was just recorded", "http://[::1]:3", 1],
  ["drops its redirects if the original is back", SHORT, 0],
])("a moved member that answers at its recorded address %s", async (_, url, count) => {
  const recorded = [rowOf(1, url), rowOf(2, "http://[::1]:4")];
  const redirect = vi.fn<(redirects: unknown[]) => void>();
  const search = new AddressSearch({
    self: memberId(1),
    listed: [],
    connected: () => [memberId(2)],
    members: { recorded, urlsOf: () => [url], redirectOf: () => OTHER, redirect },
    probe: {
      ask: async () => ({ answers: [], failures: [] }),
      find: async (id: number) => (id === 1 ? url : undefined),
    },
  } as unknown as AddressSearchOptions);
  await search.round({ from: [SHORT], to: ["http://[::1]:3"] });
  expect(redirect.mock.lastCall![0]).toHaveLength(count);
});

/** A leader whose member 2 is recorded at `SHORT`, is silent there, and answers at any new address. */
function leaderOfMover() {
  const members = { rows: [rowOf(2, SHORT)], redirectOf: () => undefined };
  const changer = new MemberChanger({ leaderCalls: { handle: () => {} } } as unknown as MemberChangerOptions);
  const proposeOwn = vi.fn<() => Promise<void>>(async () => {});
  const options = {
    ...{ members, changer, leadership: { isOwn: true }, connected: () => [] },
    port: { readBarrier: async () => {}, proposeOwn },
    probe: { find: async () => undefined, ask: async () => ({ answers: [answerOf(2, [])], failures: [] }) },
  } as unknown as RecordMoveOptions;
  return { members, changer, proposeOwn, move: (url: string) => recordMove(options, memberId(2), [url]) };
}

test("the leader records another address, but not another spelling", async () => {
  const { move, proposeOwn } = leaderOfMover();
  await move(LONG);
  expect(proposeOwn).not.toHaveBeenCalled();
  await move(OTHER);
  expect(proposeOwn).toHaveBeenCalledOnce();
});

test("a move waits for a removal that has begun, and does not bring the row back", async () => {
  const { move, members, changer, proposeOwn } = leaderOfMover();
  const removal = Promise.withResolvers<void>();
  void changer.inTurn(() => removal.promise);
  const inTurn = vi.spyOn(changer, "inTurn");
  const moved = move(OTHER);
  await until(() => expect(inTurn).toHaveBeenCalled());
  members.rows = [];
  removal.resolve();
  await expect(moved).rejects.toThrow("is not in the cluster");
  expect(proposeOwn).not.toHaveBeenCalled();
});

test.each([
  ["while the leader still has a dead connection", Array.from({ length: 50 }, (_, at) => at * 200), false],
  ["before and after a stall of the leader", [0, 200, 50_000, 50_200], false],
  ["for longer than any dead connection lasts", [0, 5_000, 10_000, 15_000], true],
])("refusals %s", (_, timesMs, isCopy) => {
  const directory = newDirectory();
  const times = timesMs.values();
  const copies = new CopyDetector(directory, { nowMs: () => times.next().value! });
  expect(timesMs.some(() => copies.refused() !== undefined)).toBe(isCopy);
  expect(readRecovery(directory)?.stage).toBe(isCopy ? "copy" : undefined);
});

test("refusals.json keeps its format", () => {
  const directory = newDirectory();
  const path = join(directory, "refusals.json");
  writeFileSync(path, '{"count":2,"atMs":1000}\n');
  const date = vi.spyOn(Date, "now").mockReturnValue(6_000);
  onTestFinished(() => date.mockRestore());
  new CopyDetector(directory, { nowMs: () => 0 }).refused();
  expect(readFileSync(path, "utf8")).toBe('{"count":3,"atMs":6000}\n');
});

test.each([
  ["count across restarts", 5_000, false, true],
  ["do not count faster in a fast restart loop", 200, false, false],
  ["are forgotten once the member hears a leader", 5_000, true, false],
])("refusals %s", (_, gapMs, hearsLeader, isCopy) => {
  const directory = newDirectory();
  const date = vi.spyOn(Date, "now");
  onTestFinished(() => date.mockRestore());
  for (let run = 0; run < 4; run++) {
    date.mockReturnValue(run * gapMs);
    const copies = new CopyDetector(directory, { nowMs: () => 0 });
    copies.refused();
    if (hearsLeader) copies.reset();
  }
  expect(readRecovery(directory)?.stage).toBe(isCopy ? "copy" : undefined);
});
