import { readFileSync } from "node:fs";
import { etcdserverpb, v3electionpb, v3lockpb } from "@lattice/etcd-proto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  LocalCluster,
  startOneMember,
  type OneMember,
} from "../../../../../test/harness/clusters/local-cluster.ts";
import { until } from "../../../../../test/harness/until.ts";
import { methodInfoOf, ROUTES } from "../../src/http/gateway/routes.ts";
import { base64, HttpClient } from "./http-client.ts";

const header = expect.objectContaining({ revision: expect.stringMatching(/^\d+$/) as string }) as object;
const failure = (status: number, code: number, message: string): string =>
  `${status} ${JSON.stringify({ error: message, code, message })}`;

test("each route has a method, and each method that etcd's gateway offers has a route", () => {
  const { KV, Watch, Lease, Cluster, Maintenance, Auth } = etcdserverpb;
  const paths = [KV, Watch, Lease, Cluster, Maintenance, Auth, v3lockpb.Lock, v3electionpb.Election]
    .flatMap(({ typeName, methods }) => methods.map(({ name }) => `/${typeName}/${name}`))
    .filter((path) => path !== "/etcdserverpb.KV/RangeStream");
  expect(new Set(ROUTES.values())).toEqual(new Set(paths));
  expect(paths.filter((path) => methodInfoOf(path) === undefined)).toEqual([]);
});

describe("the gateway", () => {
  let one: OneMember;
  let http: HttpClient;
  beforeAll(async () => {
    one = await startOneMember();
    http = new HttpClient(one.member);
  });
  afterAll(() => one[Symbol.asyncDispose]());

  test("uses etcd's names, strings for 64-bit numbers, and no defaults", async () => {
    const id = "9223372036854775807";
    expect(await http.call("lease/grant", `{"TTL":90,"ID":${id}}`)).toEqual({ header, ID: id, TTL: "90" });
    const key = base64("a");
    const put = { request_put: { key, lease: id, unknown: 1 } };
    const compare = [{ key, target: "CREATE", create_revision: 0 }];
    const revision = expect.any(String) as string;
    const kv = { key, create_revision: revision, mod_revision: revision, version: "1", lease: id };
    expect(await http.call("kv/txn", { compare, success: [put, { requestRange: { key } }] })).toEqual({
      header,
      succeeded: true,
      responses: [{ response_put: { header } }, { response_range: { header, kvs: [kv], count: "1" } }],
    });
    expect(await http.call("maintenance/status", "")).not.toHaveProperty("release");
    expect((await http.ask("/v3beta/kv/lease/leases", "")).text).toContain(`"leases":[{"ID":"${id}"}]`);
  });

  test("sends a long list in parts", async () => {
    const values = Array.from({ length: 8 }, (_, at) => base64(String(at).repeat(300_000)));
    for (const [at, value] of values.entries()) await http.call("kv/put", { key: base64(`l/${at}`), value });
    const { headers, text } = await http.ask("/v3/kv/range", {
      key: base64("l/"),
      range_end: base64("l0"),
      limit: 7,
    });
    expect(headers["transfer-encoding"]).toBe("chunked");
    const kvs = values.slice(0, 7).map((value) => ({ value }));
    expect(JSON.parse(text)).toMatchObject({ header, kvs, more: true, count: "8" });
  });

  test.each([
    ["kv/range", "", failure(400, 3, "etcdserver: key is not provided")],
    ["kv/range", "{", failure(400, 3, "unexpected EOF")],
    ["kv/range", "key=a", failure(400, 3, "a request must be a JSON object")],
    ["kv/range", '{"key":"!!"}', /^400 .*invalid request: .*key/],
    ["kv/range", '{"key":"YQ==","limit":1.5}', /^400 .*invalid request: .*limit/],
    ["kv/range", '{"key":"YQ==","limit":9223372036854775808}', /^400 .*invalid request: .*limit/],
    [
      "kv/range",
      `{"a":${"[".repeat(600)}${"]".repeat(600)}}`,
      failure(400, 3, "the request has more than 512 levels: send less at once"),
    ],
    ["lease/revoke", '{"ID":4}', failure(404, 5, "etcdserver: requested lease not found")],
    [
      "kv/put",
      `{"key":"YQ==","value":"${"A".repeat(2_200_000)}"}`,
      failure(400, 3, "etcdserver: request is too large"),
    ],
    ["kv/put", `{"value":"${"A".repeat(3 << 20)}"}`, /^429 .*received message larger than max/],
    ["kv/put", `{"value":"${"A".repeat(5 << 20)}"}`, /^429 .*bytes of JSON/],
    ["watch", "x", /^400 {"error":{"grpc_code":3,"http_code":400,/],
    ["constructor", "", failure(404, 5, "Not Found")],
    ["kv/range", undefined, failure(501, 12, "Method Not Allowed")],
  ])("refuses a bad request (%#)", async (route, body, expected) => {
    // A client that asks to close the connection could lose an answer that comes while it is still sending.
    expect(await http.line(`/v3/${route}`, body, { connection: "keep-alive" })).toMatch(expected);
  });

  test("takes requests of a stream while it answers, and forgets a watch whose client has left", async () => {
    const key = base64("w");
    {
      using watch = http.stream("watch");
      watch.send({ create_request: { key, watch_id: 7, filters: ["NOPUT"] } });
      expect(await watch.next()).toEqual({ result: { header, watch_id: "7", created: true } });
      await http.call("kv/put", { key });
      await http.call("kv/deleterange", { key });
      expect(await watch.next()).toMatchObject({ result: { events: [{ type: "DELETE", kv: { key } }] } });
      watch.send({ progress_request: {} });
      expect(await watch.next()).toEqual({ result: { header, watch_id: "-1" } });
    }
    await until(async () => (await http.metrics())["etcd_debugging_mvcc_watcher_total"] === 0);
  });

  test("ends a stream with its error", async () => {
    using renewals = http.stream("lease/keepalive");
    renewals.send({ ID: 4 });
    expect(await renewals.next()).toEqual({ result: { header, ID: "4" } });
    renewals.send("]");
    expect(await renewals.next()).toMatchObject({ error: { code: 3, grpc_code: 3, http_code: 400 } });
    expect(await renewals.next()).toBeUndefined();
  });

  test("gives up a lock at the deadline, and withdraws its claim", async () => {
    const name = base64("lock");
    await http.call("lock/lock", { name });
    const late = await http.line("/v3/lock/lock", { name }, { "grpc-timeout": "50m" });
    expect(late).toBe(failure(504, 4, "context deadline exceeded"));
    const claims = { key: base64("lock/"), range_end: base64("lock0") };
    await until(async () => (await http.call("kv/range", claims))["count"] === "1");
  });

  test("passes headers with the prefix Grpc-Metadata- on", async () => {
    const session = { "grpc-metadata-lattice-session": "a".repeat(32), "grpc-metadata-lattice-seq": "1" };
    const put = () => http.call("kv/put", { key: base64("once") }, session);
    expect(await put()).toEqual(await put());
  });

  test("applies a write once if the headers of its session have no prefix", async () => {
    const session = { "lattice-session": "b".repeat(32), "lattice-seq": "1" };
    const put = () => http.call("kv/put", { key: base64("plain") }, session);
    expect(await put()).toEqual(await put());
  });

  test("refuses web pages unless their origin is allowed", async () => {
    const put = http.line("/v3/kv/put", { key: base64("a") }, { origin: "http://page.example" });
    expect(await put).toBe('403 pages of "http://page.example" are not allowed: add this origin to --cors\n');
  });
});

test("lists of hosts and origins decide who may ask", async () => {
  const httpAccess = { hosts: ["etcd.example", "::1"], origins: ["http://page.example"] };
  await using cluster = await LocalCluster.start(1, { httpAccess });
  const http = new HttpClient(cluster.get("m1").member);
  expect(await http.line("/version")).toMatch(/^421 the host "127.0.0.1" is not allowed/);
  expect((await http.ask("/version", undefined, { host: "[::1]:2379" })).status).toBe(200);
  const from = (origin: string) =>
    http.ask("/v3/kv/put", { key: "YQ==" }, { host: "etcd.example:1", origin });
  expect((await from("http://page.example")).headers["access-control-allow-origin"]).toBe(
    "http://page.example",
  );
  expect((await from("http://other.example")).status).toBe(403);
});

async function enableAuth(http: HttpClient): Promise<void> {
  await http.call("auth/user/add", { name: "root", password: "secret" });
  await http.call("auth/user/grant", { user: "root", role: "root" });
  await http.call("auth/enable");
}

test("a token in Authorization identifies the user, and health needs none", async () => {
  await using one = await startOneMember();
  const http = new HttpClient(one.member);
  await enableAuth(http);
  const { token } = await http.call("auth/authenticate", { name: "root", password: "secret" });
  const put = (headers = {}) => http.line("/v3/kv/put", { key: base64("a") }, headers);
  expect(await put()).toBe(failure(400, 3, "etcdserver: user name is empty"));
  expect(await put({ authorization: "x" })).toBe(failure(401, 16, "etcdserver: invalid auth token"));
  expect(await put({ authorization: token })).toMatch(/^200 /);
  expect(await http.line("/readyz")).toBe("200 ok\n");
});

test("with users, the gateway refuses a client certificate that has a common name", async () => {
  const read = (name: string): Buffer =>
    readFileSync(new URL(`../../../../wire/grpc-front/test/certificates/${name}`, import.meta.url));
  const tls = { key: read("server.key"), cert: read("server.crt"), clientCa: read("authority.crt") };
  await using cluster = await LocalCluster.start(1, {
    client: { host: "127.0.0.1", port: 0, tls },
    passwordCost: 4,
  });
  const alice = {
    ca: tls.clientCa,
    key: read("alice.key"),
    cert: read("alice.crt"),
    servername: "localhost",
  };
  const http = new HttpClient(cluster.get("m1").member, alice);
  await enableAuth(http);
  expect(await http.line("/v3/kv/range", { key: base64("a") })).toMatch(/^400 CommonName of client/);
  expect((await http.ask("/health")).status).toBe(200);
});

test("the gateway can be turned off", async () => {
  await using one = await startOneMember({ httpAccess: { hasGateway: false } });
  const http = new HttpClient(one.member);
  for (const prefix of ["v3", "v3beta"])
    expect((await http.ask(`/${prefix}/kv/range`, { key: base64("a") })).status).toBe(404);
  expect((await http.ask("/health")).status).toBe(200);
});
