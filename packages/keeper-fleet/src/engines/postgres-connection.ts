/** One connection to PostgreSQL. It logs in as its URL demands, and corrects some habits of the driver. */
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import pg from "pg";
import { guardLogin } from "./postgres-login.ts";
import type { PostgresUrl } from "./postgres-url.ts";

/** The connection has failed before it could send a statement, so another attempt is safe. */
export class LoginError extends Error {
  readonly code: string | undefined;
  readonly usedTls: boolean;

  constructor(cause: unknown, usedTls: boolean) {
    const { message, code } = cause as { message: string; code?: string };
    super(message, { cause });
    this.code = code;
    this.usedTls = usedTls;
  }
}

/** Says for each value of `target_session_attrs` whether the server is unfit. */
const UNFIT_BY_TARGET: Readonly<Record<string, string>> = {
  primary: "pg_is_in_recovery()",
  "read-write": "current_setting('transaction_read_only')::boolean",
};
/** PostgreSQL's code for a write to a server that only reads. */
const READ_ONLY = "25006";

export class PostgresConnection extends pg.Client {
  readonly #url: PostgresUrl;
  readonly #usesTls: boolean;

  constructor(config: pg.ClientConfig, { url, usesTls }: { url: PostgresUrl; usesTls: boolean }) {
    super({ ...config, ...driverConfig(url, usesTls), connectionTimeoutMillis: loginWaitMs(config, url) });
    this.#url = url;
    this.#usesTls = usesTls;
    // The driver knows no abstract sockets. But it passes its port to Node, which takes any socket's path there.
    if (url.socket !== undefined) Object.assign(this, { host: undefined, port: url.socket });
    // The driver would return a `bigint` column as a string. Those of a fleet are counts and sizes, which fit into a
    // number.
    this.setTypeParser(pg.types.builtins.INT8, Number);
    // If its wait for the standby is cancelled, the server only warns, and reports success. A failover could lose that
    // commit, so an error on the connection makes its query reject.
    this.on("notice", ({ routine, message }) => {
      if (routine === "SyncRepWaitForLSN") this.connection.emit("error", new Error(message));
    });
    // The current or next statement rejects too. Without a listener, the error would end the process.
    this.on("error", () => undefined);
  }

  /** Fails with a `LoginError`. The pool passes a callback. */
  override connect(): Promise<pg.Client>;
  override connect(callback: (error?: Error) => void): void;
  override connect(callback?: (error?: Error) => void): Promise<pg.Client> | void {
    const login = this.#logIn();
    if (callback === undefined) return login.then(() => this);
    login.then(() => callback(), callback);
  }

  async #logIn(): Promise<void> {
    try {
      // The files are read only here, because the pool does not catch an error of the constructor.
      if (this.#usesTls) Object.assign(this.connection, { ssl: tlsOptions(this.#url) });
      await guardLogin(this.connection, { parameters: this.#url.parameters, usesTls: this.#usesTls }, () =>
        super.connect(),
      );
      await this.#checkTarget();
      for (const setting of this.#url.sessionSettings)
        await this.query("select set_config($1, $2, false)", [...setting]);
    } catch (cause) {
      this.connection.stream.destroy();
      throw new LoginError(cause, this.#usesTls);
    }
  }

  async #checkTarget(): Promise<void> {
    const target = this.#url.parameters.target_session_attrs ?? "any";
    if (target === "any") return;
    const { rows } = await this.query(`select where ${UNFIT_BY_TARGET[target]}`);
    if (rows.length > 0) throw Object.assign(new Error(`it is not ${target}`), { code: READ_ONLY });
  }
}

/** The driver would fill each gap from a variable, by its own rules. */
function driverConfig(
  { parameters, host, port, user, database }: PostgresUrl,
  usesTls: boolean,
): pg.ClientConfig {
  const { password, channel_binding = "disable" } = parameters;
  const config = {
    host: parameters.hostaddr ?? host,
    port,
    user,
    database,
    // The driver calls this only if the server asks for a password. Without it, it would search the home directory.
    password: () => password ?? Promise.reject(new Error("its URL has no password")),
    ssl: usesTls,
    sslnegotiation: parameters.sslnegotiation === "direct" ? "direct" : "postgres",
    enableChannelBinding: usesTls && channel_binding !== "disable",
    options: parameters.options,
    replication: parameters.replication,
    application_name: parameters.application_name ?? parameters.fallback_application_name ?? "lattice keeper",
    keepAlive: parameters.keepalives !== "0",
    keepAliveInitialDelayMillis: 1_000 * Number(parameters.keepalives_idle ?? 0),
  } as const;
  return config;
}

/** `connect_timeout` can only shorten the wait, because a lease would lapse during a longer one. Its 0 means no limit. */
function loginWaitMs({ connectionTimeoutMillis }: pg.ClientConfig, { parameters }: PostgresUrl): number {
  return Math.min(connectionTimeoutMillis!, 1_000 * Number(parameters.connect_timeout) || Infinity);
}

/** With `hostaddr`, the driver knows only the address, and would look for that in the certificate. */
function tlsOptions({ tls, host }: PostgresUrl): ConnectionOptions {
  return { ...tls.options(), host, ...(isIP(host) === 0 && { servername: host }) };
}
