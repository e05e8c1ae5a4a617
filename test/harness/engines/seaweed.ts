import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { freePorts } from "../../../packages/proof/testkit/src/clusters/free-ports.ts";
import { until } from "../until.ts";
import { ServerProcess } from "./server-process.ts";

const PATH = process.env["PATH"] ?? "";
export const HAS_SEAWEED: boolean = PATH.split(delimiter).some((folder) => existsSync(join(folder, "weed")));

/** The keys of every bucket, as a keeper's environment has them. */
export const BUCKET_KEYS = {
  AWS_ACCESS_KEY_ID: "key-for-tests",
  AWS_SECRET_ACCESS_KEY: "secret-for-tests",
} as const;

const IDENTITY = {
  name: "lattice",
  credentials: [{ accessKey: BUCKET_KEYS.AWS_ACCESS_KEY_ID, secretKey: BUCKET_KEYS.AWS_SECRET_ACCESS_KEY }],
  // With "Admin", a write would create a missing bucket.
  actions: ["Read", "Write", "List"],
};
const PORT_FLAGS = ["port", "port.grpc"].flatMap((flag) =>
  ["s3", "filer", "master", "volume"].map((part) => `-${part}.${flag}`),
);
const FLAGS = [
  "-ip=127.0.0.1",
  "-ip.bind=127.0.0.1",
  "-master.telemetry=false",
  "-master.peers=none",
  "-master.raftHashicorp",
  "-master.heartbeatInterval=100ms",
  "-master.electionTimeout=200ms",
  "-master.volumeSizeLimitMB=64",
  "-volume.max=10000",
  "-volume.minFreeSpace=0",
  "-filer.localSocket=filer.sock",
  "-s3",
  "-s3.config=s3.json",
  "-s3.localSocket=s3.sock",
  "-s3.port.iceberg=0",
];

interface SeaweedAddress {
  readonly s3: string;
  /** Serves the same objects without keys, under `/buckets`. */
  readonly filer: string;
  readonly master: string;
}

/** SeaweedFS on the loopback, as a server of S3 buckets. */
export class Seaweed {
  readonly address: SeaweedAddress;
  readonly #ports: readonly number[];
  readonly #directory = mkdtempSync(join(tmpdir(), "lattice-seaweed-"));
  #process: ServerProcess | undefined;

  static async start(): Promise<Seaweed> {
    const server = new Seaweed(await freePorts(PORT_FLAGS.length));
    // SeaweedFS 4.18 syncs no upload, even with `fs.configure -fsync`. So the file system does, if it has this flag.
    spawnSync("chattr", ["+S", server.#directory]);
    writeFileSync(join(server.#directory, "s3.json"), JSON.stringify({ identities: [IDENTITY] }));
    await server.start();
    return server;
  }

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.address = {
      s3: `http://127.0.0.1:${ports[0]}`,
      filer: `http://127.0.0.1:${ports[1]}`,
      master: `http://127.0.0.1:${ports[2]}`,
    };
  }

  /** Returns the URL of an empty bucket. */
  async createBucket(): Promise<string> {
    const { s3, filer, master } = this.address;
    const name = `keeper-${randomBytes(6).toString("hex")}`;
    await until(() => isServed(`${filer}/buckets/${name}/`, { method: "POST" }));
    await until(() => isServed(`${master}/vol/grow?collection=${name}&count=1`));
    // The master takes no uploads in its first 15 seconds.
    await until(() => isServed(`${master}/dir/assign?collection=${name}`));
    return `${s3}/${name}`;
  }

  /** Starts it again, with the same ports and data. It then holds back uploads for 15 seconds. */
  async start(): Promise<void> {
    const ports = PORT_FLAGS.map((flag, at) => `${flag}=${this.#ports[at]}`);
    const command = ["weed", "server", `-dir=${this.#directory}`, ...FLAGS, ...ports];
    const env = { PATH, HOME: this.#directory, WEED_MASTER_VOLUME_GROWTH_COPY_1: "1" };
    this.#process ??= new ServerProcess(command, { cwd: this.#directory, env });
    await this.#process.until((output) => output.includes("added volume server"));
    await this.#process.until(() => isServed(`${this.address.s3}/healthz`));
  }

  /** Ends it as a crash would. */
  async stop(): Promise<void> {
    await this.#process?.stop();
    this.#process = undefined;
  }

  async close(): Promise<void> {
    await this.stop();
    rmSync(this.#directory, { recursive: true, force: true });
    for (const socket of globSync(`/tmp/seaweedfs-*-grpc-{${this.#ports.join(",")}}.sock`)) rmSync(socket);
  }
}

async function isServed(url: string, request?: RequestInit): Promise<boolean> {
  const response = await fetch(url, request);
  await response.arrayBuffer();
  return response.ok;
}
