/** A team whose members are never online together, with the built command. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { IN_PROCESS, newKeeper, startNode, temporaryDirectory } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

it("a keeper carries a store to a new member across a crash, and learns nothing of it", async () => {
  const keeper = newKeeper({ flags: ["--metrics", "0", "--log-level", "debug", "--json"] });
  const [ann, ben] = await Promise.all([startNode(IN_PROCESS), startNode(IN_PROCESS), keeper.start()]);
  const file = join(temporaryDirectory(), "photo");
  const content = "secret-content ".repeat(100_000);
  writeFileSync(file, content);
  await ann.answer("node", "set-name", "secret-ann");
  await ben.answer("node", "set-name", "secret-ben");
  await ann.answer("store", "create", "secret-team", "--root", "--encrypt");
  await ann.answer("store", "create", "secret-child");
  await ann.answer("put", "secret-key", "secret-value");
  await ann.answer("put", "secret-file", `@${file}`, "--store", "secret-child");
  await ann.answer("keeper", "add", await keeper.token());
  const invite = await ann.answer("peer", "invite");
  await ann.answer("store", "wait", "keeper");
  await ann.stop();

  await keeper.kill();
  const firstLog = await keeper.errors;
  const second = JSON.parse(await keeper.start()) as { metrics: string };
  await ben.answer("team", "join", invite);
  expect(await ben.answer("get", "secret-key")).toBe("secret-value");
  // A join syncs only the root, and the node opens its children in the background.
  await until(() => ben.answer("store", "status", "--store", "secret-child"));
  await ben.answer("store", "sync", "--store", "secret-child");
  expect((await ben.run(["get", "secret-file", "--store", "secret-child"])).out === content).toBe(true);
  await ben.answer("put", "secret-key", "secret-answer", "--wait", "keeper");
  await ben.stop();
  await ann.start();
  await ann.answer("store", "sync");
  expect(await ann.answer("get", "secret-key")).toBe("secret-answer");

  const metrics = await (await fetch(second.metrics)).text();
  await keeper.stop();
  expect(keeper.exitCode).toBe(0);
  const told = [metrics, firstLog, await keeper.errors].join("\n");
  // The accounts of the members count too, as guests.
  expect(told).toMatch(/lattice_keeper_teams [23][^]*team added/);
  expect(told).not.toContain("secret-");
  const entries = readdirSync(keeper.dataDirectory, { recursive: true, withFileTypes: true });
  const paths = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  expect(paths.filter((path) => path.includes("/files/")).length).toBeGreaterThan(1);
  expect(paths.filter((path) => path.includes("secret-") || readFileSync(path).includes("secret-"))).toEqual(
    [],
  );
});
