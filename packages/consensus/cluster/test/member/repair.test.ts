import { existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcdserverpb } from "@lattice/etcd-proto";
import { openLmdbStorage } from "@lattice/storage";
import { expect, onTestFinished, test } from "vitest";
import { USER_TABLE } from "../../src/auth/auth-rows.ts";
import { STATE_TABLES } from "../../src/machine/etcd-machine.ts";
import { stateFiles } from "../../src/machine/state-directory.ts";
import { openMachine } from "../../src/member/start/open-machine.ts";
import type { ClusterMemberOptions } from "../../src/member/options.ts";
import {
  askCluster,
  askMaintenance,
  collect,
  Members,
  put,
  putAtLast,
  refusal,
  until,
  valueOf,
  type RunningSeat,
} from "./members.ts";

const SHORT_LOG = { snapshotCount: 5, tailCount: 2 };
const SECRET = "a value that nobody may see changed";

/** Writes until the logs no longer begin at the start, so that they cannot rebuild a state. */
async function filled(count: number): Promise<Members> {
  const members = await Members.start(count, SHORT_LOG);
  const leader = await members.leader();
  await putAtLast(leader, "secret", SECRET);
  for (let at = 0; at < 20; at++) await putAtLast(leader, "k", String(at));
  for (const seat of members.all) await expectWell(seat);
  return members;
}

async function expectWell(seat: RunningSeat): Promise<void> {
  expect(await until(() => valueOf(seat, "secret").catch(() => undefined))).toBe(SECRET);
}

function stateFile(members: Members, name: string): string {
  return stateFiles(join(members.directoryOf(name), "state"))[0]!;
}

/** Changes the file in place, also in pages that are no longer used. */
function flipSecret(path: string): void {
  const bytes = readFileSync(path);
  expect(bytes.includes(SECRET)).toBe(true);
  for (let at; (at = bytes.indexOf(SECRET)) >= 0;) bytes[at + 2]! ^= 1;
  writeFileSync(path, bytes, { flag: "r+" });
}

/** Adds a row with right checksums, as damage under an older release would. */
async function falsify(members: Members, name: string): Promise<void> {
  const path = stateFile(members, name);
  await using storage = openLmdbStorage({ path, tables: STATE_TABLES, durability: "checkpoint" });
  storage.transaction((table) => table(USER_TABLE).put(Buffer.from(name), new Uint8Array()));
  await storage.checkpoint();
}

async function page(port: number, path: string): Promise<string | undefined> {
  const answer = await fetch(`http://127.0.0.1:${port}${path}`).catch(() => undefined);
  return answer && `${answer.status} ${await answer.text()}`;
}

function untilMetric({ member }: RunningSeat, line: RegExp): Promise<unknown> {
  return until(async () => line.test((await page(member.ports.client, "/metrics")) ?? ""));
}

test("a member whose state is changed, cut off or missing returns with its id and the right data", async () => {
  await using members = await filled(3);
  const { name, member } = await members.leader();
  for (const harm of [flipSecret, (path: string) => truncateSync(path, 9000), rmSync]) {
    await members.stop(name);
    harm(stateFile(members, name));
    const back = await members.start(name);
    expect(await valueOf(back, "secret", { serializable: true })).toBe(SECRET);
    expect(back.member.id).toBe(member.id);
    await untilMetric(back, /^lattice_state_repairs_total 1$/m);
    for (let at = 0; at < 10; at++) await putAtLast(back, "k", "more");
  }
  expect(existsSync(join(members.directoryOf(name), "damaged-state"))).toBe(true);
});

test("a received state is taken over without a pause for a check, and its damage is still never read", async () => {
  await using members = await filled(1);
  await members.stop("m1");
  const dataDirectory = members.directoryOf("m1");
  const machine = openMachine({ dataDirectory } as ClusterMemberOptions);
  onTestFinished(() => machine.close());
  {
    await using view = machine.view();
    await machine.stage(view.id, view.pieces());
  }
  flipSecret(join(dataDirectory, "state", "2.staged", "state.db"));
  await machine.adopt();
  expect(() => [...machine.keys.changes()]).toThrow("does not match its checksum");
});

test("two damaged members of three recover from the third", async () => {
  await using members = await filled(3);
  const names = ["m1", "m2"];
  await Promise.all(names.map((name) => members.stop(name)));
  for (const name of names) flipSecret(stateFile(members, name));
  for (const back of await Promise.all(names.map((name) => members.start(name)))) await expectWell(back);
});

test("a member that meets damage while it runs sends clients away until it is repaired", async () => {
  await using members = await filled(3);
  const seat = members.get("m1");
  const port = seat.member.ports.client;
  await members.stop("m2");
  await members.stop("m3");
  await askMaintenance(seat, "Defragment");
  flipSecret(stateFile(members, "m1"));
  const snapshot = () => collect(seat, "/etcdserverpb.Maintenance/Snapshot", new Uint8Array());
  expect(await refusal(snapshot())).toMatch(/^14 /);
  await until(async () => (await page(port, "/readyz"))?.includes("data_corruption failed"));
  expect(await page(port, "/health")).toMatch(/^503 /);
  expect(await page(port, "/livez")).toMatch(/^200 /);
  await until(async () =>
    /^14 .*repairing/.test(await refusal(valueOf(seat, "secret", { serializable: true }))),
  );
  await members.start("m2");
  await expectWell(seat);
  await untilMetric(seat, /^lattice_state_damages_total 1$/m);
});

test("a member finds damage that nobody reads", async () => {
  await using members = await filled(2);
  await members.stop("m1");
  const seat = await members.start("m1", { stateChecks: { everyMs: 100 } });
  flipSecret(stateFile(members, "m1"));
  await untilMetric(seat, /^lattice_state_repairs_total 1$/m);
  await expectWell(seat);
});

test("the founder of a cluster is repaired by a member that joined later", async () => {
  await using members = await filled(1);
  const founder = members.get("m1");
  const { initial } = members.options("m1");
  await askCluster(founder, "MemberAdd", { peerURLs: [`http://${await members.addressOf("m2")}`] });
  await expectWell(await members.start("m2", { join: [await members.addressOf("m1")] }));
  await members.stop("m1");
  rmSync(join(members.directoryOf("m1"), "state"), { recursive: true });
  await expectWell(await members.start("m1", { initial }));
});

test("a single member keeps its damaged state and says what to do", async () => {
  await using members = await filled(1);
  await members.stop("m1");
  const path = stateFile(members, "m1");
  flipSecret(path);
  const damaged = readFileSync(path);
  await expect(members.start("m1")).rejects.toMatchObject({
    code: "corrupt",
    message: expect.stringMatching(/there is no other member.*snapshot restore.*nothing was changed$/),
  });
  expect(readFileSync(path).equals(damaged)).toBe(true);
});

test("a single member whose log is complete rebuilds its state", async () => {
  await using members = await Members.start(1);
  await put(members.get("m1"), "secret", SECRET);
  await members.stop("m1");
  flipSecret(stateFile(members, "m1"));
  const back = await members.start("m1");
  await expectWell(back);
  await untilMetric(back, /^lattice_state_repairs_total 1$/m);
});

test("a state that is wrong despite its checksums is outvoted and repaired", async () => {
  await using members = await filled(3);
  await members.stop("m1");
  await falsify(members, "m1");
  await members.leader();
  const back = await members.start("m1", { stateChecks: { isBeforeServing: true } });
  await untilMetric(back, /^lattice_state_repairs_total 1$/m);
  await untilMetric(back, /^lattice_state_comparisons_total\{verdict="agreed"\} [1-9]/m);
  // On a busy machine, an election can take long enough to be reported.
  expect(members.log.filter((line) => / error (?!no leader)/.test(line))).toEqual([
    expect.stringMatching(/^m1 error the state differs from that of the majority/),
  ]);
});

test("without a majority for any hash, the alarm is raised and nobody is repaired", async () => {
  await using members = await filled(2);
  await members.stop("m1");
  await falsify(members, "m1");
  const back = await members.start("m1");
  await until(async () => {
    const asked = askMaintenance<etcdserverpb.AlarmResponse>(back, "Alarm").catch(() => undefined);
    return (await asked)?.alarms.some(({ alarm }) => alarm === etcdserverpb.AlarmType.CORRUPT);
  });
  expect(members.log.some((line) => /none has a majority.*delete "state"/.test(line))).toBe(true);
  await untilMetric(back, /^lattice_state_damages_total 0$/m);
});
