/**
 * The `Database` of a fleet on PostgreSQL: runs single statements.
 *
 * It has two pools. The second has one connection with short timeouts, for the *lease*: the row that this process
 * renews every second to show that it lives. A renewal that waited behind other statements could cost the process all
 * its teams.
 */
import { createHash } from "node:crypto";
import { LatticeError } from "@lattice/model";
import pg from "pg";
import { CONNECTIONS_MAX, IDLE_CONNECTION_MS, LEASE_MS, QUERY_WAIT_MS, RENEWAL_WAIT_MS } from "../limits.ts";
import type { Database } from "./engines.ts";
import { LoginError, PostgresConnection } from "./postgres-connection.ts";
import { dependsOnTls, explain, POOLER_ADVICE } from "./postgres-errors.ts";
import { PostgresUrl } from "./postgres-url.ts";

/**
 * When this many renewals in a row have failed, all connections are replaced. The count is compared with `===`, so that
 * this happens only once in each outage.
 */
const FAILED_RENEWALS_TO_RECONNECT = 2;

/** A busy pooler may give a connection the same session a few times by chance. */
const SESSION_CHECK_ROUNDS = 3;

export class Postgres implements Database {
  readonly name: string;
  readonly #url: PostgresUrl;
  readonly #pool: pg.Pool;
  readonly #leasePool: pg.Pool;
  readonly #statementNameByText = new Map<string, string>();
  /** The open connections of both pools. */
  readonly #connections = new Set<pg.Client>();
  #failedRenewalCount = 0;
  /** How many logins are being repeated in the other way. */
  #retryCount = 0;
  /** How the next connection logs in. It differs from the first choice of the URL only while a login is repeated. */
  #usesTls: boolean;

  /** Checks only the URL and the variables of `psql`. The first query connects. */
  constructor(url: string) {
    this.#url = new PostgresUrl(url);
    this.name = this.#url.name;
    this.#usesTls = this.#url.tls.attempts[0]!;
    this.#pool = this.#openPool({
      max: CONNECTIONS_MAX,
      // This also limits the wait for a free connection. It borrows the length of a lease, but need not equal that.
      connectionTimeoutMillis: LEASE_MS,
      query_timeout: QUERY_WAIT_MS,
    });
    this.#leasePool = this.#openPool({
      max: 1,
      connectionTimeoutMillis: RENEWAL_WAIT_MS,
      query_timeout: RENEWAL_WAIT_MS,
    });
  }

  /**
   * Throws unless the URL leads to a database on which each connection has its own session. A pooler in transaction mode
   * would lose the settings that make commits durable, and the prepared statements. Returns warnings for the operator.
   */
  async check(): Promise<string[]> {
    const isShared = await this.#sharesSessions().catch((error: unknown) => {
      throw explain(error, this.name);
    });
    if (isShared)
      throw new LatticeError(
        "failed-precondition",
        `${this.name} is behind a pooler in transaction mode: ${POOLER_ADVICE}`,
      );
    return this.#url.tls.warnings();
  }

  async query<Row>(text: string, values: readonly unknown[] = [], { isLease = false } = {}): Promise<Row[]> {
    const name = this.#statementNameOf(text);
    const pool = isLease ? this.#leasePool : this.#pool;
    try {
      const { rows } = await this.#withEitherLogin(() => pool.query({ name, text, values: [...values] }));
      if (isLease) this.#failedRenewalCount = 0;
      return rows as Row[];
    } catch (error) {
      if (isLease) this.#noteFailedRenewal();
      throw explain(error, this.name);
    }
  }

  async reconnect(): Promise<void> {
    // A pool drops a connection only when that has ended, and would give it to the next statement until then.
    const endings = [...this.#connections]
      .filter(({ connection }) => !connection.stream.closed)
      .map(({ connection }) => new Promise((resolve) => connection.stream.once("close", resolve)));
    this.#cutConnections();
    await Promise.all(endings);
  }

  /** Cuts the connections instead of waiting for the pools to end, because the server may be silent. */
  async close(): Promise<void> {
    // A pool refuses a second `end`, and `close` may be called twice.
    for (const pool of [this.#pool, this.#leasePool]) if (!pool.ending) void pool.end();
    this.#cutConnections();
  }

  /**
   * Two connections ask twice each for the id of their session. If a pooler lends out the session that was used last,
   * both see the same one. If it lends them out in turn, each sees several.
   */
  async #sharesSessions(): Promise<boolean> {
    const clients: pg.PoolClient[] = [];
    try {
      while (clients.length < 2) clients.push(await this.#withEitherLogin(() => this.#pool.connect()));
      const ownerBySession = new Map<number, pg.PoolClient>();
      for (let turn = 0; turn < SESSION_CHECK_ROUNDS * 4; turn++) {
        const client = clients[Math.floor(turn / 2) % 2]!;
        const { rows } = await client.query<{ id: number }>("select pg_backend_pid() as id");
        const owner = ownerBySession.get(rows[0]!.id) ?? client;
        ownerBySession.set(rows[0]!.id, client);
        if (owner !== client || ownerBySession.size > clients.length) return true;
      }
      return false;
    } finally {
      for (const client of clients) client.release();
    }
  }

  /** Repeats `use` if it could not log in, and the URL allows both TLS and a plain connection. */
  async #withEitherLogin<Result>(use: () => Promise<Result>): Promise<Result> {
    try {
      return await use();
    } catch (first) {
      if (this.#url.tls.attempts.length === 1 || !isRefusedWay(first)) throw first;
      this.#usesTls = !first.usedTls;
      this.#retryCount += 1;
      try {
        return await use();
      } catch (second) {
        if (!isRefusedWay(second)) throw second;
        const [encrypted, plain] = first.usedTls ? [first, second] : [second, first];
        throw encrypted.message.includes("does not support SSL") ? plain : encrypted;
      } finally {
        this.#retryCount -= 1;
        // One failed handshake must not leave later connections without TLS.
        if (this.#retryCount === 0) this.#usesTls = this.#url.tls.attempts[0]!;
      }
    }
  }

  /**
   * Gives each text a name. The driver prepares a named statement once on each connection, and then only sends its
   * values. The name is a hash, so it means the same in all processes, even if a pooler mixes up their sessions.
   */
  #statementNameOf(text: string): string {
    const names = this.#statementNameByText;
    if (!names.has(text)) names.set(text, `lattice_${createHash("sha256").update(text).digest("base64url")}`);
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

  #openPool(config: pg.PoolConfig): pg.Pool {
    const login = () => ({ url: this.#url, usesTls: this.#usesTls });
    const pool = new pg.Pool({
      ...config,
      idleTimeoutMillis: IDLE_CONNECTION_MS,
      Client: class extends PostgresConnection {
        constructor(options: pg.ClientConfig = {}) {
          super(options, login());
        }
      },
      // These settings override the server's defaults:
      // - A commit must be durable when it is confirmed.
      // - `PostgresConnection` must see warnings.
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
}

function isRefusedWay(error: unknown): error is LoginError {
  return error instanceof LoginError && dependsOnTls(error);
}
