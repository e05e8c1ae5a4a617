/** Damages the state of a member whose disk has no room for a second one, and follows the advice of its error. */
import { match, ok, strictEqual } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";
import { stateFiles } from "../../src/machine/state-directory.ts";

const VALUE = "a value ".repeat(1 << 17);
const VALUE_COUNT = 24;
const FREE_BYTES = 12 << 20;

await using cluster = new LocalCluster({ snapshotCount: 5, tailCount: 2 });
const directory = cluster.directoryOf("m2");
mkdirSync(directory);
execFileSync("mount", ["-t", "tmpfs", "-o", "size=256m", "tmpfs", directory]);
using _ = { [Symbol.dispose]: () => void execFileSync("umount", ["--lazy", directory]) };
for (const name of ["m1", "m2"]) await cluster.seatOf(name);
await Promise.all(["m1", "m2"].map((name) => cluster.start(name)));
const leader = await cluster.leader();
for (let at = 0; at < VALUE_COUNT; at++) await put(leader, `k${at}`, VALUE);
await cluster.stop("m2");

const path = stateFiles(join(directory, "state"))[0]!;
const bytes = readFileSync(path);
for (let at = 0; (at = bytes.indexOf("a value", at)) >= 0; at += 4096) bytes[at]! ^= 1;
writeFileSync(path, bytes, { flag: "r+" });
const { bavail, bsize } = statfsSync(directory);
writeFileSync(join(directory, "other files"), new Uint8Array(bavail * bsize - FREE_BYTES));

const kept = join(directory, "damaged-state");
for (const start of ["first", "second"]) {
  const error = await cluster.start("m2").then(
    () => undefined,
    (cause: unknown) => LatticeError.from(cause),
  );
  strictEqual(error?.code, "disk-full", `the ${start} start: ${error?.message}`);
  match(error.message, /^[^\n]*, or else move it to another disk$/);
  ok(error.message.includes(`delete the damaged data in ${kept} (`), error.message);
}
rmSync(kept, { recursive: true });
const back = await cluster.start("m2");
ok((await until(async () => (await valueOf(back, "k0", { serializable: true })) ?? "")) === VALUE);
await cluster.stop("m2");
