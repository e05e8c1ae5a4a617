/**
 * Publishes to a registry on the loopback that forwards nothing, and follows the paths of docs/start from there.
 *
 * Only soak runs this file, because it takes over two minutes alone.
 */
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { PACKAGES, packOne } from "../../scripts/package/packages.ts";
import { publishAll } from "../../scripts/package/publish-all.ts";
import { runUses } from "../../scripts/package/trials/try-packages.ts";
import { STARTER } from "../../scripts/package/trials/uses.ts";
import { clusterBlocks, expectClusterSession } from "../docs/cluster-shell.ts";
import { expectMachinesSteps } from "../docs/team-transcript.ts";
import { freePort, newNode } from "../harness/daemons/index.ts";
import { suiteDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import { installInto } from "../platforms/packed.ts";
import { outputOf } from "../platforms/run-to-end.ts";

// Each step starts npm dozens of times.
vi.setConfig({ hookTimeout: 1_200_000, testTimeout: 1_200_000 });

const folder = suiteDirectory();
const address = `127.0.0.1:${await freePort()}`;
const registry = `http://${address}/`;
const tarballs = new Map<string, string>();
const npm = (...words: string[]) => outputOf(["npm", ...words], { cwd: folder });

beforeAll(async () => {
  const installing = installInto(join(folder, "npm@12"), ["npm@12", "verdaccio@6.10.4"]);
  for (const name of PACKAGES) tarballs.set(name, await packOne(name, folder));
  await installing;
  vi.stubEnv("PATH", `${join(folder, "npm@12/node_modules/.bin")}${delimiter}${process.env["PATH"]}`);
  vi.stubEnv("npm_config_cache", join(folder, "cache"));
  vi.stubEnv("npm_config_globalconfig", join(folder, "npmrc"));
  const packages = {
    "@lattice/react": { access: "$all", publish: "ben" },
    "**": { access: "$all", publish: "ann ben" },
  };
  const config = {
    storage: "storage",
    auth: { htpasswd: { file: "users" } },
    max_body_size: "50mb",
    packages,
  };
  writeFileSync(join(folder, "config.yaml"), JSON.stringify(config));
  const server = spawn("verdaccio", ["--config", join(folder, "config.yaml"), "--listen", address], {
    stdio: "ignore",
  });
  await until(() => fetch(`${registry}-/ping`));
  return () => void server.kill();
});
afterAll(() => void vi.unstubAllEnvs());

async function logIn(name: string): Promise<void> {
  const headers = { "content-type": "application/json" };
  const body = JSON.stringify({ name, password: "secret" });
  const answer = await fetch(`${registry}-/user/org.couchdb.user:${name}`, { method: "PUT", headers, body });
  const { token } = (await answer.json()) as { token: string };
  writeFileSync(
    join(folder, "npmrc"),
    `@lattice:registry=${registry}\n//${address}/:_authToken="${token}"\naudit=false`,
  );
}

it("publishing stops at a refusal, continues from there, and never mixes two builds", async () => {
  await logIn("ann");
  await expect(publishAll(tarballs, registry)).rejects.toThrow("@lattice/react was not published");
  await logIn("ben");
  await expect(publishAll(new Map([["store", tarballs.get("set")!]]), registry)).rejects.toThrow(
    "other content",
  );
  await expect(publishAll(tarballs, `http://127.0.0.1:${await freePort()}`)).rejects.toThrow("ECONNREFUSED");
  expect(await publishAll(tarballs, registry)).toEqual(PACKAGES.slice(PACKAGES.indexOf("react")));
});

it.each(PACKAGES)("%s came after the packages that it needs", async (name) => {
  const manifest = (await (await fetch(`${registry}@lattice%2f${name}/latest`)).json()) as Record<
    string,
    object
  >;
  expect(manifest["name"]).toBe(`@lattice/${name}`);
  const needed = Object.keys({ ...manifest["dependencies"], ...manifest["peerDependencies"] });
  const earlier = PACKAGES.slice(0, PACKAGES.indexOf(name)).map((each) => `@lattice/${each}`);
  expect(needed.filter((each) => each.startsWith("@lattice/") && !earlier.includes(each))).toEqual([]);
});

it("the published command syncs machines and replaces etcd", async () => {
  await npm("install", "--global", "--prefix=global", "@lattice/cli");
  const program = join(folder, "global/bin/lattice");
  await expectMachinesSteps(() => newNode({ program }));
  const blocks = clusterBlocks("docs/start/etcd.md").map((block) => ({
    ...block,
    steps: block.steps.map((step) => ({ ...step, command: step.command.replace(/^lattice/, program) })),
  }));
  await expectClusterSession(blocks);
});

it("the published starter creates an app that passes its test, builds and starts", async () => {
  expect(await npm("create", "--yes", "@lattice", "my-app")).toContain("The app is ready");
  await runUses(STARTER, { folder, home: folder, npm: 12 });
});
