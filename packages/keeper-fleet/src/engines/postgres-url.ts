/**
 * What the URL of a PostgreSQL database and the variables of `psql` say together: where the database is, and how to log
 * in. The driver reads both differently, so it gets only the result.
 */
import { isIPv6 } from "node:net";
import { userInfo } from "node:os";
import { invalid, readParameters, type Parameters } from "./postgres-parameters.ts";
import { PostgresTls } from "./postgres-tls.ts";

const DEFAULT_PORT = 5432;

/** These variables have no parameter. They change a setting of each session. */
const SETTING_BY_VARIABLE = { PGDATESTYLE: "datestyle", PGTZ: "timezone", PGGEQO: "geqo" } as const;

export class PostgresUrl {
  /** How messages refer to the database. */
  readonly name: string;
  readonly parameters: Parameters;
  /** The name that the server's certificate must have. It is not the address if the URL has `hostaddr` too. */
  readonly host: string;
  readonly port: number;
  /** The path of the Unix socket, if the database is reached through one. */
  readonly socket: string | undefined;
  readonly user: string;
  readonly database: string;
  readonly tls: PostgresTls;
  readonly sessionSettings: readonly (readonly [name: string, value: string])[];

  /** Throws if the URL or a variable is invalid, or cannot be obeyed. It reads no file yet. */
  constructor(url: string, env: NodeJS.ProcessEnv = process.env) {
    const { ofUrl, all } = readParameters(url, env);
    // Like `psql`, the keeper has no use for that file if it has a password.
    if (all.passfile !== undefined && all.password === undefined)
      throw invalid(
        "the keeper reads no passfile or PGPASSFILE: put the password into the database's URL or into PGPASSWORD",
      );

    this.parameters = all;
    this.host = all.host ?? all.hostaddr ?? "localhost";
    this.port = Number(all.port ?? DEFAULT_PORT);
    const isSocket = all.hostaddr === undefined && /^[/@]/.test(this.host);
    // An @ stands for the zero byte with which the name of an abstract socket of Linux begins.
    this.socket = isSocket ? `${this.host.replace(/^@/, "\0")}/.s.PGSQL.${this.port}` : undefined;
    this.user = all.user ?? systemUser();
    this.database = all.dbname ?? this.user;

    const place =
      (isIPv6(this.host) ? `[${this.host}]` : this.host) + (all.port === undefined ? "" : `:${this.port}`);
    this.name = `the database ${isSocket ? `${this.database} at ${place}` : `${place}/${this.database}`}`;
    this.tls = new PostgresTls({ ofUrl, all, name: this.name, isSocket });
    this.sessionSettings = Object.entries(SETTING_BY_VARIABLE)
      .map(([variable, setting]) => [setting, env[variable] || "default"] as const)
      .filter(([, value]) => value.toLowerCase() !== "default");
  }
}

function systemUser(): string {
  try {
    return userInfo().username;
  } catch {
    // A container may run as a user who has no name.
    throw invalid("the database needs a URL with a user, like postgres://USER:PASSWORD@HOST/NAME");
  }
}
