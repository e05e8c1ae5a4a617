/**
 * The `Database` of a fleet on PostgreSQL: runs single statements, and turns the driver's errors into advice for the
 * operator.
 *
 * It has two pools. The second has one connection with short timeouts, for the *lease*: the row that this process
 * renews every second to show that it lives. A renewal that waited behind other statements could cost the process all
 * its teams.
 */
import { LatticeError, type ErrorCode } from "@lattice/model";
import pg from "pg";
import { CONNECTIONS_MAX, IDLE_CONNECTION_MS, LEASE_MS, QUERY_WAIT_MS, RENEWAL_WAIT_MS } from "../limits.ts";
import type { Database } from "./engines.ts";

interface Diagnosis {
  readonly code: ErrorCode;
  readonly advice: string;
}

/** The keys are prefixes of the SQLSTATE, which is PostgreSQL's error code. */
const DIAGNOSIS_BY_STATE: Readonly<Record<string, Diagnosis>> = {
  "28": { code: "permission-denied", advice: "check the user and the password in its URL" },
  "3D": { code: "not-found", advice: "create it, or correct the end of its URL" },
  "42501": { code: "permission-denied", advice: "make this user the owner of the database" },
  "25006": { code: "unavailable", advice: "give the address of the primary, not that of a standby" },
  "53100": { code: "unavailable", advice: "give it more space" },
  "53300": { code: "unavailable", advice: "raise its max_connections" },
};

/**
 * When this many renewals in a row have failed, all connections are replaced. The count is compared with `===`, so that
 * this happens only once in each outage.
 */
const FAILED_RENEWALS_TO_RECONNECT = 2;

export class Postgres implements Database {
  readonly name: string;
  readonly #pool: pg.Pool;
  readonly #leasePool: pg.Pool;
  readonly #statementNameByText = new Map<string, string>();
  /** The open connections of both pools. */
  readonly #connections = new Set<pg.Client>();
  #failedRenewalCount = 0;

  /** Checks only the form of the URL. The first query connects. */
  constructor(url: string) {
    const parsed = URL.parse(url);
    if (parsed === null || !namesOnePostgresHost(parsed))
      throw new LatticeError(
        "invalid-argument",
        "the database needs a URL like postgres://USER:PASSWORD@HOST/NAME, with one host, and %23 for # or %2F for / in the password",
      );

    this.name = `the database ${parsed.host}${parsed.pathname}`;
    this.#pool = this.#openPool(url, {
      max: CONNECTIONS_MAX,
      // This also limits the wait for a free connection. It borrows the length of a lease, but need not equal that.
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
    const name = this.#statementNameOf(text);
    const pool = isLease ? this.#leasePool : this.#pool;
    try {
      const { rows } = await pool.query({ name, text, values: [...values] });
      if (isLease) this.#failedRenewalCount = 0;
      return rows as Row[];
    } catch (error) {
      if (isLease) this.#noteFailedRenewal();
      throw this.#explain(error);
    }
  }

  /** Cuts the connections instead of waiting for the pools to end, because the server may be silent. */
  async close(): Promise<void> {
    // A pool refuses a second `end`, and `close` may be called twice.
    for (const pool of [this.#pool, this.#leasePool]) if (!pool.ending) void pool.end();
    this.#cutConnections();
  }

  /**
   * Gives each text a name. The driver prepares a named statement once on each connection, and then only sends its
   * values.
   */
  #statementNameOf(text: string): string {
    const names = this.#statementNameByText;
    if (!names.has(text)) names.set(text, `lattice${names.size}`);
    return names.get(text)!;
  }

  #noteFailedRenewal(): void {
    this.#failedRenewalCount += 1;
    // After a failover, the other connections may lead to a machine that is gone.
    if (this.#failedRenewalCount === FAILED_RENEWALS_TO_RECONNECT) this.#cutConnections();
  }

  #cutConnections(): void {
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
      // These settings override the server's defaults:
      // - A commit must be durable when it is confirmed.
      // - `Connection` must see warnings.
      // - Without a timeout, a statement that waits for a lock would outlast its client, and hold a connection.
      // oxlint-disable-next-line typescript/no-misused-promises -- The pool awaits it, although its types do not say so.
      onConnect: (client) =>
        client.query(
          `set synchronous_commit = on; set client_min_messages = warning; set lock_timeout = ${config.query_timeout}`,
        ),
    });
    pool.on("connect", (client) => this.#connections.add(client));
    pool.on("remove", (client) => this.#connections.delete(client));
    // This error only says that an idle connection has ended, and the pool replaces it.
    pool.on("error", () => undefined);
    return pool;
  }

  #explain(cause: unknown): LatticeError {
    const { code: state = "", message } = cause as { code?: string; message: string };
    const { code, advice } = diagnose({ state, message });
    // If all addresses of a host refuse, the error has an empty message, and only a code such as ECONNREFUSED.
    return new LatticeError(code, `cannot use ${this.name} (${message || state}): ${advice}`, {
      cause,
      details: { engine: "database" },
    });
  }
}

/** Other clients accept a list of hosts, separated by commas, but this driver does not. */
function namesOnePostgresHost({ protocol, host }: URL): boolean {
  return /^postgres(ql)?:$/.test(protocol) && !host.includes(",");
}

function diagnose({ state, message }: { state: string; message: string }): Diagnosis {
  for (const [prefix, diagnosis] of Object.entries(DIAGNOSIS_BY_STATE))
    if (state.startsWith(prefix)) return diagnosis;

  const code = "unavailable";
  if (/SSL|certificate/.test(message)) return { code, advice: "check sslmode and sslrootcert in its URL" };
  if (/timeout/i.test(message))
    return { code, advice: "check that it and its standby run, and that no machine is overloaded" };
  return { code, advice: "check its URL, and that it runs" };
}

/** The class with which the pools connect. It corrects three habits of the driver. */
class Connection extends pg.Client {
  constructor(config?: pg.ClientConfig) {
    super(config);
    // Without a password, the driver would look for one in the home directory. It calls this function only if the
    // server asks for one. The cast is needed because its types allow only a string here.
    this.password ??= (() => Promise.reject(new Error("its URL has no password"))) as never;
    // The driver would return a `bigint` column as a string. Those of a fleet are counts and sizes, which fit into a
    // number.
    this.setTypeParser(pg.types.builtins.INT8, Number);
    // If its wait for the standby is cancelled, the server only warns, and reports success. A failover could lose that
    // commit, so an error on the connection makes its query reject.
    this.on("notice", ({ routine, message }) => {
      if (routine === "SyncRepWaitForLSN") this.connection.emit("error", new Error(message));
    });
  }
}
