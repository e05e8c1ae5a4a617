import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rows } from "@lattice/rows";
import { folderDevice } from "@lattice/runtime";
import { createLogger, createServer, preview, type InlineConfig, type ViteDevServer } from "vite";
import { afterEach, beforeEach, expect, it } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { lattice, type LatticeOptions } from "../src/index.ts";

let root = "";
let lines: string[] = [];
let open: { close(): Promise<void> }[] = [];

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "lattice-vite-")));
  writeFileSync(join(root, "index.html"), "<p>page</p>");
  writeFileSync(join(root, "main.ts"), "export const token = import.meta.env.VITE_KEEPER_TOKEN;");
  lines = [];
  open = [];
});
afterEach(async () => {
  for (const each of open) await each.close();
  rmSync(root, { recursive: true, force: true });
});

function configOf(options?: LatticeOptions): InlineConfig {
  const note = (line: string): void => void lines.push(line);
  const address = { host: "127.0.0.1", port: 0 };
  return {
    root,
    configFile: false,
    customLogger: { ...createLogger(), info: note, warn: note, error: note },
    plugins: [lattice({ keeper: true, ...options })],
    server: { ...address, ws: false },
    preview: address,
    build: { outDir: "." },
    optimizeDeps: { noDiscovery: true },
  };
}

async function dev(options?: LatticeOptions): Promise<ViteDevServer> {
  const server = await createServer(configOf(options));
  open.push(server);
  return await server.listen();
}

const get = (server: ViteDevServer, path: string) => fetch(server.resolvedUrls!.local[0] + path);

/** As the page gets it. */
async function tokenOf(server: ViteDevServer): Promise<string | undefined> {
  return /latticekeeper1\w+/.exec(await (await get(server, "main.ts")).text())?.[0];
}

function pagesAddresses(): string[] {
  const saved = readFileSync(join(root, ".lattice/keeper/keeper.json"), "utf8");
  return (JSON.parse(saved) as { addresses: string[] }).addresses.filter((each) => each.endsWith("/ws"));
}

it("gives the page a token that creates a team, which finds the keeper after a restart and in a preview", async () => {
  const server = await dev();
  const device = folderDevice(join(root, "ann"), { listen: [] });
  const team = await device.create({ name: "team", type: rows, token: await tokenOf(server) });
  open.unshift(team);
  const addresses = pagesAddresses();
  expect(addresses).toEqual([expect.stringContaining("/127.0.0.1/")]);
  expect(existsSync(join(root, ".lattice/meta.db"))).toBe(false);

  await server.restart();
  expect(await tokenOf(server)).toBeDefined();
  expect(pagesAddresses()).toEqual(addresses);
  await server.close();
  const previewing = await preview(configOf());
  open.push(previewing);
  previewing.printUrls();
  await until(() => expect(lines.join("\n")).toContain("asks for one: latticekeeper1"));
  expect(pagesAddresses()).toEqual(addresses);
  await until(async () => expect(await team.keepers()).toMatchObject([{ isOnline: true }]));
});

it("a second server has a token too, and takes over when the first stops", async () => {
  const first = await dev();
  await tokenOf(first);
  const token = await tokenOf(await dev());
  await first.close();
  const device = folderDevice(join(root, "ann"), { listen: [] });
  const team = await until(() => device.create({ name: "team", type: rows, token }));
  open.unshift(team);
  expect(await team.keepers()).toMatchObject([{ isOnline: true }]);
});

it("a second preview shares the keeper", async () => {
  for (const count of [1, 2]) {
    const server = await preview(configOf());
    open.push(server);
    server.printUrls();
    await until(() => expect(lines.filter((line) => line.includes("latticekeeper1"))).toHaveLength(count));
  }
  expect(lines.join("\n")).not.toContain("Lattice:");
});

it("neither Vite nor git hands out the keeper's keys", async () => {
  const server = await dev();
  await tokenOf(server);
  expect((await get(server, ".lattice/keeper/token.key")).status).toBe(403);
  expect(readFileSync(join(root, ".lattice/keeper/.gitignore"), "utf8")).toMatch(/^\*$/m);
});

it("starts none if the app has a token", async () => {
  writeFileSync(join(root, ".env"), "VITE_KEEPER_TOKEN=latticekeeper1own");
  expect(await tokenOf(await dev())).toBe("latticekeeper1own");
  expect(existsSync(join(root, ".lattice"))).toBe(false);
});

it("says why the keeper cannot start, and serves the page anyway", async () => {
  expect(await tokenOf(await dev({ folder: "index.html" }))).toBeUndefined();
  expect(lines.join("\n")).toMatch(/Lattice: .*index.html/);
});
