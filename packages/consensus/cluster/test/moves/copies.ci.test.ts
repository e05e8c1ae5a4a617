/** Copies of a member's directory that are started while the original runs. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { NOBODY } from "@lattice/raft";
import { MemoryTimelineFile } from "@lattice/raft-node/testing";
import { expect, test } from "vitest";
import { damageLog } from "../../../../../test/harness/clusters/damage-log.ts";
import { freeSeat } from "../../../../../test/harness/clusters/free-seat.ts";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { startClusterMember, type ClusterMemberOptions } from "../../src/index.ts";
import { readMemberFile, writeMemberFile } from "../../src/member/start/member-file.ts";
import { othersWithTrustedUrls } from "../../src/moves/listed-urls.ts";
import { ALL, expectKey, expectRecorded, startWithKey, stop } from "./moving.ts";

/** Copies the directory of m3, which then runs on. Returns the options for the copy, with ports of its own. */
async function copyM3(cluster: LocalCluster): Promise<ClusterMemberOptions> {
  const dataDirectory = cluster.directoryOf("copy");
  await untilIncarnation(cluster, "m3", 1);
  await cluster.stop("m3");
  cpSync(cluster.directoryOf("m3"), dataDirectory, { recursive: true });
  await cluster.start("m3");
  await put(await cluster.leader(), "k", "after the copy");
  await untilIncarnation(cluster, "m1", 2);
  const { clientPort, peerPort } = await freeSeat("copy");
  return cluster.options("m3", {
    dataDirectory,
    client: { host: "127.0.0.1", port: clientPort },
    peer: { host: "127.0.0.1", port: peerPort },
    log: (level, text) => cluster.log.push(`copy ${level} ${text}`),
  });
}

/** Resolves when a member has saved that many incarnations of m3. */
async function untilIncarnation(cluster: LocalCluster, name: string, count: number): Promise<void> {
  const path = join(cluster.directoryOf(name), "log", "timelines");
  const { id } = cluster.get("m3").member;
  const read = () => Object.assign(new MemoryTimelineFile(), { bytes: readFileSync(path) });
  await cluster.clock.hurry(until(() => read().incarnationCount(id) === count));
}

/** Keeps a copy from finding its original at the start, as if the recorded address led to its own machine. */
function hideOriginal({ dataDirectory, peer }: ClusterMemberOptions): void {
  const file = readMemberFile(dataDirectory)!;
  const peerUrls = [`http://${peer.host}:${peer.port}`];
  const rows = file.known.rows.map((row) => (row.id === file.memberId ? { ...row, peerUrls } : row));
  writeMemberFile(dataDirectory, { ...file, known: { ...file.known, rows } });
}

test("a copy with the same addresses in a restart loop does not start while its original is stopped", async () => {
  await using cluster = await LocalCluster.start(3);
  const { dataDirectory } = await copyM3(cluster);
  const options = cluster.options("m3", { dataDirectory });
  await expect(startClusterMember(options)).rejects.toThrow("still answers at");
  await cluster.stop("m3");
  await expect(startClusterMember(options)).rejects.toThrow("is a copy, because");
  await cluster.start("m3");
  await expectRecorded(cluster);
});

test("a copy of m3 does not replace the running original while another member leads", async () => {
  await using cluster = await LocalCluster.start(3);
  const options = await copyM3(cluster);
  hideOriginal(options);
  await cluster.lead("m1");
  const original = cluster.get("m3").member;
  const peer = { ...options.peer, advertise: await cluster.addressOf("m3") };
  await using copy = await startClusterMember({ ...options, peer });
  const outcome = await until(
    () => cluster.log.find((line) => /^copy .*(still answers|continues as)/.test(line)) ?? false,
  );
  expect(outcome).toMatch(/^copy warn member \w+ still answers the others, .* a copy of its directory/);
  expect((await cluster.clock.hurry(copy.ended)).message).toContain("is a copy, because");
  await expect(startClusterMember({ ...options, peer })).rejects.toThrow("is a copy, because");
  await put(await cluster.leader(), "k", "later");
  expect(cluster.get("m3").member.id).toBe(original.id);
  expect(await valueOf(cluster.get("m3"), "k")).toBe("later");
});

/** Stops the cluster, and returns another one with copies of all directories and ports of its own. */
async function copyAll(cluster: LocalCluster): Promise<LocalCluster> {
  await stop(cluster, ALL);
  const copies = new LocalCluster();
  cpSync(cluster.directory, copies.directory, { recursive: true });
  for (const name of ALL) await copies.seatOf(name);
  return copies;
}

test("copies with addresses of their own do not start while the originals answer", async () => {
  await using cluster = await startWithKey();
  await using copies = await copyAll(cluster);
  for (const name of ALL) await cluster.start(name);
  for (const name of ALL) {
    await expect(copies.start(name)).rejects.toMatchObject({
      code: "failed-precondition",
      message: expect.stringContaining(
        `"${name}" still answers at http://${await cluster.addressOf(name)}, so`,
      ),
    });
  }
  await expectKey(cluster);
  await expectRecorded(cluster);
});

test("a copy that starts before its original does not take its place", async () => {
  await using cluster = await startWithKey();
  await using copies = await copyAll(cluster);
  const copy = await copies.start("m3", { initial: cluster.options("m3").initial });
  await cluster.start("m3");
  for (const name of ["m1", "m2"]) await cluster.start(name);
  const isRefusal = (line: string): boolean => line.includes("still answers the others");
  await cluster.clock.hurry(until(() => copies.log.some(isRefusal)));
  expect(copy.member.status().leader).toBe(NOBODY);
  expect((await cluster.clock.hurry(copy.member.ended)).message).toContain("is a copy, because");
  await cluster.stop("m3");
  await expect(copies.start("m3")).rejects.toThrow("is a copy, because");
  await cluster.start("m3");
  await expectKey(cluster);
  await expectRecorded(cluster);
  expect(cluster.get("m3").member.id).toBe(copy.member.id);
});

/** Lets the copies record their addresses, stops them, and starts the originals. */
async function separate(cluster: LocalCluster, copies: LocalCluster): Promise<void> {
  for (const name of ALL) await copies.start(name);
  await expectRecorded(copies);
  await stop(copies, ALL);
  for (const name of ALL) await cluster.start(name);
  const leader = await cluster.leader();
  // The originals get the longer log.
  for (let at = 0; at < 20; at++) await put(leader, "other", String(at));
}

test("a damaged member of a cluster of copies is replaced there, and not among the originals", async () => {
  await using cluster = await startWithKey();
  await using copies = await copyAll(cluster);
  await separate(cluster, copies);
  const { id } = cluster.get("m3").member;
  await cluster.stop("m3");
  const { initial } = cluster.options("m3");
  const file = readMemberFile(copies.directoryOf("m3"))!;
  const others = file.known.rows.filter((row) => row.id !== id);
  expect(await othersWithTrustedUrls(file.known.rows, file, copies.options("m3", { initial }))).toEqual(
    others,
  );
  damageLog(copies.directoryOf("m3"));
  for (const name of ["m1", "m2"]) await copies.start(name);
  await copies.leader();
  const replacement = await copies.start("m3", { initial });
  expect(replacement.member.id).not.toBe(id);
  expect(cluster.get("m1").member.status().membership.voters).toContain(id);
  await expectKey(copies);
});
