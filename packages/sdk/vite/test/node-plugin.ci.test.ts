import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@lattice/rpc";
import { openRuntime } from "@lattice/runtime";
import {
  createLogger,
  createServer,
  preview,
  type InlineConfig,
  type PreviewServer,
  type ViteDevServer,
} from "vite";
import { afterEach, beforeEach, expect, it } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { lattice, type LatticeOptions } from "../src/index.ts";

let root = "";
let lines: string[] = [];
let servers: (ViteDevServer | PreviewServer)[] = [];

const { isTTY } = process.stdout;

beforeEach(() => {
  process.stdout.isTTY = true;
  root = realpathSync(mkdtempSync(join(tmpdir(), "lattice-(vite)-")));
  writeFileSync(join(root, "index.html"), "<p>page</p>");
  lines = [];
  servers = [];
});
afterEach(async () => {
  process.stdout.isTTY = isTTY;
  for (const server of servers) await server.close();
  rmSync(root, { recursive: true, force: true });
});

function configOf(options?: LatticeOptions): InlineConfig {
  const note = (line: string): void => void lines.push(line);
  const address = { host: "127.0.0.1", port: 0 };
  return {
    root,
    configFile: false,
    customLogger: { ...createLogger(), info: note, warn: note, error: note },
    plugins: [lattice(options)],
    server: { ...address, ws: false },
    preview: address,
    build: { outDir: "." },
    optimizeDeps: { noDiscovery: true },
  };
}

async function dev(options?: LatticeOptions): Promise<ViteDevServer> {
  const server = await createServer(configOf(options));
  servers.push(server);
  return await server.listen();
}

async function expectLink(server: ViteDevServer | PreviewServer): Promise<void> {
  lines = [];
  server.printUrls();
  await until(() =>
    expect(lines.join("\n")).toContain(`Join as an admin: ${server.resolvedUrls!.local[0]}#`),
  );
}

/** As the command line sees the node. */
async function state() {
  await using client = await connect(join(root, ".lattice/lattice.sock"));
  const { stores } = await client.store.list({});
  const { addresses } = await client.node.getStatus({});
  const { invites } = await client.store.listInvites({ store: "team" });
  return {
    stores: stores.map(({ name, type }) => `${name} ${type}`),
    forPages: addresses.filter((address) => address.endsWith("/ws")),
    roles: invites.map(({ role }) => role),
  };
}

it("creates the team once, keeps its port through a restart and for a preview, and stops with Vite", async () => {
  const server = await dev();
  await expectLink(server);
  const first = await state();
  expect(first).toEqual({
    stores: ["team core:rows"],
    forPages: [expect.stringContaining("/127.0.0.1/")],
    roles: ["admin"],
  });
  await server.restart();
  await expectLink(server);
  expect(await state()).toEqual({ ...first, roles: ["admin", "admin"] });
  await server.close();
  await expect(state()).rejects.toThrow("no node is running");
  servers.push(await preview(configOf()));
  await expectLink(servers[1]!);
  expect(await state()).toMatchObject({ stores: first.stores, forPages: first.forPages });
});

it("makes no invite without a terminal, and says how to get one", async () => {
  process.stdout.isTTY = false;
  (await dev()).printUrls();
  await until(async () => expect(await state()).toMatchObject({ stores: ["team core:rows"], roles: [] }));
  expect(lines.join("\n")).toContain("start Vite in a terminal");
});

it("creates no team on a node that is being restored, which has only its identity", async () => {
  await (await openRuntime({ dataDirectory: join(root, ".lattice"), listen: [] })).close();
  await dev();
  await until(() => expect(lines.join("\n")).toContain('has no store "team": import a backup'));
  await using client = await connect(join(root, ".lattice/lattice.sock"));
  expect((await client.store.list({})).stores).toEqual([]);
});

it("a second server uses the node of the first, and takes over when that stops", async () => {
  const first = await dev();
  await expectLink(first);
  await expectLink(await dev());
  const before = await state();
  await first.close();
  await until(async () => expect(await state()).toEqual(before));
});

it("neither Vite nor git hands out the node's folder, and Vite's own rules stay", async () => {
  writeFileSync(join(root, ".env"), "A=1");
  const server = await dev();
  await expectLink(server);
  const paths = [
    ".lattice/meta.db",
    ".lattice/identity.key",
    `@fs${root}/.lattice/meta.db`,
    ".env",
    "index.html",
  ];
  const statuses = await Promise.all(
    paths.map(async (path) => (await fetch(server.resolvedUrls!.local[0] + path)).status),
  );
  expect(statuses).toEqual([403, 403, 403, 403, 200]);
  expect(readFileSync(join(root, ".lattice/.gitignore"), "utf8")).toMatch(/^\*$/m);
});

it("says why the node cannot start, and serves the page anyway", async () => {
  const server = await dev({ folder: "index.html" });
  await until(() => expect(lines.join("\n")).toMatch(/Lattice: cannot use .*index.html/));
  expect(server.httpServer!.listening).toBe(true);
});

it("refuses an option of the wrong type", () => {
  expect(() => lattice({ folder: 1 } as never)).toThrow(/lattice\(\).*folder/);
});

it("gives its node the app's store types", async () => {
  await expect(dev({ types: "./types.mjs" })).rejects.toThrow("types.mjs does not exist");
  const counter = new URL("../../../types/counter/src/index.ts", import.meta.url);
  writeFileSync(join(root, "types.mjs"), `export { counter } from "${counter.href}";`);
  await expectLink(await dev({ types: "./types.mjs" }));
  await using client = await connect(join(root, ".lattice/lattice.sock"));
  expect((await client.node.listTypes({})).types.at(-1)!.type).toMatch(/:counter$/);
});

it("marks the app's store types as being in development, and no other file", async () => {
  for (const name of ["types.mjs", "other.mjs"]) writeFileSync(join(root, name), "export const limit = 4;");
  const server = await dev({ types: "./types.mjs", node: false });
  const codeOf = async (url: string): Promise<string> => (await server.transformRequest(url))!.code;
  expect(await codeOf("/types.mjs")).toContain('Symbol.for("lattice.development")');
  expect(await codeOf("/other.mjs")).not.toContain("lattice.development");
});
