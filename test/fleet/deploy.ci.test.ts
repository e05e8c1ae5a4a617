/** Runs the commands of `deploy/keeper` as plain processes. Each container gets a loopback address, and a folder as its volume. */
import { execFile, execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv, promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parseAllDocuments } from "yaml";
import { decodeKeeperToken } from "../../packages/node/src/features/secrecy/keepers/keeper-token.ts";
import { versionOf } from "../../packages/proof/testkit/src/clusters/index.ts";
import { LATTICE, temporaryDirectory } from "../harness/daemons/index.ts";
import { BUCKET_KEYS, HAS_POSTGRES, Postgres, serveMemoryBucket, sql } from "../harness/engines/index.ts";
import { ServerProcess } from "../harness/engines/server-process.ts";
import { until } from "../harness/until.ts";
import { InProcessCommand } from "../harness/daemons/in-process-command.ts";

type Settings = Record<string, string>;

interface Service {
  readonly entrypoint: string[];
  readonly command: string[];
  readonly environment: Settings;
  readonly healthcheck: { readonly test: string[] };
}

interface PodSpec {
  readonly initContainers: [{ command: string[] }];
  readonly containers: [
    { args: string[]; ports: { name: string; containerPort: number }[] } & Record<
      "readinessProbe" | "livenessProbe",
      { httpGet: { path: string; port: string } }
    >,
  ];
}

const FOLDER = join(import.meta.dirname, "../../deploy/keeper");
const read = (name: string): string => readFileSync(join(FOLDER, name), "utf8");
const ipOf = (at: number): string => `127.3.${process.pid % 256}.${at}`;

describe.skipIf(!HAS_POSTGRES || versionOf("docker-compose", "version") === undefined)(
  "deploy/keeper",
  () => {
    let postgres: Postgres;

    beforeAll(async () => void (postgres = await Postgres.start()));
    afterAll(() => postgres.close());

    async function filledSettings(): Promise<Settings> {
      const bucket = await serveMemoryBucket();
      onTestFinished(() => bucket[Symbol.dispose]());
      const example = parseEnv(read("example.env")) as Settings;
      const settings = {
        ...example,
        ...BUCKET_KEYS,
        KEEPER_NAME: "127.0.0.1",
        LATTICE_KEEPER_DATABASE: await postgres.createDatabase(),
        KEEPER_BUCKET: bucket.url,
        KEEPER_KEY: randomBytes(32).toString("base64"),
        TOKEN_KEY: randomBytes(32).toString("base64"),
      };
      expect(Object.keys(settings)).toEqual(Object.keys(example));
      return settings;
    }

    it("makes one keeper of the services in the Compose file", async () => {
      const settings = await filledSettings();
      const volume = temporaryDirectory();
      const config = execFileSync("docker-compose", ["config", "--format=json"], {
        cwd: FOLDER,
        env: { ...process.env, ...settings },
        encoding: "utf8",
      });
      const { services } = JSON.parse(config) as { services: Record<string, Service> };
      const keys = services["keys"]!;
      await new Container({ ip: "", volume, env: keys.environment }).run([
        ...keys.entrypoint,
        ...keys.command,
      ]);
      const containers = [1, 2, 3].map(async (at) => {
        const { entrypoint, command, environment: env, healthcheck } = services[`k${at}`]!;
        const container = new Container({ ip: ipOf(at), volume, env });
        await container.start([...entrypoint, ...command.map((word) => word.replace(`k${at}`, ipOf(at)))]);
        await until(() =>
          container.run(healthcheck.test.slice(1).map((word) => word.replace("127.0.0.1", ipOf(at)))),
        );
        return container;
      });
      await expectOneKeeper(await Promise.all(containers), settings);
    });

    it("makes one keeper of the pods for Kubernetes", async () => {
      const settings = await filledSettings();
      const { spec } = parseAllDocuments(read("kubernetes.yaml")).at(-1)!.toJS() as {
        spec: { template: { spec: PodSpec } };
      };
      const keys = spec.template.spec.initContainers[0];
      const keeper = spec.template.spec.containers[0];
      const containers = [1, 2].map(ipOf).map(async (ip) => {
        const env: Settings = { ...settings, POD_IP: ip };
        const container = new Container({ ip, volume: temporaryDirectory(), env });
        await container.run(keys.command);
        await container.start([
          "lattice",
          ...keeper.args.map((word) => word.replace(/\$\((\w+)\)/, (_, name: string) => env[name]!)),
        ]);
        for (const { httpGet } of [keeper.readinessProbe, keeper.livenessProbe]) {
          const port = keeper.ports.find(({ name }) => name === httpGet.port)!.containerPort;
          await until(async () => (await fetch(`http://${ip}:${port}${httpGet.path}`)).ok);
        }
        return container;
      });
      await expectOneKeeper(await Promise.all(containers), settings);
    });
  },
);

async function expectOneKeeper(containers: readonly Container[], settings: Settings): Promise<void> {
  const tokens = await Promise.all(
    containers.map(async (container) => decodeKeeperToken(await container.token())!),
  );
  for (const token of tokens)
    expect(token).toMatchObject({
      identity: tokens[0]!.identity,
      addresses: ["/ip4/127.0.0.1/tcp/443/tls/ws/http-path/sync"],
    });
  const peers = await sql(
    settings["LATTICE_KEEPER_DATABASE"]!,
    "select address from lattice.processes order by address",
  );
  expect(peers.flat()).toEqual(containers.map((_, at) => `${ipOf(at + 1)}:7430`));
}

class Container {
  readonly #ip: string;
  readonly #options: { cwd: string; env: NodeJS.ProcessEnv };

  constructor({ ip, volume, env }: { ip: string; volume: string; env: Settings }) {
    const data = (env["LATTICE_KEEPER_DATA"] ?? "/var/lib/lattice/keeper").replace(
      "/var/lib/lattice",
      volume,
    );
    this.#ip = ip;
    this.#options = { cwd: volume, env: { ...env, PATH: process.env["PATH"], LATTICE_KEEPER_DATA: data } };
  }

  async run(command: readonly string[]): Promise<void> {
    await promisify(execFile)(process.execPath, this.#forNode(command), this.#options);
  }

  async token(): Promise<string> {
    const { out } = await new InProcessCommand(["keeper", "token", "acme"], this.#options).answer;
    return out.trim();
  }

  async start(command: readonly string[]): Promise<void> {
    const server = new ServerProcess(
      [process.execPath, ...this.#forNode(command), `--listen=${this.#ip}`],
      this.#options,
    );
    onTestFinished(() => server.stop());
    await server.until((output) => output.includes("ready, data"));
  }

  #forNode([program, ...words]: readonly string[]): string[] {
    return [
      ...(program === "lattice" ? [LATTICE] : []),
      ...words.map((word) => word.replace("0.0.0.0", this.#ip)),
    ];
  }
}
