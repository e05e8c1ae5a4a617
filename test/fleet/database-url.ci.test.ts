/** What the URL of a fleet's database means, and what the operator reads when a login fails. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { Postgres as Client } from "../../packages/keeper-fleet/src/index.ts";
import { HAS_POSTGRES, Postgres, sql, startPgBouncer } from "../harness/engines/index.ts";

const PKI = join(import.meta.dirname, "../../packages/wire/grpc-front/test/certificates");
const ROOT = `sslrootcert=${PKI}/authority.crt`;

const PLAIN = /^plain: no warning/;
const TLS = /^TLS: no warning/;
const WARNED = /^TLS: sslmode=.* does not check who answers/;
const UNTRUSTED = /^refused: .*certificate.*: check sslmode and sslrootcert/;

/** Says whether a connection with this URL is encrypted, and what the operator is told. */
async function outcomeOf(url: string): Promise<string> {
  let client: Client | undefined;
  try {
    client = new Client(url);
    const [warning] = await client.check();
    const [row] = await client.query<{ ssl: boolean }>(
      "select ssl from pg_stat_ssl where pid = pg_backend_pid()",
    );
    return `${row!.ssl ? "TLS" : "plain"}: ${warning ?? "no warning"}`;
  } catch (error) {
    return `refused: ${(error as Error).message}`;
  } finally {
    await client?.close();
  }
}

async function expectOutcomes(cases: readonly (readonly [url: string, outcome: RegExp])[]): Promise<void> {
  for (const [url, outcome] of cases) expect.soft(await outcomeOf(url), url).toMatch(outcome);
}

describe.runIf(HAS_POSTGRES)("a server without TLS", () => {
  let server: Postgres;
  let database: string;
  beforeAll(async () => {
    server = await Postgres.start();
    database = await server.createDatabase();
    return () => server.close();
  });

  it("is used only if the URL allows that", async () => {
    await expectOutcomes([
      [database, PLAIN],
      [database.replace("postgres:", "postgresql:"), PLAIN],
      [database.replace("password-for", "wrong-for"), /check the user and the password/],
      [`${database}?sslmode=prefer`, /^plain: sslmode=prefer does not check/],
      [`${database}?sslmode=require`, /^refused: .*does not support SSL.*turn on its TLS/],
      [`${database}?channel_binding=require`, /^refused: .*does not support SSL/],
      [`${database}?channel_binding=require&sslmode=disable`, /^refused: .*need TLS/],
      [`${database}?sslmode=misspelt`, /^refused: .*invalid sslmode/],
    ]);
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv("PGSSLMODE", "require");
    await expectOutcomes([
      [database, /^refused: .*does not support SSL/],
      [`${database}?sslmode=disable`, PLAIN],
    ]);
  });

  it("names the setting that makes a primary read-only", async () => {
    const client = new Client(`${database}?options=-cdefault_transaction_read_only%3Don`);
    onTestFinished(() => client.close());
    await expect(client.query("create table t ()")).rejects.toThrow("turn off default_transaction_read_only");
  });

  it("is refused behind a pooler in transaction mode, and used behind one in session mode", async () => {
    await using pooler = await startPgBouncer(database);
    const { sessionUrl, transactionUrl } = pooler;
    await using inTurn = await startPgBouncer(database, ["server_round_robin = 1"]);
    // A statement beside an open transaction makes the pooler open a second session.
    const holder = new Client(inTurn.transactionUrl);
    onTestFinished(() => holder.close());
    await holder.query("begin");
    await sql(inTurn.transactionUrl, "select");
    await holder.query("commit");
    await expectOutcomes([
      [transactionUrl, /^refused: .*pooler in transaction mode: give its direct URL/],
      [inTurn.transactionUrl, /^refused: .*pooler in transaction mode/],
      [sessionUrl, PLAIN],
      [sessionUrl.replace("password-for", "wrong-for"), /check the user and the password/],
      [`${sessionUrl}x`, /no such database.*create it/],
      [`${sessionUrl}?options=-cwork_mem%3D1MB`, /startup parameter.*remove that parameter/],
    ]);

    // A busy pooler may pass the check. Two processes then share a session, and must not run each other's statements.
    const first = new Client(transactionUrl);
    const second = new Client(transactionUrl);
    onTestFinished(async () => void (await Promise.all([first.close(), second.close()])));
    await first.query("select 1 as number");
    expect(await second.query("select 2 as number")).toEqual([{ number: 2 }]);
    await expect(second.query("select 1 as number")).rejects.toThrow("give its direct URL");
  });
});

describe.runIf(HAS_POSTGRES)("a server with TLS", () => {
  let server: Postgres;
  /** Each of these databases has its own rule for logins. */
  let urls: Record<"any" | "tls" | "plain" | "certificate" | "cleartext" | "trust" | "closed", string>;
  beforeAll(async () => {
    server = await Postgres.start();
    const withRule = async (rule: string) => {
      const url = await server.createDatabase();
      server.addLoginRule(rule.replace("DATABASE", new URL(url).pathname.slice(1)));
      return url;
    };
    urls = {
      any: await server.createDatabase(),
      tls: await withRule("hostnossl DATABASE all all reject"),
      plain: await withRule("hostssl DATABASE all all reject"),
      certificate: await withRule("host DATABASE all all reject"),
      cleartext: await withRule("host DATABASE all all password"),
      trust: await withRule("host DATABASE all all trust"),
      closed: await withRule("host DATABASE all all reject"),
    };
    const name = new URL(urls.certificate).pathname.slice(1);
    server.addLoginRule(`hostssl ${name} all all scram-sha-256 clientcert=verify-ca`);
    await server.turnOnTls(PKI);
    return () => server.close();
  });

  it("gets TLS or a plain connection as it would from psql", async () => {
    await expectOutcomes([
      [urls.any, TLS],
      [urls.tls, TLS],
      [urls.plain, PLAIN],
      [`${urls.any}?sslmode=allow`, /^plain/],
      [`${urls.tls}?sslmode=allow`, WARNED],
      [`${urls.tls}?sslmode=prefer`, WARNED],
      [`${urls.tls}?sslmode=disable`, /^refused: .*no encryption.*: check sslmode/],
      [`${urls.plain}?sslmode=require`, /^refused: .*pg_hba.conf admits/],
      [urls.closed, /^refused: .*pg_hba.conf admits/],
      [urls.tls.replace("password-for", "wrong-for"), /check the user and the password/],
      [`${urls.tls.replace("password-for", "wrong-for")}?sslmode=allow`, /check the user and the password/],
    ]);
  });

  it("gets TLS again after a handshake that was dropped", async () => {
    const url = new URL(await server.createDatabase());
    const port = Number(url.port);
    let connectionCount = 0;
    const proxy = createServer((socket) => {
      socket.on("error", () => undefined);
      connectionCount += 1;
      if (connectionCount === 1) {
        // "S" agrees to TLS.
        socket.once("data", () => socket.end("S"));
        return;
      }
      const upstream = connect(port, "127.0.0.1").on("error", () => undefined);
      socket.pipe(upstream).pipe(socket);
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    url.port = String((proxy.address() as AddressInfo).port);
    const client = new Client(url.href);
    onTestFinished(() => client.close());

    // The check opens two connections, one after the other.
    await client.check();
    const sessions = await client.query(
      "select ssl from pg_stat_ssl join pg_stat_activity using (pid) where usename = user and datname = current_database() order by backend_start",
    );
    expect(sessions).toEqual([{ ssl: false }, { ssl: true }]);
  });

  it("has its certificate checked as the mode says, with a warning if that is not fully", async () => {
    const { tls } = urls;
    // This spelling of the loopback's address is not in the certificate.
    const otherName = tls.replace("127.0.0.1", "127.1");
    await expectOutcomes([
      [`${tls}?sslmode=require`, WARNED],
      [`${tls}?sslmode=require&uselibpqcompat=true`, TLS],
      [`${tls}?sslmode=no-verify`, TLS],
      [`${otherName}?sslmode=require&${ROOT}`, WARNED],
      [`${tls}?sslmode=require&sslrootcert=${PKI}/mallory.crt`, UNTRUSTED],
      [`${tls}?sslmode=require&sslrootcert=${PKI}/none`, /none'\): check the files/],
      [`${otherName}?sslmode=verify-ca&${ROOT}`, WARNED],
      [`${tls}?sslmode=verify-ca`, UNTRUSTED],
      [`${tls}?sslmode=verify-full&${ROOT}`, TLS],
      [`${otherName}?sslmode=verify-full&${ROOT}`, UNTRUSTED],
      [`${otherName}?${ROOT}`, UNTRUSTED],
      [`${tls}?sslmode=verify-full`, UNTRUSTED],
      [`${tls}?ssl=true`, UNTRUSTED],
      [`${tls}?sslrootcert=system`, UNTRUSTED],
      [`${tls}?sslmode=require&sslrootcert=system`, /^refused: .*needs sslmode=verify-full/],
    ]);
  });

  it("is trusted if the system trusts its authority", () => {
    // Node reads the system's authorities only once, so only a new process sees this variable.
    const source = new URL("../../packages/keeper-fleet/src/engines/postgres.ts", import.meta.url);
    const program = `const { Postgres } = await import("${source.href}");
      const client = new Postgres("${urls.tls}?sslrootcert=system");
      console.log(await client.check());
      await client.close();`;
    const flags = ["--conditions=@lattice/source", "--input-type=module", "--eval", program];
    const env = { SSL_CERT_FILE: `${PKI}/authority.crt` };
    expect(execFileSync(process.execPath, flags, { env, encoding: "utf8" })).toBe("[]\n");
  });

  it("can demand a certificate, and be asked for channel binding", async () => {
    const certified = `${urls.certificate}?${ROOT}`;
    const bound = "?sslmode=require&channel_binding=require";
    await expectOutcomes([
      [`${certified}&sslcert=${PKI}/alice.crt&sslkey=${PKI}/alice.key`, TLS],
      [`${certified}&sslcert=${PKI}/mallory.crt&sslkey=${PKI}/mallory.key`, /check sslcert and sslkey/],
      [`${certified}&sslcert=${PKI}/alice.crt&sslkey=${PKI}/mallory.key`, /check sslcert and sslkey/],
      [certified, /check sslcert and sslkey/],
      [urls.certificate, /check sslcert and sslkey/],
      [urls.tls + bound, /^TLS/],
      [urls.cleartext + bound, /^refused: .*offers no channel binding/],
      [urls.trust + bound, /^refused: .*offers no channel binding/],
    ]);
  });
});
