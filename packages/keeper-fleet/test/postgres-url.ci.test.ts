import { describe, expect, it } from "vitest";
import { PostgresUrl } from "../src/engines/postgres-url.ts";

const BASE = "postgres://ann:hunter2@db.invalid/keeper";

function refusalOf(url: string, env: NodeJS.ProcessEnv = {}): string {
  try {
    return `accepted as ${new PostgresUrl(url, env).name}`;
  } catch (error) {
    expect(error).toMatchObject({
      code: "invalid-argument",
      message: expect.not.stringMatching(/hunter|\n/),
    });
    return (error as Error).message;
  }
}

describe("the URL of a database", () => {
  it.each([
    "sslmode=require&channel_binding=require",
    "sslmode=require&options=endpoint%3Dep-1&connect_timeout=30",
    "sslmode=verify-full&sslrootcert=system&sslnegotiation=direct",
    "sslmode=verify-full&target_session_attrs=read-write",
    "sslmode=require&gssencmode=disable&client_encoding=utf8&",
    "ssl=true",
  ])("may end in ?%s, as providers print it", (query) => {
    const { name, tls } = new PostgresUrl(`${BASE}?${query}`, {});
    expect([name, tls.attempts]).toEqual(["the database db.invalid/keeper", [true]]);
  });

  it.each([
    ["ssl_mode=verify-full", 'unknown parameter "ssl_mode"; did you mean "sslmode"?'],
    ["SSLMODE=verify-full", 'did you mean "sslmode"?'],
    ["pgbouncer=true", 'unknown parameter "pgbouncer": remove it'],
    ["constructor=", "unknown parameter"],
    ["sslmode", "needs a URL like"],
    ["sslmode=", "invalid sslmode"],
    ["sslmode=require?sslrootcert=a", "invalid sslmode"],
    ["user=a%00options", "needs a URL like"],
    ["host=a,b", "give one host"],
    ["host=run/postgresql", "absolute path"],
    ["port=65536", "from 1 to 65535"],
    ["connect_timeout=5s", "number of seconds"],
    ["require_auth=scram", "list some of"],
    ["require_auth=md5,!none", "list some of"],
    ["gssencmode=require", "use one of disable, prefer"],
    ["sslcertmode=require", "use one of allow, disable"],
    ["sslcrldir=/lists", "give that as sslcrl"],
    ["requirepeer=postgres", "invalid requirepeer"],
    ["service=keeper", "into the URL"],
    ["target_session_attrs=standby", "use one of any"],
    ["options=-csynchronous_commit%3Doff", "the keeper sets itself"],
    ["sslmode=require&sslcrl=list", "needs sslmode=verify-full"],
    ["ssl_min_protocol_version=TLSv1.3&ssl_max_protocol_version=TLSv1.2", "is below TLSv1.3"],
    ["sslmode=disable&ssl=true", "would need TLS"],
    ["host=/run&sslmode=verify-full", "a Unix socket has no TLS"],
    ["host=/run&channel_binding=require", "would need TLS"],
  ])("must not end in ?%s", (query, text) => {
    expect(refusalOf(`${BASE}?${query}`)).toContain(text);
  });

  it.each([
    "postgres://ann:12/hunter@db.invalid/keeper",
    "postgres://ann:a@hunter/2@db.invalid/keeper",
    "postgres://ann:12?hunter=2@db.invalid/keeper",
    "postgres://ann:hunter2/keeper",
    "postgres://db.invalid/keeper?password=a&hunter=2",
    "postgres://db.invalid/keeper?sslmode=require;password=hunter2",
    "postgres://db.invalid/keeper?sslkey=-----BEGIN%0Ahunter2",
    "host=db.invalid password=hunter2",
  ])("%s is refused without showing the password", (url) => {
    expect(refusalOf(url)).not.toContain("accepted");
  });

  it.each(["a@b", "a:b+c", "a#b", "100%"])("may have the password %s as it is", (password) => {
    for (const url of [BASE.replace("hunter2", password), `${BASE}?password=${password}`])
      expect(new PostgresUrl(url, {}).parameters.password).toBe(password);
  });

  it("may name an IPv6 address", () => {
    const url = new PostgresUrl("postgres://ann@[::1]:5433/keeper", {});
    expect(url).toMatchObject({ host: "::1", port: 5433, name: "the database [::1]:5433/keeper" });
  });
});

describe("a variable of psql", () => {
  it.each([
    ["PGSSLMODE", "verify_full", "the variable PGSSLMODE: use one of"],
    ["PGGSSENCMODE", "require", "the variable PGGSSENCMODE"],
    ["PGREQUIRESSL", "1", "use sslmode instead"],
    ["PGSERVICE", "keeper", "the variable PGSERVICE"],
    ["PGREPLICATION", "database", "the variable PGREPLICATION"],
    ["PGSSL_MODE", "require", 'unknown variable PGSSL_MODE; did you mean "PGSSLMODE"?'],
    ["PGCHANNEL_BINDING", "require", 'did you mean "PGCHANNELBINDING"?'],
  ])("%s=%s is refused", (variable, value, text) => {
    expect(refusalOf(BASE, { [variable]: value })).toContain(text);
  });

  it("has no effect if it is empty, or if the URL overrides it", () => {
    const env = { PGSSLMODE: "wrong", PGSERVICE: "", PGPASSFILE: "/passwords" };
    expect(new PostgresUrl(`${BASE}?sslmode=disable`, env).tls.attempts).toEqual([false]);
    expect(refusalOf("postgres://ann@db.invalid/keeper?sslmode=disable", env)).toContain("reads no passfile");
  });

  it("is not confused with those of other programs", () => {
    const names = [
      "PGDATA",
      "PG_VERSION",
      "PG_PORT",
      "PGBOUNCER_PORT",
      "PGPOOL_SERVICE_HOST",
      "PGSERVICEFILE",
    ];
    expect(refusalOf(BASE, Object.fromEntries(names.map((name) => [name, "a"])))).toContain("accepted");
  });
});
