/** `Database` on PostgreSQL. */
import { LatticeError, type ErrorCode } from "@lattice/model";
import pg from "pg";
import { CONNECTIONS_MAX, IDLE_CONNECTION_MS, LEASE_MS, QUERY_WAIT_MS, RENEWAL_WAIT_MS } from "../limits.ts";
import type { Database } from "./engines.ts";

/** By the start of the SQLSTATE. */
const REFUSALS: Readonly<Record<string, readonly [ErrorCode, string]>> = {
  "28": ["permission-denied", "check the user and the password in its URL"],
  "3D": ["not-found", "create it, or correct the end of its URL"],
  "42501": ["permission-denied", "make this user the owner of the database"],
  "25006": ["unavailable", "give the address of the primary, not that of a standby"],
  "53100": ["unavailable", "give it more space"],
  "53300": ["unavailable", "raise its max_connections"],
};

export class Postgres implements Database {
  readonly name: string;
  readonly #pool: pg.Pool;
  /** A renewal must not wait behind other statements. */
  readonly #leasePool: pg.Pool;
  readonly #names = new Map<string, string>();
  readonly #connections = new Set<pg.Client>();
  #failedRenewalCount = 0;

  /** Connects at the first query. */
  constructor(url: string) {
    const parsed = URL.parse(url);
    if (parsed === null || !/^postgres(ql)?:$/.test(parsed.protocol) || parsed.host.includes(","))
      throw new LatticeError(
        "invalid-argument",
        "the database needs a URL like postgres://USER:PASSWORD@HOST/NAME, with one host, and %23 for # or %2F for / in the password",
      );
    this.name = `the database ${parsed.host}${parsed.pathname}`;
    this.#pool = this.#openPool(url, {
      max: CONNECTIONS_MAX,
      connectionTimeoutMillis: LEASE_MS,
      query_timeout: QUERY_WAIT_MS,
    });
    this.#leasePool = this.#openPool(url, {
      max: 1,
      connectionTimeoutMillis: RENEWAL_WAIT_MS,
      query_timeout: RENEWAL_WAIT_MS,
    });
  }

  async query<Row>(text: string, values: readonly unknown[] = [], { isLease = false } = {}): Promise<Row[]> {
    if (!this.#names.has(text)) this.#names.set(text, `lattice${this.#names.size}`);
    try {
      const query = { name: this.#names.get(text)!, text, values: [...values] };
      const { rows } = await (isLease ? this.#leasePool : this.#pool).query(query);
      if (isLease) this.#failedRenewalCount = 0;
      return rows as Row[];
    } catch (error) {
      // After a failover, the other connections may lead to a machine that is gone.
      if (isLease && ++this.#failedRenewalCount === 2) this.#disconnect();
      throw this.#explain(error);
    }
  }

  /** Does not wait for a server that is silent. */
  async close(): Promise<void> {
    for (const pool of [this.#pool, this.#leasePool]) if (!pool.ending) void pool.end();
    this.#disconnect();
  }

  #disconnect(): void {
    for (const { connection } of this.#connections) connection.stream.destroy();
  }

  #openPool(connectionString: string, config: pg.PoolConfig): pg.Pool {
    const pool = new pg.Pool({
      ...config,
      connectionString,
      application_name: "lattice keeper",
      keepAlive: true,
      idleTimeoutMillis: IDLE_CONNECTION_MS,
      Client: Connection,
      // A statement that waits for a lock would stay on the server after its connection has closed, and use up the connections.
      // oxlint-disable-next-line typescript/no-misused-promises -- The pool awaits it, although its types do not say so.
      onConnect: (client) =>
        client.query(
          `set synchronous_commit = on; set client_min_messages = warning; set lock_timeout = ${config.query_timeout}`,
        ),
    });
    pool.on("connect", (client) => this.#connections.add(client));
    pool.on("remove", (client) => this.#connections.delete(client));
    // An idle connection has ended, and the pool replaces it.
    return pool.on("error", () => undefined);
  }

  #explain(cause: unknown): LatticeError {
    const { code: state = "", message } = cause as { code?: string; message: string };
    const [code, advice] = Object.entries(REFUSALS).find(([start]) => state.startsWith(start))?.[1] ?? [
      "unavailable",
      /SSL|certificate/.test(message)
        ? "check sslmode and sslrootcert in its URL"
        : /timeout/i.test(message)
          ? "check that it and its standby run, and that no machine is overloaded"
          : "check its URL, and that it runs",
    ];
    const details = { engine: "database" };
    return new LatticeError(code, `cannot use ${this.name} (${message || state}): ${advice}`, {
      cause,
      details,
    });
  }
}

class Connection extends pg.Client {
  constructor(config?: pg.ClientConfig) {
    super(config);
    // The driver would look for a password in the home directory.
    this.password ??= (() => Promise.reject(new Error("its URL has no password"))) as never;
    this.setTypeParser(pg.types.builtins.INT8, Number);
    // If the wait for the standby is cancelled, the server warns, and then reports success.
    this.on("notice", ({ routine, message }) => {
      if (routine === "SyncRepWaitForLSN") this.connection.emit("error", new Error(message));
    });
  }
}
