import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { freePort, newKeeper, temporaryDirectory } from "../../harness/daemons/index.ts";
import type { KeeperDaemon } from "../../harness/daemons/keeper-daemon.ts";
import { BUCKET_KEYS, serveMemoryBucket, sql, type Postgres } from "../../harness/engines/index.ts";
import { Cable } from "../../harness/fleet/cable.ts";
import type { Build } from "../teams/kept-team.ts";

interface MixedKeeperParts {
  readonly address: string;
  readonly balancer: Cable;
  readonly database: string;
  readonly bucket: string;
}

const HOST = "127.0.0.1";
const OWNERS = "select distinct p.address from lattice.teams t join lattice.processes p on p.id = t.owner";

/** One keeper whose processes run different builds. New connections go to the newest process. It ends with the test. */
export class MixedKeeper {
  readonly #parts: MixedKeeperParts;
  readonly #keys = { "keeper.key": randomBytes(32), "token.key": randomBytes(32) };
  readonly #byPeer = new Map<string | undefined, KeeperDaemon>();

  static async create(postgres: Postgres): Promise<MixedKeeper> {
    const port = await freePort();
    // No device knows the address until a process has started.
    const balancer = await Cable.open({ from: { host: HOST, port }, to: { host: HOST, port: 0 } });
    onTestFinished(() => balancer[Symbol.dispose]());
    const database = await postgres.createDatabase();
    const bucket = await serveMemoryBucket();
    onTestFinished(() => bucket[Symbol.dispose]());
    return new MixedKeeper({ address: `${HOST}:${port}`, balancer, database, bucket: bucket.url });
  }

  private constructor(parts: MixedKeeperParts) {
    this.#parts = parts;
  }

  get address(): string {
    return this.#parts.address;
  }

  get database(): string {
    return this.#parts.database;
  }

  /** The disk of the process has only the keys. */
  async startProcess(build: Build): Promise<KeeperDaemon> {
    const { address, balancer, database, bucket } = this.#parts;
    const directory = temporaryDirectory();
    for (const [name, key] of Object.entries(this.#keys))
      writeFileSync(join(directory, name), key, { mode: 0o600 });
    const daemon = newKeeper({ isPrevious: build === "previous", directory, env: BUCKET_KEYS });
    const peer = `${HOST}:${await freePort()}`;
    await daemon.start(
      `--announce=${address}`,
      `--database=${database}`,
      `--bucket=${bucket}`,
      `--peer=${peer}`,
    );
    this.#byPeer.set(peer, daemon);
    balancer.target = { host: HOST, port: daemon.port! };
    return daemon;
  }

  /** The processes that own a team or an account. */
  async owners(): Promise<(KeeperDaemon | undefined)[]> {
    const rows = await sql(this.#parts.database, OWNERS);
    return rows.map(([peer]) => this.#byPeer.get(peer));
  }
}
