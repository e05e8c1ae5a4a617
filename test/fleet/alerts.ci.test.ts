/** Prometheus's own tool evaluates the alert rules of `deploy/keeper`, on the metrics of real keepers. */
import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { versionOf } from "../../packages/proof/testkit/src/clusters/index.ts";
import { InProcessCommand } from "../harness/daemons/in-process-command.ts";
import { BUCKET_KEYS, HAS_POSTGRES, Postgres, serveMemoryBucket } from "../harness/engines/index.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";

const RULES = join(import.meta.dirname, "../../deploy/keeper/alerts.yaml");
const MINUTES = 240;

/** A series has its value at the start, and grows by `step` each minute. */
const course = (start: number, step = 0) => `${start}+${step}x${MINUTES}`;

/** Each case has the series that differ from those of a sound keeper, and the alerts that fire in the end. */
type Case = [changes: Record<string, string>, alerts: string[]];

const COMMON: Case[] = [
  [{}, []],
  [{ up: course(0) }, ["KeeperProcessDown"]],
  [{ lattice_keeper_free_bytes: course(1 << 20) }, ["KeeperDiskFull"]],
  [{ lattice_keeper_damaged_teams: course(1) }, ["KeeperTeamDamaged"]],
  [{ lattice_keeper_failed_openings_total: course(0, 1) }, ["KeeperTeamsFailToOpen"]],
  [{ lattice_keeper_overloaded: course(1) }, ["KeeperOverloaded"]],
];

async function metricsOf(...flags: string[]): Promise<string> {
  const local = ["--no-browsers", "--listen", "127.0.0.1:0", "--metrics", "0", "--json"];
  const command = new InProcessCommand(["keeper", "--data", temporaryDirectory(), ...local, ...flags], {
    env: BUCKET_KEYS,
  });
  const { metrics } = JSON.parse(await command.firstOutput);
  const text = await (await fetch(metrics)).text();
  command.terminate();
  await command.answer;
  return text;
}

function expectAlerts(metrics: string, cases: Case[]): void {
  const samples = metrics.matchAll(/^(lattice_keeper_\S+) (\S+)$/gm);
  const sound = {
    up: course(1),
    ...Object.fromEntries(samples.map(([, name, n]) => [name, course(Number(n))])),
  };
  const tests = cases.map(([changes, alerts]) => {
    expect(Object.keys(sound)).toEqual(expect.arrayContaining(Object.keys(changes)));
    return {
      interval: "1m",
      input_series: Object.entries({ ...sound, ...changes }).map(([name, values]) => ({
        series: name.replace(/\{|$/, '{job="keeper",').replace(/,$/, "}"),
        values,
      })),
      promql_expr_test: [
        {
          expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
          eval_time: `${MINUTES}m`,
          exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
        },
      ],
    };
  });
  const file = join(temporaryDirectory(), "tests.yaml");
  writeFileSync(file, JSON.stringify({ rule_files: [RULES], tests }));
  const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
}

describe.runIf(HAS_POSTGRES && versionOf("promtool", "--version") !== undefined)("the alert rules", () => {
  it("fire for each trouble of a keeper with a directory, and only then", async () => {
    const backup = "lattice_keeper_backup_timestamp_seconds";
    const withBackups = ([changes, alerts]: Case): Case => [{ [backup]: course(0, 60), ...changes }, alerts];
    const pushes = (outcome: string): string => `lattice_keeper_pushes_total{outcome="${outcome}"}`;
    const cases: Case[] = [
      ...COMMON,
      [{ [backup]: course(0) }, ["KeeperBackupOld"]],
      [{ [backup]: `0+60x${MINUTES - 30} 0x30` }, []],
      [{ lattice_keeper_backup_stalled: course(1) }, ["KeeperBackupStalled"]],
      [{ lattice_keeper_push_retries_total: course(0, 1) }, ["KeeperPushesFail"]],
      [{ [pushes("refused")]: course(0, 1) }, ["KeeperPushesFail"]],
      [{ [pushes("refused")]: course(0, 1), [pushes("sent")]: course(0, 1) }, []],
    ];
    expectAlerts(await metricsOf("--push-contact", "mailto:ops@example.com"), cases.map(withBackups));
  });

  it("fire for each trouble of a fleet, and only then", async () => {
    const postgres = await Postgres.start();
    onTestFinished(() => postgres.close());
    using bucket = await serveMemoryBucket();
    const metrics = await metricsOf("--database", await postgres.createDatabase(), "--bucket", bucket.url);
    execFileSync("promtool", ["check", "metrics"], { input: metrics });

    const requests = { 'lattice_keeper_engine_requests_total{engine="bucket"}': course(0, 1_000) };
    const errors = 'lattice_keeper_engine_errors_total{engine="bucket"}';
    expectAlerts(metrics, [
      ...COMMON,
      [{ lattice_keeper_outage: course(1) }, ["KeeperOutage"]],
      [{ ...requests, [errors]: course(0, 20) }, ["KeeperBucketKeepsFailing", "KeeperEngineErrors"]],
      [{ ...requests, [errors]: "0 1x59 2x59 3x59 4x59" }, ["KeeperBucketKeepsFailing"]],
      [{ ...requests, [errors]: "0x99 1x69 2x70" }, []],
      [
        {
          'lattice_keeper_engine_requests_total{engine="database"}': course(0, 1_000),
          'lattice_keeper_engine_errors_total{engine="database"}': course(0, 1),
        },
        [],
      ],
      [{ lattice_keeper_due_snapshots: course(1) }, ["KeeperSnapshotBacklog"]],
      [{ lattice_keeper_due_snapshots: "1 1 0 ".repeat(MINUTES / 3).trim() }, []],
      [{ lattice_keeper_restored_timestamp_seconds: course((MINUTES - 5) * 60) }, ["KeeperDatabaseWentBack"]],
      [{ lattice_keeper_restored_timestamp_seconds: course(60) }, []],
    ]);
  });
});
