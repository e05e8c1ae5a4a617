/** How flags, variables and files become the options of a member. Nothing is started. */
import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEtcdFlag } from "../../src/cluster/start/etcd-flags.ts";
import { parseFlagWords } from "../../src/cluster/start/flag-words.ts";
import { parseGoDurationMs } from "../../src/cluster/start/go-values.ts";
import { memberOptions } from "../../src/cluster/start/member-options.ts";
import { readSettings } from "../../src/cluster/start/read-settings.ts";
import { checkUnsupported } from "../../src/cluster/start/unsupported.ts";
import type { Environment } from "../../src/world.ts";
import { temporaryDirectory } from "../harness.ts";

const CERTIFICATES = join(import.meta.dirname, "../../../../packages/consensus/raft-net/test/certificates");
const etcdHelp = spawnSync("etcd", ["--help"], { encoding: "utf8" });

async function read(line: string, env: Environment = {}) {
  const words = line.split(" ").filter((word) => word !== "");
  const settings = await readSettings(parseFlagWords(words), env);
  const ignored = checkUnsupported(settings);
  return { ...(await memberOptions(settings)), ignored, warnings: settings.warnings };
}

function configFile(text: string): string {
  const path = join(temporaryDirectory(), "etcd.yml");
  writeFileSync(path, text);
  return path;
}

test.skipIf(etcdHelp.error !== undefined)("the table has every flag of the installed etcd", () => {
  const names = [...(etcdHelp.stdout + etcdHelp.stderr).matchAll(/^ +--([a-z0-9-]+)/gm)].map(
    ([, name]) => name!,
  );
  expect(names.length).toBeGreaterThan(70);
  expect(names.filter((name) => findEtcdFlag(name) === undefined)).toEqual([]);
});

describe("in etcd's way", () => {
  test("the defaults are etcd's", async () => {
    expect(await read("--like-etcd")).toMatchObject({
      name: "default",
      dataDirectory: "default.etcd",
      client: { host: "127.0.0.1", port: 2379, advertise: ["http://localhost:2379"] },
      peer: { host: "127.0.0.1", port: 2380, advertise: "http://localhost:2380" },
      initial: { members: { default: "http://localhost:2380" }, token: "etcd-cluster" },
    });
    expect(await read("", { ETCD_NAME: "a" })).toMatchObject({ dataDirectory: "a.etcd" });
  });

  test("flags have Go's syntax", async () => {
    const line =
      "-name a --name=b --data-dir= -enable-v2=false --max-txn-ops 500 --quota-backend-bytes=0 --pre-vote";
    expect(await read(`${line} --experimental-watch-progress-notify-interval=1m30s`)).toMatchObject({
      ...{ name: "b", dataDirectory: "b.etcd", txnOpsMax: 500, quotaBytes: undefined },
      ...{ watchProgressMs: 90_000, ignored: ["--pre-vote"] },
    });
    const durations = ["0", "1.5h", "250ms", "2000us", "5", "1d", "-1s", "s"];
    expect(durations.map(parseGoDurationMs)).toEqual([0, 5_400_000, 250, 2, ...Array.from({ length: 4 })]);
  });

  test("flags and gates ask for checks of the state", async () => {
    const checksOf = async (line: string) => (await read(line)).stateChecks;
    expect(await checksOf("--corrupt-check-time=0s --compact-hash-check-time=5s")).toEqual({
      isBeforeServing: false,
    });
    const all = { everyMs: 7_200_000, afterCompactionMs: 60_000, isBeforeServing: true };
    for (const on of [
      "--experimental-initial-corrupt-check --experimental-compact-hash-check-enabled",
      "--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true",
    ])
      expect(await checksOf(`--experimental-corrupt-check-time=2h ${on}`)).toEqual(all);
  });

  test("each URL has its own scheme, and is bound once", async () => {
    const urls = "http://localhost:1,http://127.0.0.1:1,https://[::1]:2,unix://a:3,unixs:///run/b";
    const { client, moreClients, warnings } = await read(`--listen-client-urls ${urls} --auto-tls`);
    expect([client, ...moreClients!].map(({ host, port, tls }) => [host, port, tls !== undefined])).toEqual([
      ["127.0.0.1", 1, false],
      ["::1", 2, true],
      ["./a:3", 0, false],
      ["/run/b", 0, true],
    ]);
    expect(client.advertise).toEqual(urls.split(","));
    expect(warnings).toEqual([
      "clients need neither TLS nor a certificate at http://127.0.0.1:1, unix://a:3",
    ]);
  });

  test("the gates of etcd 3.7 are accepted", async () => {
    const options = await read("--feature-gates=FastLeaseKeepAlive=false,PriorityRequest=true");
    expect(options.name).toBe("default");
  });

  test("obsolete flags are reported as ignored, except one that names a file", async () => {
    const { ignored } = await read("-v=2 --peer-election-timeout=500", { ETCD_SNAPSHOT: "/backup.db" });
    expect(ignored).toEqual(["--peer-election-timeout", "--v"]);
    await expect(read("--config=etcd.yml")).rejects.toThrow("--config");
  });

  test("numbers, sockets and keys have all of etcd's forms", async () => {
    const path = configFile(
      "experimental-snapshot-catch-up-entries: 7\nquota-backend-bytes: 8_000_000\nlisten-client-urls: unix:/run/e",
    );
    expect(await read(`--config-file ${path}`)).toMatchObject({
      tailCount: 7,
      quotaBytes: 8_000_000,
      client: { host: "/run/e" },
    });
    expect(await read("--max-txn-ops 0x100")).toMatchObject({ txnOpsMax: 256 });
    await expect(read("--max-txn-ops 0b12")).rejects.toThrow("is not a whole number");
  });

  test("a URL writes a zone after %25, and a socket gets it after %", async () => {
    const url = "http://[fe80::1%25eth0]";
    const { client, peer } = await read(
      `--listen-client-urls ${url}:1 --listen-peer-urls ${url}:2 --initial-advertise-peer-urls ${url}:3`,
    );
    expect(client).toMatchObject({ host: "fe80::1%eth0", advertise: [`${url}:1`] });
    expect(peer).toMatchObject({ host: "fe80::1%eth0", advertise: `${url}:3` });
  });

  test("two spellings of an IPv6 address mean the same", async () => {
    const {
      client,
      moreClients = [],
      peer,
    } = await read("--listen-client-urls http://[::1]:1,http://[0::1]:1 --listen-peer-urls http://[0::0]:2");
    expect([client, ...moreClients].map(({ host }) => host)).toEqual(["::1"]);
    expect(peer.advertise).toBe("http://localhost:2");
  });

  test("an added member asks the others that have started", async () => {
    const cluster = "a=http://a:1,a=http://a:2,=http://b:1,c=http://c:1";
    const options = await read(`--name c --initial-cluster ${cluster} --initial-cluster-state existing`);
    expect(options).toMatchObject({ join: ["http://a:1", "http://a:2"], peer: { advertise: "http://c:1" } });
    expect(options.initial).toBeUndefined();
  });

  test.each([
    ["--auto-compaction-retention 2", { mode: "periodic", retentionMs: 7_200_000 }],
    ["--auto-compaction-retention 30m", { mode: "periodic", retentionMs: 1_800_000 }],
    [
      "--auto-compaction-retention 1000 --auto-compaction-mode revision",
      { mode: "revision", revisions: 1000 },
    ],
    ["--auto-compaction-retention 0 --auto-compaction-mode revision", undefined],
  ])("%s", async (line, expected) => {
    expect((await read(line)).autoCompaction).toEqual(expected);
  });

  test("a request size beyond the limits is lowered, with a warning", async () => {
    const { requestBytesMax, warnings } = await read("--max-request-bytes 33554432");
    expect(requestBytesMax).toBe(31 << 20);
    expect(warnings).toEqual([expect.stringMatching(/just under 2 MiB, and a request to 31 MiB$/)]);
  });

  test.each([
    ["localhost", true],
    ["127.0.0.1", true],
    ["member", false],
    ["a.example,::1", false],
  ])("--client-cert-allowed-hostname %s admits a certificate for localhost: %s", async (hosts, expected) => {
    const cert = `${CERTIFICATES}/member.crt`;
    const key = `${CERTIFICATES}/member.key`;
    const tls = `--cert-file ${cert} --key-file ${key} --trusted-ca-file ${cert}`;
    const { client } = await read(
      `--listen-client-urls https://[::1]:1 ${tls} --client-cert-allowed-hostname ${hosts}`,
    );
    expect(client.tls!.admits!(new X509Certificate(readFileSync(cert)))).toBe(expected);
  });

  test("a file replaces flags and variables, except our own flags", async () => {
    const path = configFile(`
name: filed
data-dir:
proxy: off
force-new-cluster: no
quota-backend-bytes: 8589934592
experimental-watch-progress-notify-interval: 5000000000
listen-client-urls: https://127.0.0.1:1
cipher-suites: [TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, TLS_RSA_WITH_AES_128_CBC_SHA]
client-transport-security:
  cert-file: ${CERTIFICATES}/member.crt
  key-file: ${CERTIFICATES}/member.key
peer-transport-security:
`);
    const options = await read("--name flagged --lease-reads", {
      ETCD_CONFIG_FILE: path,
      ETCD_DATA_DIR: "d",
    });
    expect(options).toMatchObject({
      dataDirectory: "filed.etcd",
      quotaBytes: 2 ** 33,
      watchProgressMs: 5_000,
    });
    expect(options.leaseReads).toBeDefined();
    expect(options.client.tls?.policy?.ciphers).toMatch(/:ECDHE-RSA-CHACHA20-POLY1305:AES128-SHA$/);
    expect(options.warnings).toEqual([expect.stringMatching(/ETCD_DATA_DIR, --name$/)]);
  });

  test.each([
    ["name: [", "is not valid YAML"],
    ["just text", "is not a configuration file"],
    ["peer-transport-security:\n  allowed-cn: [a]", "peer-transport-security.allowed-cn in"],
    ["client-transport-security:\n  allowed-cn: [a]", "allowed-cn is not supported"],
    ["name:\n  a: b", "must be a value"],
    ["discovery-config:\n  token: t", /^discovery-config.token in .* is not supported: list the members/],
    ["discovery-config:\n  client:\n    endpoints: [a]\n  token:", "is not supported: list the members"],
    ["Discovery-SRV: example.org", "is not supported: list the members"],
    ["initial_cluster: a=http://a:1", 'did you mean "initial-cluster"'],
    ["colour: red", "is not a known setting; correct or remove it"],
    ["quota-backend-byte: 5", 'did you mean "quota-backend-bytes"'],
    ["enable-grpc-gatway: false", 'did you mean "enable-grpc-gateway"'],
    ["peer-transport-security:\n  client-cert-auth: true\npeer-transport-security:", "keys must be unique"],
    ["datadir: d", 'did you mean "data-dir"'],
    ["cluster:\n  initial-cluster: a=http://a:1", "is not a known setting"],
    ["etcd:\n  initial-cluster: a=http://a:1", "is not a known setting"],
    ["client-transport-securty:\n  client-cert-auth: true", "is not a known setting"],
    ["peer-transport-security:\n  peer-client-cert-auth: true", "is not a known setting"],
    ["client-transport-security:\n  ca-file: ca", "is not a known setting"],
    ["ClientTLSInfo:\n  CRLFile: list", "is not a known setting"],
  ])("the file %j is refused", async (text, error) => {
    await expect(read(`--config-file ${configFile(text)}`)).rejects.toThrow(error);
  });
});

test("a file cannot silently replace a setting that has an effect", async () => {
  const file = `--config-file ${configFile("name: a\nforce-new-cluster: false")}`;
  for (const flag of [
    "--force-new-cluster",
    "--initial-cluster=a=http://a:1",
    "--data-dir=d",
    "--enable-grpc-gateway=false",
    "--auth-token-ttl=5",
    "--quota-backend-bytes=5",
  ])
    await expect(read(`${file} ${flag}`)).rejects.toThrow("would be ignored, because");
  await expect(read(file, { ETCD_CLIENT_CERT_AUTH: "1" })).rejects.toThrow("move it into the file");
  const harmless = "--name=b --initial-cluster-state=new --client-cert-auth=false --max-wals=1";
  expect(await read(`${file} ${harmless}`)).toMatchObject({ name: "a", forcesNewCluster: false });
});

test("settings that ask for nothing, and the variables of Kubernetes and scripts, are accepted", async () => {
  const path = configFile(`
Name: a
discovery-config: { token: "", client: { endpoints: [], dial-timeout: 2000000000, secure: { insecure-transport: true } } }
client-transport-security: { ca-file: "", allowed-cn: [], skip-client-san-verification: true }
ClientTLSInfo: { CertFile: "", ClientCertAuth: false }
socket-options: { reuse-port: true }
warning-apply-duration: 5000000
`);
  expect(await read(`--config-file ${path}`)).toMatchObject({ name: "a", slowApplyMs: 5 });
  const names =
    `PORT PORT_2379_TCP SERVICE_HOST CLUSTER_SERVICE_HOST CLUSTER_DOMAIN INITIAL_CLUSTER_SIZE HOST CERT KEY
    CACERT ENDPOINTS PEER_PORT DATA CONF_FILE_DIR CLIENT_PORT ON_K8S HOME USER NAMESPACE DISCOVERY_PORT
    CONF_FILE CONF_DIR DEFAULT_CONF_DIR BASE_DIR BIN_DIR TMP_DIR VOLUME_DIR SNAPSHOTS_DIR INIT_SNAPSHOTS_DIR
    SNAPSHOT_HISTORY_LIMIT INIT_SNAPSHOT_FILENAME NEW_MEMBERS_ENV_FILE DAEMON_USER DAEMON_GROUP ROOT_PASSWORD
    START_FROM_SNAPSHOT DISASTER_RECOVERY DISABLE_STORE_MEMBER_ID DISABLE_PRESTOP ACTIVE_ENDPOINTS`.split(
      /\s+/,
    );
  const { warnings } = await read(
    "--like-etcd",
    Object.fromEntries(names.map((name) => [`ETCD_${name}`, "x"])),
  );
  expect(warnings).toEqual([expect.stringMatching(/^unknown variables are ignored/)]);
});

test("with --data, etcd's flags count and its variables do not", async () => {
  const options = await read("--name a --data d --max-txn-ops 9 --max-concurrent-streams 4294967295", {
    ETCD_NAME: "b",
    ETCD_MAX_WALS: "5",
  });
  expect(options).toMatchObject({ name: "a", txnOpsMax: 9, streamsMax: 2 ** 32 - 1, initial: undefined });
  expect(options.warnings).toEqual([expect.stringContaining("ETCD_NAME, ETCD_MAX_WALS")]);
});

test.each<[string, string, Environment?]>([
  ["--name a", "ETCD_NAME and --name are both set", { ETCD_NAME: "a" }],
  ["", "ETCD_DISCOVERY_SRV is not supported: list the members", { ETCD_DISCOVERY_SRV: "example.org" }],
  ["", 'ETCD_AUTO_TLS: "yes" is not true or false', { ETCD_AUTO_TLS: "yes" }],
  ["--name a --data d", "ETCD_FORCE_NEW_CLUSTER would be ignored", { ETCD_FORCE_NEW_CLUSTER: "true" }],
  ["--name a --data d", "ETCD_TRUSTED_CA_FILE would be ignored", { ETCD_TRUSTED_CA_FILE: "ca" }],
  ["--name a --data d", "ETCD_TLS_MAX_VERSION would be ignored", { ETCD_TLS_MAX_VERSION: "TLS1.2" }],
  ["--like-etcd", "did you mean ETCD_ENABLE_GRPC_GATEWAY?", { ETCD_ENABLE_GRPC_GATWAY: "false" }],
  ["--like-etcd", "did you mean ETCD_INITIAL_CLUSTER?", { ETCD_INITAL_CLUSTER: "a=http://a:1" }],
  ["--like-etcd", "did you mean ETCD_DATA_DIR?", { ETCD_DATADIR: "d" }],
  ["--like-etcd", "did you mean ETCD_CLIENT_CERT_AUTH?", { ETCD_CLIENT_CERT_AUHT: "true" }],
  [
    "--auto-tls --listen-client-urls https://a:1 --listen-client-http-urls http://a:2 --enable-grpc-gateway=false",
    "would also serve gRPC without TLS",
  ],
  ["--peer-crl-file a", "--peer-crl-file is not supported"],
  ["--peer-cert-allowed-cn a", "--peer-cert-allowed-cn needs --peer-trusted-ca-file"],
  ["--data-dri x", 'did you mean "--data-dir"'],
  ["--auto-tls true", "write --FLAG=true"],
  ["--data-dir --name a", "--data-dir needs a value"],
  ["--name a --name b --data d", "--name is given twice"],
  ["--name a --data d --data-dir e", "use either --data or --data-dir"],
  ["--listen-client-urls 127.0.0.1:1", '"127.0.0.1:1" is not a URL'],
  ["--listen-client-urls https://127.0.0.1:1", "needs --cert-file"],
  ["--listen-peer-urls unix://a:1", "use an address with a port"],
  ["--peer-auto-tls --peer-client-cert-auth", "member certificates need TLS"],
  ["--initial-cluster-state old", "is not new or existing"],
  ["--feature-gates Magic=true", '"Magic" is not a known gate'],
  ["--grpc-keepalive-timeout 20", "is not a duration"],
  ["--auto-compaction-mode revision --auto-compaction-retention 1h", "is not a number of revisions"],
  ["--cipher-suites TLS_FAST", "is not a known cipher suite"],
  ["--tls-min-version TLS1.3 --tls-max-version TLS1.2", "allows only TLS 1.3"],
  ["--auth-token jwt,sign-method=none", 'sign-method in --auth-token: "none" is not RS256'],
  ["--auth-token jwt,sign-method=RS256,pub-key=nope", 'the file "nope" does not exist'],
  ["--auth-token simple,ttl=5s", '"ttl=5s" has no effect on simple tokens'],
  ["--bcrypt-cost 3", "use 4 to 12"],
  ["--bcrypt-cost 13", "use 4 to 12"],
  ["--like-etcd --election-timeout 9999999999", "is out of range"],
  ["--name a --data d --join a:1 --initial-cluster-state old", "is not new or existing"],
  ["--name a --data d --store s=core:kvstore --store s=core:logstore", '--store gives "s" two types'],
])("%j is refused: %s", async (line, text, env) => {
  await expect(read(line, env)).rejects.toThrow(text);
});

test.each([
  ["--like-etcd", false],
  ["--like-etcd --client-cert-auth", true],
  ["--name a --data d --join a:1", true],
])("with a CA for clients and %s, common names are users: %s", async (line, isCommonNameUser) => {
  const cert = `${CERTIFICATES}/member.crt`;
  const key = `${CERTIFICATES}/member.key`;
  const tls = `--cert-file ${cert} --key-file ${key} --trusted-ca-file ${cert}`;
  expect(await read(`${line} ${tls} --listen-client-urls https://[::1]:1`)).toMatchObject({
    isCommonNameUser,
  });
});

test("the settings of passwords and tokens are obeyed", async () => {
  expect(await read("--bcrypt-cost 12")).toMatchObject({ passwordCost: 17, warnings: [] });
  const jwt = "--auth-token-ttl 20 --auth-token jwt,sign-method=RS256";
  expect((await read(jwt)).jwt?.ttlMs).toBe(20_000);
  expect((await read(`${jwt},ttl=1m`)).jwt?.ttlMs).toBe(60_000);
});

test("the gateway is on unless a flag or a file turns it off", async () => {
  const file = `--config-file ${configFile("enable-grpc-gateway: false")}`;
  const lines = ["--like-etcd", "--enable-grpc-gateway", "--enable-grpc-gateway=false", file];
  const options = await Promise.all(lines.map((line) => read(line)));
  expect(options.map(({ httpAccess }) => httpAccess!.hasGateway)).toEqual([true, true, false, false]);
});
