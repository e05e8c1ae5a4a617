/** A keeper on real sockets and a real disk. */
import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { performance } from "node:perf_hooks";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex, type Log } from "@lattice/model";
import { parseEndpoint } from "@lattice/net";
import { expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime, type Runtime } from "../src/index.ts";
import {
  keeperTeams,
  keeperToken,
  openKeeper,
  verifyKeeper,
  type OpenKeeperOptions,
  type RunningKeeper,
} from "../src/keeper/index.ts";

const host = "127.0.0.1";

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

async function startKeeper(options: OpenKeeperOptions): Promise<RunningKeeper> {
  const keeper = await openKeeper({ listen: [{ host, port: 0 }], browsers: false, ...options });
  onTestFinished(() => keeper.close());
  return keeper;
}

async function startNode(dataDirectory = directory()): Promise<Runtime> {
  const node = await openRuntime({ dataDirectory, listen: [{ host }], serve: false });
  onTestFinished(() => node.close());
  return node;
}

async function takeTcpPort(): Promise<number> {
  const server = createServer().listen(0, host);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

async function takeUdpPort(): Promise<number> {
  const socket = createSocket("udp4").bind(0, host);
  onTestFinished(() => void socket.close());
  await once(socket, "listening");
  return socket.address().port;
}

it.each([0, 3_600_000])("refuses to check its data every %d ms", async (checkEveryMs) => {
  await expect(startKeeper({ dataDirectory: directory(), checkEveryMs })).rejects.toThrow("at least a day");
});

it("starts from its backup with its identity, its tokens and its teams", async () => {
  const dataDirectory = directory();
  const backupDirectory = directory();
  const signUp = directory();
  const keeper = await startKeeper({ dataDirectory, backupDirectory, metrics: { port: 0 } });
  for (const name of ["token.key", "keeper.json"])
    copyFileSync(join(dataDirectory, name), join(signUp, name));
  const token = keeperToken({ dataDirectory: signUp, account: "acme" });
  const ann = await startNode();
  await ann.client.store.create({ name: "team", encrypt: true });
  await ann.client.store.addKeeper({ store: "team", token });
  const invite = await ann.client.store.invite({ store: "team" });
  await ann.client.store.wait({ store: "team", members: ["keeper"] });
  await ann.close();
  await keeper.sweep();

  const metrics = await (await fetch(keeper.metricsUrl!)).text();
  expect(metrics).toMatch(/^lattice_keeper_teams 1$/m);
  expect(metrics).toMatch(/^lattice_keeper_backup_timestamp_seconds [1-9]/m);
  expect(metrics).not.toContain("acme");
  const statusOf = async (path: string) => (await fetch(new URL(path, keeper.metricsUrl))).status;
  expect([await statusOf("/health"), await statusOf("/other")]).toEqual([200, 404]);
  await expect(startKeeper({ dataDirectory: backupDirectory })).rejects.toMatchObject({ code: "in-use" });
  await keeper.close();

  const { port } = parseEndpoint(keeper.addresses[0]!)!;
  const restored = await startKeeper({ dataDirectory: backupDirectory, listen: [{ host, port }] });
  expect(restored.identity).toBe(keeper.identity);
  expect(keeperTeams(backupDirectory)).toMatchObject({
    teams: [{ account: "acme", storeCount: 1 }],
    warnings: [],
  });
  const ben = await startNode();
  for await (const _ of ben.client.node.join({ token: invite.token }));
  expect(await ben.client.store.resolve({ store: "team" })).toMatchObject({ encrypted: true });
  await ben.client.store.create({ name: "other", encrypt: true });
  await ben.client.store.addKeeper({ store: "other", token });
});

it("takes a store from an allowed node by its address, and from no other", async () => {
  const [ann, ben] = await Promise.all([startNode(), startNode()]);
  const keeper = await startKeeper({ dataDirectory: directory(), allow: [toHex(ann.node.self)] });
  const request = { store: "team", address: `${host}:${parseEndpoint(keeper.addresses[0]!)!.port}` };
  for (const { client } of [ann, ben]) await client.store.create({ name: "team", encrypt: true });
  expect(toHex((await ann.client.store.addKeeper(request)).peer)).toBe(keeper.identity);
  await expect(ben.client.store.addKeeper(request)).rejects.toThrow("not on its allow list");
});

it("gives out its own addresses unless it announces only reverse proxies", async () => {
  const url = "wss://keeper.example.org";
  const proxy = "/dns/keeper.example.org/tcp/443/tls/ws";
  const start = (announce: string[], browsers: OpenKeeperOptions["browsers"]) =>
    startKeeper({ dataDirectory: directory(), announce, browsers });
  const forPages = { port: 0, carriers: ["websocket"] } as const;
  expect((await start([url], forPages)).addresses).toEqual([proxy]);
  expect((await start([url, "keeper.example.org"], forPages)).addresses).toEqual(
    expect.arrayContaining([proxy, expect.stringMatching(/^\/dns\/keeper.example.org\/tcp\/\d+$/)]),
  );
  await expect(start([url], false)).rejects.toThrow("nothing listens for its WebSockets");
});

it.each([
  ["UDP port", async () => ({ listen: [{ host, port: await takeUdpPort() }] })],
  [
    "port for pages",
    async () => ({ browsers: { port: await takeTcpPort(), carriers: ["websocket"] as const } }),
  ],
  ["port for metrics", async () => ({ metrics: { port: await takeTcpPort() } })],
])("refuses to start if its %s is taken, and leaves nothing behind", async (_name, optionsOf) => {
  const dataDirectory = directory();
  await expect(startKeeper({ dataDirectory, ...(await optionsOf()) })).rejects.toMatchObject({
    code: "in-use",
  });
  expect(readdirSync(dataDirectory).filter((name) => !name.startsWith("lattice.lock"))).toEqual([]);
  await startKeeper({ dataDirectory });
});

it("shares its directory with no node and no other keeper", async () => {
  const ofNode = directory();
  const ofKeeper = directory();
  const backupDirectory = directory();
  await (await startNode(ofNode)).close();
  await expect(startKeeper({ dataDirectory: ofNode })).rejects.toThrow("belongs to a node");
  const keeper = await startKeeper({ dataDirectory: ofKeeper, backupDirectory });
  await expect(startKeeper({ dataDirectory: ofKeeper })).rejects.toMatchObject({ code: "in-use" });
  await keeper.close();
  await expect(startNode(ofKeeper)).rejects.toThrow("belongs to a keeper");
  await expect(startKeeper({ dataDirectory: directory(), backupDirectory })).rejects.toThrow(
    "backup of another keeper",
  );
});

it.each([{ quotaBytes: 0 }, { teamCountMax: 1.5 }])("refuses the limit %o", async (limit) => {
  await expect(startKeeper({ dataDirectory: directory(), ...limit })).rejects.toThrow(
    "must be a whole number",
  );
});

it.each<[Partial<OpenKeeperOptions>, string]>([
  [{ dataDirectory: "" }, "dataDirectory must not be empty"],
  [{ backupDirectory: "" }, "backupDirectory must not be empty"],
  [{ backupDirectory: "s3://bucket/keeper" }, "the backup needs a directory on a local disk"],
  [{ backupDirectory: "ann@nas:/keeper" }, "the backup needs a directory on a local disk"],
  [{ backupDirectory: "~/keeper" }, "the backup needs a directory on a local disk"],
  [{ listen: [] }, "listen needs an address"],
  [{ listen: [{ host, port: 1.5 }] }, "the port of listen must be a whole number"],
  [{ browsers: { port: 65_535 } }, "browsers.port must be a whole number from 0 to 65534"],
  [{ browsers: { carriers: ["websockets" as never] } }, "browsers.carriers may contain"],
  [{ metrics: { port: 70_000 } }, "metrics.port must be a whole number"],
  [{ metrics: { host: "", port: 0 } }, "metrics.host must not be empty"],
  [{ announce: [7420 as never] }, "announce must contain only strings"],
  [{ relayQuotaBytes: -1 }, "relayQuotaBytes must be 0 or more"],
  [{ idleMs: Infinity }, "idleMs must be above 0"],
])("refuses the setting %j, and creates nothing", async (setting, text) => {
  const parent = directory();
  await expect(startKeeper({ dataDirectory: join(parent, "data"), ...setting })).rejects.toMatchObject({
    code: "invalid-argument",
    message: expect.stringContaining(text),
  });
  expect(readdirSync(parent)).toEqual([]);
});

it("refuses a backup that would contain its data directory", async () => {
  const backupDirectory = directory();
  await expect(
    startKeeper({ dataDirectory: join(backupDirectory, "data"), backupDirectory }),
  ).rejects.toThrow("would contain the data directory");
});

it.each(["checkEveryMs", "quotaBytes"])("refuses NaN as %s", async (name) => {
  await expect(startKeeper({ dataDirectory: directory(), [name]: Number.NaN })).rejects.toThrow(
    new RegExp(`${name}.* must be a number, not NaN`),
  );
});

it("starts as the same keeper, with the same terms, after a flipped bit in its own files", async () => {
  const dataDirectory = directory();
  const first = await startKeeper({ dataDirectory });
  await first.revoke("acme");
  await first.close();
  const read = (name: string) => readFileSync(join(dataDirectory, name));
  const names = [
    "keeper.key",
    "token.key",
    "keys.json",
    "keys.json.spare",
    "accounts.json",
    "accounts.json.spare",
  ];
  const before = names.map(read);
  for (const name of ["keeper.key", "token.key", "keys.json", "accounts.json.spare", "keeper.json"]) {
    const flip = () =>
      writeFileSync(
        join(dataDirectory, name),
        read(name).map((byte, at) => byte ^ Number(at === 20)),
      );
    flip();
    await using again = await startKeeper({ dataDirectory });
    expect([again.identity, again.warnings.length, names.map(read)]).toEqual([
      first.identity,
      Number(names.includes(name)),
      before,
    ]);
    flip();
    if (name === "token.key") {
      const node = await startNode();
      const root = await node.node.createStore({
        name: "team",
        type: "",
        parent: undefined,
        isEncrypted: true,
      });
      await (
        await node.node.keepers()
      ).add(root.store!, { token: keeperToken({ dataDirectory, account: "other" }) });
    }
    expect([(await again.verify()).length, await again.verify()]).toEqual([1, []]);
  }
});

it("a running keeper finds that both copies of its terms are missing, and writes them again", async () => {
  const dataDirectory = directory();
  await using keeper = await startKeeper({ dataDirectory });
  expect(await keeper.verify()).toEqual([]);
  await keeper.revoke("acme");
  const paths = ["accounts.json", "accounts.json.spare"].map((name) => join(dataDirectory, name));
  const before = paths.map((path) => readFileSync(path, "utf8"));
  for (const path of paths) rmSync(path);
  expect(await keeper.verify()).toEqual([{ team: "", text: expect.stringContaining("was missing") }]);
  expect([paths.map((path) => readFileSync(path, "utf8")), await keeper.verify()]).toEqual([before, []]);
});

it("a key for tokens that is deleted comes back from no spare and no generation", async () => {
  const options = { dataDirectory: directory(), backupDirectory: directory() };
  const keyIn = (folder: string) => readFileSync(join(folder, "token.key"), "hex");
  const first = await startKeeper(options);
  const { generation } = await first.backUp();
  const leaked = keyIn(options.dataDirectory);
  await first.close();
  rmSync(join(options.dataDirectory, "token.key"));
  expect(await verifyKeeper(options.dataDirectory)).toEqual([]);
  await expect(startKeeper({ ...options, listen: [{ host, port: await takeTcpPort() }] })).rejects.toThrow(
    "taken",
  );
  expect((await startKeeper(options)).warnings).toEqual([expect.stringContaining("tokens are void")]);
  expect(keyIn(options.dataDirectory)).not.toBe(leaked);
  expect([keyIn(generation!), await verifyKeeper(generation!)]).toEqual([keyIn(options.dataDirectory), []]);
});

it("keeps the right key for tokens through starts with wrong ones, and says when it is back", async () => {
  const options = { dataDirectory: directory(), backupDirectory: directory() };
  const path = join(options.dataDirectory, "token.key");
  const startWith = async (key: Uint8Array) => {
    writeFileSync(path, key, { mode: 0o600 });
    await using keeper = await startKeeper(options);
    return keeper.warnings.join();
  };
  const right = randomBytes(32);
  await startWith(right);
  const aside = /put (.+) in its place/.exec(await startWith(randomBytes(32)))![1]!;
  await startWith(randomBytes(32));
  expect(readFileSync(aside)).toEqual(right);
  expect(await startWith(right)).toContain("its tokens are valid again");
  expect(await startWith(right)).toBe("");
});

it("saves the backup's key for tokens, and warns, after a restore without that key", async () => {
  const options = { dataDirectory: directory(), backupDirectory: directory() };
  await (await startKeeper(options)).close();
  const right = readFileSync(join(options.dataDirectory, "token.key"));
  for (const name of ["token.key", "keys.json", "keys.json.spare"]) rmSync(join(options.dataDirectory, name));

  const log = vi.fn<Log>();
  await using keeper = await startKeeper({ ...options, log });
  expect(keeper.warnings.join()).toMatch(/earlier tokens are void.*backup's replaced-token-\*\.key/);
  // A slow backup opens after the start.
  const savedKey = () => readFileSync(/which is now (.+?\.key)/.exec(JSON.stringify(log.mock.calls))![1]!);
  await until(() => expect(savedKey()).toEqual(right));
});

it("leaves no keys in the backup after a failed first start, and overwrites none of another keeper", async () => {
  const backupDirectory = directory();
  const metrics = { host, port: await takeTcpPort() };
  await expect(startKeeper({ dataDirectory: directory(), backupDirectory, metrics })).rejects.toThrow();
  expect(existsSync(join(backupDirectory, "keys.json"))).toBe(false);

  await (await startKeeper({ dataDirectory: directory(), backupDirectory })).close();
  // The sealed copy is now all that has this identity.
  rmSync(join(backupDirectory, "keeper.key"));
  await expect(startKeeper({ dataDirectory: directory(), backupDirectory })).rejects.toThrow(
    "another keeper",
  );
});

it("shows a saturated thread in its health and its metrics", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
  vi.spyOn(performance, "eventLoopUtilization").mockReturnValue({ idle: 0, active: 1, utilization: 1 });
  const { metricsUrl } = await startKeeper({ dataDirectory: directory(), metrics: { port: 0 } });
  vi.advanceTimersByTime(30_000).useRealTimers();
  const health = await fetch(new URL("/health", metricsUrl));
  expect([health.status, await health.text()]).toEqual([503, expect.stringContaining("thread is saturated")]);
  expect(await (await fetch(metricsUrl!)).text()).toMatch(/^lattice_keeper_overloaded 1$/m);
});

it("refuses to trust a proxy by its name", async () => {
  await expect(startKeeper({ dataDirectory: directory(), trustProxy: ["caddy"] })).rejects.toThrow(
    'cannot trust the proxy "caddy"',
  );
});
