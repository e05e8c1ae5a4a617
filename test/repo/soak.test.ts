import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { Job, JobResult } from "../../scripts/soak/job.ts";
import { Journal } from "../../scripts/soak/journal.ts";
import { scheduleJobs } from "../../scripts/soak/schedule.ts";
import { workOf } from "../../scripts/soak/work.ts";
import { WORLDS } from "../../scripts/tiers/searches.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

const all = workOf([]);
const newFile = () => join(temporaryDirectory(), "soak.jsonl");

/** One run with time for twelve jobs. */
function soak(file: string, resultOf: (job: Job) => Partial<JobResult> = () => ({})): Job[] {
  const journal = new Journal(file);
  const jobs = [] as Job[];
  const progress = () => jobs.length / 12;
  for (const job of scheduleJobs({ work: all, journal, progress, nextSeed: () => jobs.length })) {
    journal.add({ ...job, commit: "", seconds: 300, result: "passed", failed: [], ...resultOf(job) });
    jobs.push(job);
  }
  return jobs;
}

it("runs go on from each other: each test has its turn before a second one, and each world its share", () => {
  const file = newFile();
  const jobs = Array.from({ length: 50 }, () => soak(file)).flat();
  const tests = jobs.flatMap(({ cases }) => cases);
  expect(new Set(tests.slice(0, all.tests.length))).toEqual(new Set(all.tests));
  expect(Math.max(...jobs.map(({ cases }) => cases.length))).toBe(10);
  for (const [world, { soakPercent }] of Object.entries(WORLDS))
    expect(jobs.filter(({ name }) => name === world)).toHaveLength(3 * soakPercent);
});

it("a run begins with each file and seed that has failed, until it has passed", () => {
  const file = newFile();
  const failing = ({ seed, name, cases }: Job) => (seed === 2 ? [cases[0]!] : name === "life" ? ["0x7"] : []);
  const failures = soak(file, (job) => ({ failed: failing(job) })).flatMap((job) =>
    failing(job).map((each) => ({ ...job, cases: [each] })),
  );
  appendFileSync(file, '{"kind":"wor');
  expect(soak(file, () => ({ result: "stopped" })).slice(0, 2)).toEqual(failures);
  expect(soak(file).slice(0, 2)).toEqual(failures);
  expect(new Journal(file).failures()).toEqual([]);
});

it("a stopped test keeps its place once, so it is neither lost nor in the way", () => {
  const file = newFile();
  const [first, second, third] = [1, 2, 3].map(() => soak(file, () => ({ result: "stopped" }))[0]!.cases);
  expect(second).toEqual(first);
  expect(third).not.toContain(first![0]);
});

it("a pair of events is missing only if all searches have missed it", () => {
  const file = newFile();
  for (const gaps of [["a + b", "a + c"], undefined, ["a + c", "b + c"]]) soak(file, () => ({ gaps }));
  expect(new Journal(file).gapsOf("life")).toEqual(["a + c"]);
});

it("a part names a world, a folder or a file", () => {
  expect(workOf(["kernel", "kubernetes"])).toMatchObject({
    worlds: ["kernel"],
    tests: ["test/cluster/kubernetes/kubernetes.soak.test.ts"],
  });
  expect(workOf(["./test/repo/build.test.ts"]).tests).toEqual(["test/repo/build.test.ts"]);
  expect(all.tests).not.toContain("test/repo/build.test.ts");
  expect(() => workOf(["kuber"])).toThrow('no part named "kuber"');
});
