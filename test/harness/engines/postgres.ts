import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chownSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { freePort } from "../free-port.ts";
import { until } from "../until.ts";
import { ServerProcess } from "./server-process.ts";

const SERVER = globSync("/usr/lib/postgresql/*/bin/postgres").toSorted().at(-1);
export const HAS_POSTGRES: boolean = SERVER !== undefined;

const PASSWORD = "password-for-tests";
const NOBODY = 65_534;
/** PostgreSQL and PgBouncer refuse to run as root. */
export const USER: { uid: number; gid: number } | undefined =
  process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
const OPTIONS = { ...USER, cwd: "/" };
const SETTINGS = ["listen_addresses=127.0.0.1", "max_connections=500"];

interface StartOptions {
  /** It also listens on a Unix socket in each of these directories. */
  readonly socketDirectories?: readonly string[];
  /** Each is `NAME=VALUE`, and replaces the usual value. */
  readonly settings?: readonly string[];
}

/** Debian's PostgreSQL on the loopback, with a password. */
export class Postgres {
  readonly port: number;
  /** The superuser's address. */
  readonly url: string;
  readonly #directory = mkdtempSync(join(tmpdir(), "lattice-postgres-"));
  readonly #data = join(this.#directory, "data");
  #options: StartOptions = {};
  #process: ServerProcess | undefined;

  static async start(options: StartOptions = {}): Promise<Postgres> {
    const server = new Postgres(await freePort());
    server.#options = options;
    const file = join(server.#directory, "password");
    writeFileSync(file, PASSWORD);
    const login = ["--username=postgres", "--auth=scram-sha-256", `--pwfile=${file}`];
    await run("initdb", [...login, "--no-sync", "--no-locale", "--encoding=UTF8", server.#data]);
    await server.start();
    await sql(server.url, `create role lattice login password '${PASSWORD}'`);
    return server;
  }

  private constructor(port: number) {
    this.port = port;
    this.url = `postgres://postgres:${PASSWORD}@127.0.0.1:${port}/postgres`;
    handOver(this.#directory);
  }

  /** Returns the URL of an empty database. Its owner is not a superuser, as in a hosted service. */
  async createDatabase(): Promise<string> {
    const name = `keeper_${randomBytes(6).toString("hex")}`;
    await sql(this.url, `create database ${name} owner lattice`);
    return `postgres://lattice:${PASSWORD}@127.0.0.1:${this.port}/${name}`;
  }

  /** From now on, each commit waits for the returned server, if that is synchronous. */
  async addStandby({ isSynchronous = true } = {}): Promise<Postgres> {
    const standby = new Postgres(await freePort());
    const flags = ["--write-recovery-conf", "--checkpoint=fast", "--no-sync"];
    await run("pg_basebackup", [...flags, `--dbname=${this.url}`, `--pgdata=${standby.#data}`]);
    await standby.start();
    if (!isSynchronous) return standby;
    await sql(this.url, "alter system set synchronous_standby_names = '*'");
    await sql(this.url, "select pg_reload_conf()");
    await until(
      async () => (await sql(this.url, "select sync_state from pg_stat_replication"))[0]?.[0] === "sync",
    );
    return standby;
  }

  /** Puts a line before all others of pg_hba.conf. It takes effect with `turnOnTls`. */
  addLoginRule(rule: string): void {
    const rules = join(this.#data, "pg_hba.conf");
    writeFileSync(rules, `${rule}\n${readFileSync(rules, "utf8")}`);
  }

  /** The folder has the server's certificate and key, and the authority that signs those of clients. */
  async turnOnTls(folder: string): Promise<void> {
    for (const name of ["server.crt", "server.key", "authority.crt"]) {
      writeFileSync(join(this.#data, name), readFileSync(join(folder, name)), { mode: 0o600 });
      handOver(join(this.#data, name));
    }
    await sql(this.url, "alter system set ssl_ca_file = 'authority.crt'");
    await sql(this.url, "alter system set ssl = on");
    await sql(this.url, "select pg_reload_conf()");
    await until(async () => (await sql(this.url, "show ssl"))[0]?.[0] === "on");
  }

  /** This standby gets all that the primary has committed so far, and nothing later. */
  async fallBehind(primary: Postgres): Promise<void> {
    const position = (await sql(primary.url, "select pg_current_wal_flush_lsn()"))[0]![0]!;
    await until(() => this.#holds(`pg_last_wal_replay_lsn() >= '${position}'`));
    await sql(this.url, "alter system set primary_conninfo = ''");
    await sql(this.url, "select pg_reload_conf()");
    await until(() => this.#holds("not exists (select from pg_stat_wal_receiver)"));
  }

  /** Makes this standby a primary. Stop the old one first. */
  async promote(): Promise<void> {
    await run("pg_ctl", ["promote", "--wait", `--pgdata=${this.#data}`]);
  }

  /** Starts it again, with the same port and data. */
  async start(): Promise<void> {
    const { socketDirectories = [], settings = [] } = this.#options;
    const sockets = `unix_socket_directories=${socketDirectories.join(",")}`;
    const flags = [...SETTINGS, ...settings, sockets, `port=${this.port}`].map((setting) => `--${setting}`);
    this.#process ??= new ServerProcess([pathOf("postgres"), "-D", this.#data, ...flags], OPTIONS);
    await this.#process.until((output) => output.includes("ready to accept"));
  }

  /** Ends it as a crash would. */
  async stop(): Promise<void> {
    await this.#process?.stop("SIGQUIT");
    this.#process = undefined;
  }

  async close(): Promise<void> {
    await this.stop();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #holds(condition: string): Promise<boolean> {
    return (await sql(this.url, `select ${condition}`))[0]![0] === "t";
  }
}

/** Returns the rows, with each value as text. */
export async function sql(url: string, statement: string): Promise<string[][]> {
  const flags = ["--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--field-separator-zero"];
  const lines = (await run("psql", [...flags, `--command=${statement}`, url])).split("\n");
  return lines.slice(0, -1).map((line) => line.split("\0"));
}

/** Gives a file to the user who runs the servers. */
export function handOver(path: string): void {
  if (USER !== undefined) chownSync(path, USER.uid, USER.gid);
}

async function run(program: string, args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(pathOf(program), args, OPTIONS)).stdout;
}

function pathOf(program: string): string {
  if (SERVER === undefined) throw new Error("PostgreSQL is missing; install Debian's package postgresql");
  return join(dirname(SERVER), program);
}
