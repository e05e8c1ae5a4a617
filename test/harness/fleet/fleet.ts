/** The processes of one keeper behind Caddy, each on a loopback address of its own. It needs no vitest. */
import { randomBytes } from "node:crypto";
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { BUCKET_KEYS, BucketFront, sql, type Postgres, type Seaweed } from "../engines/index.ts";
import { freePort } from "../free-port.ts";
import { startCaddy, type Entrance } from "./caddy.ts";
import { Machine } from "./machine.ts";
import { Network, type Host, type Plug } from "./network.ts";

export interface FleetOptions {
  readonly directory: string;
  readonly count: number;
  /** Without them, it is a keeper with a directory, for comparison. */
  readonly engines?: { readonly postgres: Postgres; readonly seaweed: Seaweed };
  /** Puts a `network` and a strict `bucket` behind the processes, which costs time. */
  readonly hasCables?: boolean;
  readonly flags?: readonly string[];
}

const OWNERS = "select t.id, p.address from lattice.teams t join lattice.processes p on p.id = t.owner";

export class Fleet {
  readonly machines: Machine[] = [];
  /** Has the logs of all processes, and the notes. */
  readonly logFile: string;
  entrance!: Entrance;
  network: Network | undefined;
  bucket: BucketFront | undefined;
  /** Whether a failover has lost confirmed writes, which the keeper must then say. */
  hasLostWrites = false;
  readonly #options: FleetOptions;
  readonly #resources = new AsyncDisposableStack();
  readonly #byPeer = new Map<string | undefined, Machine>();
  #database: URL | undefined;
  #primary: Postgres | undefined;

  /** Starts only Caddy. */
  static async open(options: FleetOptions): Promise<Fleet> {
    const fleet = new Fleet(options);
    await fleet.#open();
    return fleet;
  }

  private constructor(options: FleetOptions) {
    mkdirSync(options.directory, { recursive: true });
    this.#options = options;
    this.#primary = options.engines?.postgres;
    this.logFile = join(options.directory, "log");
  }

  get databaseUrl(): string {
    return this.#database!.href;
  }

  async start(): Promise<void> {
    await Promise.all(this.machines.filter(({ isRunning }) => !isRunning).map((machine) => machine.start()));
  }

  token(): Promise<string> {
    return this.machines[0]!.answer("keeper", "token", "acme", "--teams", "1000", "--quota", "100GiB");
  }

  /** Takes the id that an app has. It begins like the hash by which a keeper knows the team. */
  async ownerOf(team: string): Promise<Machine | undefined> {
    const rows = await sql(this.databaseUrl, OWNERS);
    return this.#byPeer.get(rows.find(([id]) => id!.includes(team.slice(0, 8)))?.[1]);
  }

  async failOver(standby: Postgres): Promise<void> {
    await this.#primary!.stop();
    await standby.promote();
    this.#primary = standby;
    this.#database!.port = String(standby.port);
    this.network!.moveDatabase({ host: this.#database!.hostname, port: standby.port });
  }

  /** Afterwards, only the engines have data. */
  async replaceMachines(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.kill()));
    for (const machine of this.machines) machine.wipe();
    this.note("all machines are replaced");
    await this.start();
  }

  note(text: string): void {
    appendFileSync(this.logFile, `test ${new Date().toISOString()} ${text}\n`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  async #open(): Promise<void> {
    const { directory, count, flags = [] } = this.#options;
    const hosts = Array.from({ length: count }, (_, at) => ({ name: `k${at + 1}`, ip: `127.0.1.${at + 1}` }));
    const nodePort = await freePort();
    const pagePort = await freePort();
    const healthPort = await freePort();
    const upstreams = hosts.map(({ ip }) => `${ip}:${pagePort}`);
    this.entrance = this.#resources.use(await startCaddy({ directory, upstreams, healthPort }));
    const common = [
      `--announce=${this.entrance.url}`,
      `--browser-port=${pagePort}`,
      "--trust-proxy=127.0.0.1",
      ...flags,
    ];
    const keys = { "keeper.key": randomBytes(32), "token.key": randomBytes(32) };
    const plugs = await this.#plugs(hosts);
    for (const [at, { name, ip }] of hosts.entries()) {
      const plug = plugs[at];
      const engines = plug
        ? [`--database=${plug.database}`, `--bucket=${plug.bucket}`, `--peer=${plug.peer}`]
        : [];
      const machine = new Machine({
        ...{ name, keys, env: BUCKET_KEYS, logFile: this.logFile, wrapper: plug?.wrapper ?? [] },
        directory: join(directory, name),
        metrics: `${ip}:${healthPort}`,
        flags: [`--listen=${ip}:${nodePort}`, ...common, ...engines],
      });
      this.machines.push(machine);
      this.#byPeer.set(plug?.peer, machine);
      this.#resources.defer(() => machine.kill());
    }
  }

  async #plugs(hosts: readonly Host[]): Promise<Plug[]> {
    const { directory, engines, hasCables = false } = this.#options;
    if (engines === undefined) return [];
    const urls = {
      database: await engines.postgres.createDatabase(),
      bucket: await engines.seaweed.createBucket(),
    };
    this.#database = new URL(urls.database);
    const peerPort = await freePort();
    if (!hasCables) return hosts.map(({ ip }) => ({ ...urls, peer: `${ip}:${peerPort}` }));
    this.bucket = this.#resources.use(await BucketFront.open(urls.bucket));
    urls.bucket = this.bucket.url;
    this.network = this.#resources.use(new Network({ ...urls, directory, hosts, peerPort }));
    const plugs = [];
    for (const host of hosts) plugs.push(await this.network.plug(host));
    return plugs;
  }
}
