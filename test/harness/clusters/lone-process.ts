/** Clusters of etcd and Lattice with one member each, and their commands, in a directory of one test. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { onTestFinished } from "vitest";
import { LATTICE } from "../../../apps/cli/demo/node-process.ts";
import {
  openClusterClient,
  type ClusterClient,
  type ClusterClientOptions,
} from "../../../packages/consensus/cluster/src/client/index.ts";
import {
  freePorts,
  lattice,
  MemberProcess,
  versionOf,
  type Seat,
  type ServerProgram,
} from "../../../packages/testkit/src/clusters/index.ts";

export const isEtcdMissing: boolean =
  versionOf("etcd", "--version") === undefined || versionOf("etcdctl", "version") === undefined;

/** From 3.6 on, only etcdutl works with files. */
export const ETCDUTL: string = versionOf("etcdutl", "version") === undefined ? "etcdctl" : "etcdutl";

export const CURRENT: ServerProgram = lattice(LATTICE);

const FAST = ["--election-timeout", "500", "--heartbeat-interval", "50"];

export class BackupWorld {
  readonly #directory = mkdtempSync(join(tmpdir(), "lattice-backup-"));
  readonly #members: MemberProcess[] = [];

  constructor() {
    onTestFinished(async () => {
      await Promise.all(this.#members.map((member) => member.end("SIGKILL")));
      rmSync(this.#directory, { recursive: true, force: true });
    });
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  async seat(name: string): Promise<Seat> {
    const [clientPort, peerPort] = (await freePorts(2)) as [number, number];
    return { name, clientPort, peerPort, peerPortSeen: peerPort };
  }

  start(program: ServerProgram, seat: Seat, flags: readonly string[] = []): MemberProcess {
    const directory = this.path(seat.name);
    const member = new MemberProcess({ program, seat, seats: [seat], directory, flags: [...FAST, ...flags] });
    this.#members.push(member);
    member.start();
    return member;
  }

  /** Resolves when the member has a leader. */
  async client(member: MemberProcess, options: Partial<ClusterClientOptions> = {}): Promise<ClusterClient> {
    const client = await openClusterClient({ endpoints: [member.address], timeoutMs: 60_000, ...options });
    onTestFinished(() => client.close());
    await client.kv.range({ key: Buffer.from("k/0") });
    return client;
  }

  /** The flags of a restore, which etcd and Lattice both accept. */
  restoreFlags({ name, peerPort }: Seat): string[] {
    const url = `http://127.0.0.1:${peerPort}`;
    const cluster = ["--initial-cluster", `${name}=${url}`, "--initial-advertise-peer-urls", url];
    return ["--name", name, "--data-dir", this.path(`${name}/data`), ...cluster];
  }
}

export async function run(program: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args)).stdout;
}

export function runCluster(...args: readonly string[]): Promise<string> {
  return run(process.execPath, LATTICE, "cluster", ...args);
}
