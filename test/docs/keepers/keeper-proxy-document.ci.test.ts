/**
 * Follows the recipe for `wss://` in docs/run/start-a-keeper.md, with its name and its ports, on the loopback of a sealed network
 * namespace. The test takes the place of apt and systemd, and Caddy signs its own certificate.
 */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { decodeKeeperToken } from "../../../packages/node/src/features/secrecy/keepers/keeper-token.ts";
import { decodeInviteToken, decodeStoreLink } from "../../../packages/systemstore/src/index.ts";
import { versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import {
  expectRefusal,
  LATTICE,
  newNode,
  temporaryDirectory,
  type Daemon,
} from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { Namespace, OBSTACLE } from "../../reach/namespace.ts";
import { RunningProgram, type Command } from "../running-program.ts";

const ROOT = join(import.meta.dirname, "../../..");
const RECIPE = /^## From an empty server[^]*?^##/m.exec(
  readFileSync(join(ROOT, "docs/run/start-a-keeper.md"), "utf8"),
)![0];
const NAME = "keeper.example.org";
const PUBLIC_IP = "203.0.113.1";
const PROXY = `/dns/${NAME}/tcp/443/tls/ws/http-path/sync`;
const CADDY_OPTIONS = "{\n\tadmin off\n\tlocal_certs\n\tskip_install_trust\n}\n";

const APP = `
  import { defineApp, table } from "@lattice/app";
  import { z } from "zod";
  const app = defineApp({ tables: { issues: table({ title: z.string() }) } });
  const [token, folder] = process.argv.slice(1);
  const ann = await app.create({ name: "Acme", token, folder: folder + "/ann" });
  await ann.tables.issues.insert({ title: "Fix the roof" });
  const invite = await ann.invite();
  await ann.confirmed();
  await ann.close();
  const ben = await app.join(invite, { folder: folder + "/ben" });
  console.log((await ben.tables.issues.list())[0].title);
  await ben.close();`;

const isMissing = OBSTACLE !== "" || versionOf("caddy", "version") === undefined;

it.skipIf(isMissing)("nodes and programs use a keeper that has only Caddy's address", async () => {
  const server = await Server.create();
  const caddy = await server.startCaddy();
  const keeper = await server.startKeeper();
  const token = await server.token();
  expect(decodeKeeperToken(token)!.addresses).toEqual([PROXY]);

  const [ann, ben, tablet] = await Promise.all([server.startNode(), server.startNode(), server.startNode()]);
  const phrase = join(temporaryDirectory(), "phrase");
  const photo = join(temporaryDirectory(), "photo");
  const content = "0123456789".repeat(300_000);
  writeFileSync(photo, content);
  await ann.answer("account", "save", "--name", "ann", "--save-phrase", phrase);
  await ann.answer("store", "create", "team", "--root", "--encrypt");
  await ann.answer("keeper", "add", token);
  await ann.answer("put", "photo", `@${photo}`);
  const invite = await ann.answer("peer", "invite");
  const link = await ann.answer("peer", "link");
  expect(decodeInviteToken(invite).helpers).toMatchObject([{ addresses: [PROXY] }]);
  expect(decodeStoreLink(link)!.members.slice(1)).toMatchObject([{ addresses: [PROXY] }]);
  await ann.answer("store", "wait", "keeper");
  await ann.stop();

  await ben.answer("team", "join", invite);
  expect((await ben.run(["get", "photo"])).out === content).toBe(true);
  await caddy.end("SIGKILL");
  await server.startCaddy();
  await ben.answer("put", "answer", "yes", "--wait", "keeper");
  await tablet.answer("team", "join", link, "--phrase-file", phrase);
  expect(await tablet.answer("get", "answer")).toBe("yes");
  // A keeper behind a proxy relays, but cannot help to open a hole. Either member may be the first to find that out.
  await until(async () =>
    expect(`${await why(tablet, ben)}${await why(ben, tablet)}`).toMatch(
      /through keeper.*\n *no direct path: no connected member has a public UDP address/,
    ),
  );
  expect(await tablet.answer("peer", "connect", `wss://${NAME}/sync`)).toMatch(/^connected to keeper/);

  const app = server.run([process.execPath, "--input-type=module", "-e", APP, token, temporaryDirectory()]);
  expect([await app.ended, app.output, app.errors]).toEqual([0, "Fix the roof\n", ""]);

  expectRefusal(await tablet.run(["keeper", "add", `wss://${NAME}/other`]), "WebSockets on this path");
  expectRefusal(await tablet.run(["keeper", "add", `wss://${PUBLIC_IP}/sync`]), "may need a certificate");
  await keeper.end("SIGTERM");
  expectRefusal(await tablet.run(["keeper", "add", token]), "HTTP 502", "check that it runs");
});

it.skipIf(versionOf("systemd-analyze", "--version") === undefined)("systemd accepts the service", () => {
  const unit = join(temporaryDirectory(), "lattice-keeper.service");
  writeFileSync(unit, blockOf("ini"));
  const { status, stderr } = spawnSync("systemd-analyze", ["verify", "--man=no", unit], { encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
});

async function why(node: Daemon, other: Daemon): Promise<string> {
  const { public_key: key } = await other.json<{ public_key: string }>("node", "status");
  return (await node.run(["peer", "why", key])).out;
}

function blockOf(language: string): string {
  return new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, "m").exec(RECIPE)![1]!;
}

class Server {
  readonly #directory = temporaryDirectory();
  readonly #authority = join(this.#directory, "caddy/pki/authorities/local/root.crt");
  readonly #wrapper: Command;

  static async create(): Promise<Server> {
    const namespace = await Namespace.create();
    onTestFinished(() => namespace.close());
    // Nodes do not follow a name from an invite to a loopback address.
    await namespace.sh(`ip address add ${PUBLIC_IP}/32 dev lo`);
    return new Server(namespace);
  }

  private constructor({ enter }: Namespace) {
    const hosts = join(this.#directory, "hosts");
    writeFileSync(hosts, `${PUBLIC_IP} ${NAME}\n`);
    const withHosts = 'mount --bind "$0" /etc/hosts && exec "$@"';
    this.#wrapper = [...enter, "unshare", "--mount", "sh", "-c", withHosts, hosts];
  }

  async startCaddy(): Promise<RunningProgram> {
    const file = join(this.#directory, "Caddyfile");
    writeFileSync(file, CADDY_OPTIONS + blockOf("caddyfile"));
    const home = { HOME: this.#directory, XDG_DATA_HOME: this.#directory, XDG_CONFIG_HOME: this.#directory };
    const caddy = this.run(["caddy", "run", "--config", file], home);
    await until(() => expect(caddy.errors).toContain("serving initial configuration"));
    // Caddy makes the certificate after it has begun to listen.
    const probe = [
      "curl",
      "--silent",
      "--noproxy",
      "*",
      "--cacert",
      this.#authority,
      `https://${NAME}`,
    ] as const;
    await until(async () => (await this.run(probe).ended) === 0);
    return caddy;
  }

  async startKeeper(): Promise<RunningProgram> {
    const keeper = this.#lattice(/^ExecStart=\S+ lattice (.*)/m);
    await keeper.prints((output) => output.includes("make a token"));
    return keeper;
  }

  async token(): Promise<string> {
    const command = this.#lattice(/^lattice (keeper token .*)/m);
    expect(await command.ended, command.errors).toBe(0);
    return command.output.trim();
  }

  async startNode(): Promise<Daemon> {
    const node = newNode({ wrapper: this.#wrapper, env: { NODE_EXTRA_CA_CERTS: this.#authority } });
    await node.start();
    return node;
  }

  run(command: Command, env: NodeJS.ProcessEnv = {}): RunningProgram {
    return new RunningProgram([...this.#wrapper, ...command], {
      cwd: join(ROOT, "packages/sdk/app"),
      env: { ...process.env, NODE_EXTRA_CA_CERTS: this.#authority, ...env },
    });
  }

  /** Runs the command that `pattern` finds in the recipe. */
  #lattice(pattern: RegExp): RunningProgram {
    const words = pattern.exec(RECIPE)![1]!.split(" ");
    return this.run([
      process.execPath,
      LATTICE,
      ...words.map((word) => word.replace(/^\/(var\/lib|mnt)/, this.#directory)),
    ]);
  }
}
