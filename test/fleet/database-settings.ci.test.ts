/** A real server shows that the keeper obeys the parameters and variables that it accepts. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { Postgres as Client } from "../../packages/keeper-fleet/src/index.ts";
import { HAS_POSTGRES, Postgres, sql } from "../harness/engines/index.ts";
import { handOver } from "../harness/engines/postgres.ts";

const PKI = join(import.meta.dirname, "certificates");
const ROOT = `sslrootcert=${PKI}/authority.crt`;
const TLS_VERSION = "(select coalesce(version, 'plain') from pg_stat_ssl where pid = pg_backend_pid())";

/** Returns the value of an expression in a session with this URL, or the reason why there is no session. */
async function outcomeOf(url: string, expression = TLS_VERSION): Promise<string> {
  let client: Client | undefined;
  try {
    client = new Client(url);
    return (await client.query<{ value: string }>(`select ${expression}::text as value`))[0]!.value;
  } catch (error) {
    return `refused: ${(error as Error).message}`;
  } finally {
    await client?.close();
  }
}

async function expectOutcomes(cases: readonly (readonly [url: string, outcome: RegExp])[]): Promise<void> {
  for (const [url, outcome] of cases) expect.soft(await outcomeOf(url), url).toMatch(outcome);
}

afterEach(() => void vi.unstubAllEnvs());

describe.runIf(HAS_POSTGRES)("the settings of a database", () => {
  const abstractSocket = `@lattice-${randomUUID()}`;
  let directory: string;
  let server: Postgres;
  /** Each of these databases has its own rule for logins. */
  let urls: Record<"scram" | "cleartext" | "trust" | "certificate", string>;
  beforeAll(async () => {
    // The path of a socket must be short.
    directory = mkdtempSync("/tmp/lattice-a:b+c-");
    handOver(directory);
    server = await Postgres.start({ socketDirectories: [directory, abstractSocket] });
    const withRule = async (rule: string) => {
      const url = await server.createDatabase();
      server.addLoginRule(`hostssl ${new URL(url).pathname.slice(1)} all all ${rule}`);
      return url;
    };
    urls = {
      scram: await server.createDatabase(),
      cleartext: await withRule("password"),
      trust: await withRule("trust"),
      certificate: await withRule("scram-sha-256 clientcert=verify-ca"),
    };
    await sql(server.url, "alter system set ssl_max_protocol_version = 'TLSv1.2'");
    await server.turnOnTls(PKI);
    return async () => {
      await server.close();
      rmSync(directory, { recursive: true });
    };
  });

  it("reach a Unix socket in each spelling that psql takes", async () => {
    const { username, password, port, pathname } = new URL(urls.scram);
    const login = `${username}:${password}`;
    const name = pathname.slice(1);
    const escaped = encodeURIComponent(directory);
    const session = "concat(user, ' ', current_database(), ' ', inet_server_addr())";
    const expectSocket = async (url: string) => {
      expect(await sql(url, `select ${session}`), url).toEqual([[`lattice ${name} `]]);
      expect.soft(await outcomeOf(url, session), url).toBe(`lattice ${name} `);
    };
    await expectSocket(`postgres://${login}@/${name}?host=${directory}&port=${port}`);
    await expectSocket(`postgres://${login}@:${port}/${name}?host=${escaped}%2F&sslmode=disable`);
    await expectSocket(`postgres://${login}@${escaped}:${port}/${name}?sslmode=prefer`);
    await expectSocket(`${urls.scram}?host=${directory}`);
    await expectSocket(`${urls.scram}?host=${abstractSocket}`);
    await expectSocket(
      `postgresql://?host=${directory}&port=${port}&dbname=${name}&user=${username}&password=${password}`,
    );

    const variables = {
      PGHOST: directory,
      PGPORT: port,
      PGDATABASE: name,
      PGUSER: username,
      PGPASSWORD: password,
    };
    for (const [variable, value] of Object.entries(variables)) vi.stubEnv(variable, value);
    await expectSocket("postgres://");
  });

  it("keep a revoked certificate out, without falling back to a plain connection", async () => {
    const REVOKED = /^refused: .*certificate revoked.*sslcrl/;
    await expectOutcomes([
      [`${urls.scram}?${ROOT}&sslcrl=${PKI}/empty.crl`, /^TLS/],
      [`${urls.scram}?${ROOT}&sslcrl=${PKI}/revoking.crl`, REVOKED],
      [`${urls.scram}?${ROOT}&sslcrl=${PKI}/revoking.crl&sslmode=prefer`, REVOKED],
      [`${urls.scram}?${ROOT}&sslcrl=${PKI}/server.crt`, /^refused: .*sslcrl has a current list/],
      [`${urls.scram}?${ROOT}&sslcrl=/dev/null`, /^refused: .*sslcrl has a current list/],
      [`${urls.scram}?${ROOT}&sslcrl=${PKI}/none`, /^refused: .*check the files/],
    ]);
    vi.stubEnv("PGSSLROOTCERT", `${PKI}/authority.crt`);
    vi.stubEnv("PGSSLCRL", `${PKI}/revoking.crl`);
    await expectOutcomes([[urls.scram, REVOKED]]);
  });

  it("limit the version of TLS", async () => {
    await expectOutcomes([
      [`${urls.scram}?ssl_min_protocol_version=tlsv1.2`, /^TLSv1.2/],
      [`${urls.scram}?ssl_min_protocol_version=TLSv1.3`, /^refused: .*supports a version of TLS/],
    ]);
  });

  it("check the certificate for the host, whatever the address and the defaults of Node are", async () => {
    const at = (host: string) => `${urls.scram}?host=${host}&hostaddr=127.0.0.1&${ROOT}`;
    vi.stubEnv("NODE_TLS_REJECT_UNAUTHORIZED", "0");
    await expectOutcomes([
      [at("database.invalid"), /^TLS/],
      [at("other.invalid"), /^refused: .*altnames/],
      [`${urls.scram}?sslmode=verify-full`, /^refused: .*certificate/],
    ]);
  });

  it("unlock or withhold the client's certificate", async () => {
    const url = `${urls.certificate}?${ROOT}&sslcert=${PKI}/server.crt&sslkey=${PKI}/locked.key`;
    await expectOutcomes([
      [`${url}&sslpassword=open-sesame`, /^TLS/],
      [url, /^refused: .*check sslpassword/],
      [
        `${url}&sslpassword=open-sesame&sslcertmode=disable`,
        /^refused: .*requires a valid client certificate/,
      ],
    ]);
  });

  it("limit how the server may ask for a login", async () => {
    await expectOutcomes([
      [`${urls.scram}?require_auth=scram-sha-256`, /^TLS/],
      [`${urls.scram}?require_auth=!password,!none&channel_binding=prefer`, /^TLS/],
      [`${urls.scram}?require_auth=none,md5`, /^refused: .*forbids its login method "scram-sha-256"/],
      [`${urls.cleartext}?require_auth=password`, /^TLS/],
      [`${urls.cleartext}?require_auth=!password`, /^refused: .*forbids its login method "password"/],
      [`${urls.trust}?require_auth=!password`, /^TLS/],
      [`${urls.trust}?require_auth=scram-sha-256`, /^refused: .*forbids its login method "none"/],
    ]);
    vi.stubEnv("PGCHANNELBINDING", "require");
    await expectOutcomes([
      [urls.scram, /^TLS/],
      [urls.cleartext, /^refused: .*offers no channel binding/],
    ]);
  });

  it("shape the session", async () => {
    const readOnly = `${urls.scram}?options=-c+default_transaction_read_only=on&target_session_attrs`;
    await expectOutcomes([
      [`${readOnly}=primary`, /^TLS/],
      [`${readOnly}=read-write`, /^refused: .*it is not read-write/],
      [`${urls.scram}?options=-cwork_men%3D1MB`, /^refused: .*work_men.*check options/],
    ]);
    const settings = "concat(current_setting('application_name'), ', ', current_setting('timezone'))";
    vi.stubEnv("PGTZ", "Asia/Tokyo");
    expect(await outcomeOf(urls.scram, settings)).toBe("lattice keeper, Asia/Tokyo");
    vi.stubEnv("PGAPPNAME", "mine");
    expect(await outcomeOf(urls.scram, settings)).toBe("mine, Asia/Tokyo");
  });
});

describe("a server that only poses as the database", () => {
  /** A request for a login, in PostgreSQL's protocol. */
  function request(code: number, text = ""): Buffer {
    return Buffer.from([0x52, 0, 0, 0, 8 + text.length, 0, 0, 0, code, ...Buffer.from(text)]);
  }
  const WELCOME = Buffer.concat([request(0), Buffer.from("Z\0\0\0\x05I")]);

  /** Sends each answer after a message of the client. Returns the outcome, and all that the client has sent. */
  async function logIn(query: string, answers: Buffer[]) {
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const received = once(server, "connection").then(async ([socket]: Socket[]) => {
      let text = "";
      for await (const part of socket!) {
        text += String(part);
        if (answers.length > 0) socket!.write(answers.shift()!);
      }
      return text;
    });
    const { port } = server.address() as AddressInfo;
    const outcome = await outcomeOf(
      `postgres://ann:hunter2@127.0.0.1:${port}/keeper?sslmode=disable&${query}`,
    );
    return { outcome, received: await received };
  }

  it.each([
    ["password", request(3)],
    ["md5", request(5, "salt")],
  ])("gets no answer if it asks for the forbidden method %s", async (method, answer) => {
    const { outcome, received } = await logIn("require_auth=scram-sha-256", [answer]);
    expect(outcome).toContain(`forbids its login method "${method}"`);
    expect(received).not.toMatch(/hunter2|md5/);
  });

  it("is refused if it skips its half of SCRAM", async () => {
    const { outcome } = await logIn("require_auth=scram-sha-256", [
      request(10, "SCRAM-SHA-256\0\0"),
      WELCOME,
    ]);
    expect(outcome).toContain('forbids its login method "none"');
  });

  it("is refused if it asks for Kerberos", async () => {
    const { outcome } = await logIn("", [request(7)]);
    expect(outcome).toContain("let this user log in with a password or a certificate");
  });
});
