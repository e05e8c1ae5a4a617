import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, it } from "vitest";
import { lattice } from "../src/index.ts";
import { build } from "./build.ts";

let root = "";
const write = (name: string, text: string): void => writeFileSync(join(root, name), text);
const workerOf = async (serviceWorker?: string): Promise<string> =>
  readFileSync(join(await build(root, { serviceWorker }), "service-worker.js"), "utf8");

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "lattice-vite-"));
  write("index.html", "<p>page</p>");
});
afterEach(() => rmSync(root, { recursive: true }));

/** Runs it as a classic script, and returns the names of the events that it listens to. */
function eventsOf(worker: string): string[] {
  const names: string[] = [];
  const self = {
    registration: { scope: "https://example.org/" },
    addEventListener: (name: string) => names.push(name),
  };
  runInNewContext(worker, { self, TextEncoder, TextDecoder, URL, AbortSignal });
  return names;
}

it("makes a classic script of at most 30 kB gzipped", async () => {
  const worker = await workerOf();
  expect(eventsOf(worker)).toEqual(["install", "activate", "fetch", "push", "notificationclick"]);
  expect(gzipSync(worker).length).toBeLessThanOrEqual(30_000);
});

it("bundles the app's handlers with their imports, and makes a new version if those change", async () => {
  write(
    "sw.ts",
    `import { name } from "./name.ts";
    export const mode: string = process.env.NODE_ENV + import.meta.env.BASE_URL;
    void import("./later.ts");
    self.addEventListener(name, () => mode);`,
  );
  write("later.ts", "export {};");
  const versions = new Set<string>();
  for (const name of ["sync", "message"]) {
    write("name.ts", `export const name: string = "${name}";`);
    const worker = await workerOf("sw.ts");
    expect(eventsOf(worker).slice(-2)).toEqual(["notificationclick", name]);
    versions.add(/"version":"(\w+)"/.exec(worker)![1]!);
  }
  expect(versions.size).toBe(2);
});

it("says in one line that the file is missing, or that there is no worker for it", async () => {
  await expect(workerOf("sw.ts")).rejects.toThrow(
    /^lattice\(\): \S+sw\.ts does not exist: set serviceWorker to the file with the app's own handlers$/,
  );
  expect(() => lattice({ offline: false, serviceWorker: "sw.ts" })).toThrow(/remove either/);
});
