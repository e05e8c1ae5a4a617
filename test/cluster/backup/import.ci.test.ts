/** Moves `etcd` and `etcd-3.4` on PATH into a cluster while clients write. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, it, onTestFinished } from "vitest";
import { LoneProcess } from "../../harness/clusters/lone-process.ts";
import { CURRENT, runCluster } from "../../harness/clusters/programs.ts";
import { until } from "../../harness/until.ts";
import { LATTICE } from "../../../apps/cli/demo/node-process.ts";
import { WritingLoad } from "../../../packages/consensus/cluster/test/import/writing-load.ts";
import {
  fillKeys,
  fillUsers,
  pictureOf,
  READER,
  ROOT,
} from "../../../packages/consensus/cluster/test/restore/sample-data.ts";
import { etcd, versionOf, type ServerProgram } from "../../../packages/proof/testkit/src/clusters/index.ts";

const [CA, CERT, KEY] = ["cluster.crt", "member.crt", "member.key"].map((name) =>
  join(import.meta.dirname, "../../../packages/consensus/raft-net/test/certificates", name),
) as [string, string, string];

const etcdWithTls = (program: string): ServerProgram => ({
  name: program,
  command: (options) => {
    const url = `://127.0.0.1:${options.seat.clientPort}`;
    const [, ...args] = etcd.command(options);
    const tls = ["--cert-file", CERT, "--key-file", KEY, "--trusted-ca-file", CA];
    return [program, ...args.map((arg) => (arg === `http${url}` ? `https${url}` : arg)), ...tls];
  },
});

/** Kills the command as soon as it has printed the text. */
async function killAt(text: string, args: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [LATTICE, "cluster", ...args, "--timeout", "2m"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  for await (const line of createInterface(child.stdout))
    if (line.includes(text)) return void child.kill("SIGKILL");
  throw new Error(`the import ended without "${text}"`);
}

// etcd 3.4 cannot tell whether users have changed, so its import takes another path.
for (const program of ["etcd", "etcd-3.4"])
  it.skipIf(versionOf(program, "--version") === undefined)(
    `an import from ${program} with TLS and users survives kill -9, and loses no write`,
    async () => {
      const source = await LoneProcess.start(etcdWithTls(program), ["--bcrypt-cost", "4"]);
      const target = await LoneProcess.start(CURRENT);
      const tls = { ca: readFileSync(CA), cert: readFileSync(CERT), key: readFileSync(KEY) };
      const filling = await source.client({ tls });
      await fillKeys(filling);
      await fillUsers(filling);
      const root = await source.client({ tls, user: ROOT, sessions: false });
      await target.client();
      const load = new WritingLoad(root);
      const command = [
        ...[
          "import",
          "--from",
          source.address,
          "--from-user",
          `root:${ROOT.password}`,
          "--endpoints",
          target.address,
        ],
        ...["--from-cacert", CA, "--from-cert", CERT, "--from-key", KEY],
      ];

      await killAt("caught up", command);
      await root.kv.compact({ revision: 40n });
      await root.auth.userChangePassword({ name: READER.name, password: "changed" });
      await target.end("SIGKILL");
      target.start();
      await killAt("caught up", command);
      const written = load.acknowledged.size;
      await until(() => load.acknowledged.size > written + 20);
      await killAt("etcd refuses writes", [...command, "--switch"]);
      expect(await runCluster(...command, "--switch")).toMatch(/switched at revision \d+/);

      expect(new Set(await load.ended)).toEqual(new Set(["etcdserver: corrupt cluster"]));
      const moved = await target.client({ user: ROOT });
      expect(await load.lostIn(moved)).toEqual([]);
      expect(await pictureOf(moved)).toEqual(await pictureOf(root));
      await target.client({ user: { ...READER, password: "changed" } });
    },
  );
