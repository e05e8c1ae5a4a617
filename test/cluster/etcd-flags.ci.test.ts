/** Member processes that are started as etcd would be, through a link of that name. */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { parseEnv } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../harness/until.ts";
import {
  calls,
  EtcdClient,
  etcdserverpb,
  freePorts,
  GrpcChannel,
} from "../../packages/proof/testkit/src/clusters/index.ts";
import { InProcessCommand } from "../harness/daemons/in-process-command.ts";

const ENTRY = join(import.meta.dirname, "../../apps/cli/dist/lattice.js");
const PKI = join(import.meta.dirname, "../../packages/consensus/raft-net/test/certificates");
const CLIENT_PKI = join(import.meta.dirname, "../../packages/wire/grpc-front/test/certificates");
/** The timeout of clients, which no stall of the machine reaches. */
const PATIENCE = "2m";
const has = (program: string): boolean => spawnSync(program, ["--help"]).error === undefined;

type Variables = NodeJS.Dict<string>;

class Process {
  text = "";
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown[]>;

  constructor(child: ChildProcessWithoutNullStreams) {
    this.#child = child;
    this.#closed = once(child, "close");
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk: Buffer) => (this.text += String(chunk)));
  }

  async prints(pattern: RegExp): Promise<this> {
    await until(() => expect(pattern.test(this.text) || this.#child.exitCode !== null).toBe(true));
    expect(this.text).toMatch(pattern);
    return this;
  }

  /** Resolves with the exit code. */
  async end(signal: NodeJS.Signals): Promise<unknown> {
    this.#child.kill(signal);
    return (await this.#closed)[0];
  }
}

/** A working directory with the link in it. */
class Host {
  readonly directory = mkdtempSync(join(tmpdir(), "lattice-"));
  readonly link = join(this.directory, "etcd");
  readonly #processes: Process[] = [];

  constructor() {
    symlinkSync(ENTRY, this.link);
    onTestFinished(async () => {
      await Promise.all(this.#processes.map((each) => each.end("SIGKILL")));
      rmSync(this.directory, { recursive: true });
    });
  }

  start(program: string, argv: readonly string[], env: Variables = {}): Process {
    const started = new Process(
      spawn(program, argv, { cwd: this.directory, env: { PATH: process.env["PATH"], ...env } }),
    );
    this.#processes.push(started);
    return started;
  }

  member(argv: readonly string[], env: Variables = {}): Promise<Process> {
    return this.start(process.execPath, [this.link, ...argv], env).prints(/is the leader|follows/);
  }

  run(program: string, ...argv: string[]): string {
    const env = { ...process.env, ETCDCTL_DIAL_TIMEOUT: PATIENCE, ETCDCTL_COMMAND_TIMEOUT: PATIENCE };
    const { stdout, stderr } = spawnSync(program, argv, { cwd: this.directory, env, encoding: "utf8" });
    return stdout + stderr;
  }

  /** Runs in this process, so its paths must be absolute. */
  async cluster(...argv: string[]): Promise<string> {
    const hasNoNeed = argv[0] === "start" || argv.some((word) => word.startsWith("--timeout"));
    const timeout = hasNoNeed ? [] : ["--timeout", PATIENCE];
    const { out, err } = await new InProcessCommand(["cluster", ...argv, ...timeout], { env: {} }).answer;
    return out + err;
  }
}

async function urls(scheme: string, count: number): Promise<string[]> {
  return (await freePorts(count)).map((port) => `${scheme}://127.0.0.1:${port}`);
}

async function logIn(url: string): Promise<string> {
  using channel = new GrpcChannel(new URL(url).host);
  const request = etcdserverpb.AuthenticateRequest.toBinary({ name: "root", password: "secret" });
  const answer = await channel.unary("/etcdserverpb.Auth/Authenticate", request);
  return etcdserverpb.AuthenticateResponse.fromBinary(answer).token;
}

/** Resolves with a fact of the connection, by default its cipher suite, or with "refused". */
function handshake(
  url: string,
  options: ConnectionOptions,
  fact = (socket: TLSSocket): string => socket.getCipher().standardName,
): Promise<string> {
  return new Promise((resolve) => {
    const where = { host: "127.0.0.1", port: Number(new URL(url).port), ALPNProtocols: ["h2"] };
    const socket = connect({ ...where, rejectUnauthorized: false, ...options }, () => {
      resolve(fact(socket));
      socket.destroy();
    });
    socket.on("error", () => resolve("refused"));
  });
}

describe("a link named etcd", () => {
  test("explains itself, and leaves etcd's data alone", async () => {
    const host = new Host();
    const etcd = (...argv: string[]) => host.run(process.execPath, host.link, ...argv);
    expect(etcd("--version")).toMatch(/^etcd Version: 3\.\d+\.\d+\nLattice Version: /);
    expect(etcd("-h")).toContain("--initial-cluster-state STATE");
    mkdirSync(join(host.directory, "default.etcd/member/wal"), { recursive: true });
    const [client, peer] = await urls("http", 2);
    expect(etcd(`--listen-client-urls=${client}`, `--listen-peer-urls=${peer}`)).toMatch(
      /^error: default.etcd holds etcd's data.*lattice cluster snapshot restore.*lattice cluster import"\n$/,
    );
    expect(readdirSync(join(host.directory, "default.etcd"))).toEqual(["member"]);
  });

  test("starts from an environment file, and takes its Unix socket back after a crash", async () => {
    const host = new Host();
    const [client, peer] = await freePorts(2);
    const env = parseEnv(`
ETCD_NAME=one
ETCD_LISTEN_CLIENT_URLS="http://localhost:${client},unix://${host.directory}/socket"
ETCD_LISTEN_PEER_URLS="http://localhost:${peer}"
ETCD_INITIAL_ADVERTISE_PEER_URLS="http://localhost:${peer}"
ETCD_INITIAL_CLUSTER="one=http://127.0.0.1:${peer}"
ETCD_MAX_WALS="5"
`);
    const first = await host.member([], env);
    expect(first.text).toContain("have no effect in Lattice: ETCD_MAX_WALS\n");
    expect(await host.cluster("put", "k", "v", "--endpoints", `localhost:${client}`)).toBe("");
    await first.end("SIGKILL");
    // Administrators keep this variable up to date when members change.
    const second = await host.member([], {
      ...env,
      ETCD_INITIAL_CLUSTER: `${env["ETCD_INITIAL_CLUSTER"]},two=http://two:1`,
    });
    expect(await host.cluster("get", "k", "--endpoints", `unix://${host.directory}/socket`)).toBe("v\n");
    expect(await second.end("SIGTERM")).toBe(0);
    expect(readdirSync(host.directory).toSorted()).toEqual(["etcd", "one.etcd"]);
  });

  test.skipIf(!has("python3") || process.platform !== "linux")(
    "tells systemd when it is ready, logs with times, and outlives an output that is full",
    async () => {
      const host = new Host();
      const [client, peer] = await urls("http", 2);
      const listener = `import socket
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); s.bind("notify")
print("bound", flush=True); print(s.recv(99).decode(), flush=True)`;
      const systemd = await host.start("python3", ["-c", listener]).prints(/bound/);
      const env = { NOTIFY_SOCKET: join(host.directory, "notify") };
      const flags = ["--listen-client-urls", client!, "--listen-peer-urls", peer!, "--log-format=json"];
      const argv = [process.execPath, host.link, ...flags, "--log-outputs=stdout,stderr"];
      const member = await host
        .start("sh", ["-c", 'exec "$@" >/dev/full', "sh", ...argv], env)
        .prints(/is the leader/);
      await systemd.prints(/READY=1/);
      expect(await host.cluster("member", "list", "--endpoints", client!)).toContain(client);
      expect(await host.cluster("put", "k", "v", "--endpoints", client!)).toBe("");
      expect(await member.end("SIGTERM")).toBe(0);
      for (const line of member.text.trimEnd().split("\n"))
        expect(line).toMatch(/^\{"time":"\d{4}-[\d-]+T[\d:.]+Z","level":"\w+","text":".+"\}$/);
    },
  );

  test("runs kubeadm's command line", async () => {
    const host = new Host();
    const [a, b, peerA, peerB] = await urls("https", 4);
    const metrics = await urls("http", 2);
    const kubeadm = (name: string, [client, peer, health]: (string | undefined)[]) =>
      `--advertise-client-urls=${client} --cert-file=${PKI}/member.crt --client-cert-auth=true --data-dir=${name}
      --experimental-initial-corrupt-check=true --feature-gates=InitialCorruptCheck=true
      --experimental-watch-progress-notify-interval=5s --initial-advertise-peer-urls=${peer}
      --initial-cluster=a=${peerA},b=${peerB} --key-file=${PKI}/member.key --listen-client-urls=${client},unixs://${name}:0
      --listen-metrics-urls=${health} --listen-peer-urls=${peer} --name=${name} --peer-cert-file=${PKI}/member.crt
      --peer-client-cert-auth=true --peer-key-file=${PKI}/member.key --peer-trusted-ca-file=${PKI}/cluster.crt
      --snapshot-count=10000 --trusted-ca-file=${PKI}/cluster.crt`.split(/\s+/);
    const suite = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
    await Promise.all([
      host.member([
        ...kubeadm("a", [a, peerA, metrics[0]]),
        `--cipher-suites=${suite}`,
        "--tls-max-version=TLS1.2",
      ]),
      host.member([...kubeadm("b", [b, peerB, metrics[1]]), "--client-cert-allowed-hostname=localhost"]),
    ]);
    const as = (who: string) => [
      "--cacert",
      `${PKI}/cluster.crt`,
      "--cert",
      `${PKI}/${who}.crt`,
      "--key",
      `${PKI}/${who}.key`,
    ];
    expect(await host.cluster("put", "k", "v", "--endpoints", a!, ...as("member"))).toBe("");
    // Only a process of its own finds a socket in the host's directory by this name.
    const overSocket = ["cluster", "get", "k", "--endpoints", "unixs://b:0", "--timeout", PATIENCE];
    expect(host.run(process.execPath, ENTRY, ...overSocket, ...as("member"))).toBe("v\n");
    expect(await host.cluster("get", "k", "--endpoints", b!, "--timeout", "1s", ...as("stranger"))).toMatch(
      /^error: /,
    );
    for (const path of ["/livez", "/readyz", "/health?serializable=true"])
      await until(async () => expect((await fetch(metrics[0] + path)).status).toBe(200));
    const own = { cert: readFileSync(`${PKI}/member.crt`), key: readFileSync(`${PKI}/member.key`) };
    for (const url of [a!, peerA!]) {
      expect(await handshake(url, own)).toBe(suite);
      expect(await handshake(url, { ...own, minVersion: "TLSv1.3" })).toBe("refused");
    }
  });

  test("follows a renewed certificate, and admits only allowed names", async () => {
    const host = new Host();
    const [client, peer] = await urls("https", 2);
    const install = (from: string, ...kinds: string[]) => {
      for (const kind of kinds) copyFileSync(`${from}.${kind}`, join(host.directory, kind));
    };
    install(`${PKI}/member`, "crt", "key");
    const authority = `${CLIENT_PKI}/authority.crt`;
    const tls = (prefix: string) => [
      `--${prefix}cert-file=crt`,
      `--${prefix}key-file=key`,
      `--${prefix}trusted-ca-file=${authority}`,
    ];
    await host.member([
      ...[`--listen-client-urls=${client}`, ...tls(""), "--client-cert-allowed-hostname=a.example"],
      ...[`--listen-peer-urls=${peer}`, ...tls("peer-"), "--peer-cert-allowed-cn=alice"],
    ]);
    const nameOf = (socket: TLSSocket) => String(socket.getPeerCertificate().subject.CN);
    const shown = () => Promise.all([client!, peer!].map((url) => handshake(url, {}, nameOf)));
    install(`${CLIENT_PKI}/server`, "crt");
    expect(await shown()).toEqual(["member", "member"]);
    install(`${CLIENT_PKI}/server`, "key");
    expect(await shown()).toEqual(["server", "server"]);

    const alice = [
      `--cacert=${authority}`,
      `--cert=${CLIENT_PKI}/alice.crt`,
      `--key=${CLIENT_PKI}/alice.key`,
    ];
    expect(await host.cluster("put", "k", "v", "--endpoints", client!, "--timeout=1s", ...alice)).toMatch(
      /^error: /,
    );
    const [ownClient, ownPeer] = await freePorts(2);
    const joinAs = (who: string) =>
      host.cluster(
        ...[
          "start",
          "--name=b",
          `--data=${host.directory}/b`,
          `--client=127.0.0.1:${ownClient}`,
          `--peer=127.0.0.1:${ownPeer}`,
        ],
        ...[`--join=${peer}`, `--peer-trusted-ca-file=${authority}`],
        ...[`--peer-cert-file=${CLIENT_PKI}/${who}.crt`, `--peer-key-file=${CLIENT_PKI}/${who}.key`],
      );
    expect(await joinAs("alice")).toContain("add it first");
    expect(await joinAs("server")).toContain("no member of the cluster answers");
  });

  test.skipIf(!has("etcdctl"))(
    "joins with the output of etcdctl member add, and restarts with it",
    async () => {
      const host = new Host();
      const [a, b] = await urls("http", 2);
      const [peerA, peerB] = await urls("https", 2);
      const flags = (client = "", peer = "") => [
        "--listen-client-urls",
        client,
        "--listen-peer-urls",
        peer,
        "--peer-auto-tls",
      ];
      await host.member(["--name", "a", ...flags(a, peerA)]);
      host.run("etcdctl", `--endpoints=${a}`, "put", "k", "v");
      const printed = host.run("etcdctl", `--endpoints=${a}`, "member", "add", "b", `--peer-urls=${peerB}`);
      const env = parseEnv(printed.slice(printed.indexOf("ETCD_")));
      for (const _ of ["join", "restart"]) {
        const member = await host.member(flags(b, peerB), env);
        const listed = () => host.run("etcdctl", `--endpoints=${a}`, "member", "list");
        await until(() => expect(listed()).toContain(`started, b, ${peerB}, ${b}, false`));
        const read = () => host.run("etcdctl", `--endpoints=${b}`, "get", "k", "--print-value-only");
        await until(() => expect(read()).toBe("v\n"));
        expect(await member.end("SIGTERM")).toBe(0);
      }
    },
  );

  test.skipIf(!has("etcdctl"))(
    "issues JSON Web Tokens that etcdctl uses, and that survive a restart",
    async () => {
      const host = new Host();
      const [client, peer] = await urls("http", 2);
      const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
      writeFileSync(join(host.directory, "private"), privateKey.export({ type: "sec1", format: "pem" }));
      writeFileSync(join(host.directory, "public"), publicKey.export({ type: "spki", format: "pem" }));
      const start = (key: string) =>
        host.member([
          `--listen-client-urls=${client}`,
          `--listen-peer-urls=${peer}`,
          "--bcrypt-cost=4",
          `--auth-token=jwt,sign-method=ES256,${key}`,
        ]);
      const etcdctl = (...argv: string[]) => host.run("etcdctl", `--endpoints=${client}`, ...argv);
      const issuer = await start("priv-key=private");
      etcdctl("user", "add", "root:secret");
      expect(etcdctl("auth", "enable")).toContain("Authentication Enabled");
      expect(etcdctl("--user=root:secret", "put", "k", "v")).toBe("OK\n");
      const token = await logIn(client!);
      await issuer.end("SIGKILL");
      await start("pub-key=public");
      using holder = new EtcdClient(new URL(client!).host, { token });
      expect((await holder.call(calls.range, { key: Buffer.from("k") })).count).toBe(1n);
      expect(etcdctl("--user=root:secret", "get", "k")).toContain("verify-only key");
    },
  );
});
