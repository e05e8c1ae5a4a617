/** A team whose members are never online together, with the built command. */
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { freePort, newNode, temporaryDirectory, type NodeProcess } from "../daemon.ts";

/** `operator` only lends its environment. */
async function startKeeper(operator: NodeProcess, port: number) {
  const flags = ["--listen", `127.0.0.1:${port}`, "--no-browsers", "--metrics", "0", "--log-level", "debug"];
  const child = operator.spawn("keeper", ...flags, "--json");
  const [log, ended] = [text(child.stderr), once(child, "exit")];
  const end = (signal: NodeJS.Signals) => {
    child.kill(signal);
    return ended;
  };
  onTestFinished(async () => void (await end("SIGKILL")));
  const { value: line } = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next();
  if (line === undefined) expect.fail(await log);
  return { log, end, ...(JSON.parse(line) as { metrics: string }) };
}

it("a keeper carries a store to a new member across a crash, and learns nothing of it", async () => {
  const [directory, file, port] = [
    temporaryDirectory(),
    join(temporaryDirectory(), "photo"),
    await freePort(),
  ];
  const [operator, ann, ben] = [newNode(undefined, { LATTICE_KEEPER_DATA: directory }), newNode(), newNode()];
  const [first] = await Promise.all([startKeeper(operator, port), ann.start(), ben.start()]);
  const content = "secret-content ".repeat(100_000);
  writeFileSync(file, content);
  await ann.answer("node", "set-name", "secret-ann");
  await ben.answer("node", "set-name", "secret-ben");
  await ann.answer("store", "create", "secret-team", "--root", "--encrypt");
  await ann.answer("store", "create", "secret-child");
  await ann.answer("put", "secret-key", "secret-value");
  await ann.answer("put", "secret-file", `@${file}`, "--store", "secret-child");
  await ann.answer("keeper", "add", await operator.answer("keeper", "token", "acme"));
  const invite = await ann.answer("peer", "invite");
  await ann.answer("store", "wait", "keeper");
  await ann.stop();

  await first.end("SIGKILL");
  const second = await startKeeper(operator, port);
  await ben.answer("join", invite);
  expect(await ben.answer("get", "secret-key")).toBe("secret-value");
  await ben.answer("store", "sync", "--store", "secret-child");
  expect((await ben.run(["get", "secret-file", "--store", "secret-child"])).out === content).toBe(true);
  await ben.answer("put", "secret-key", "secret-answer", "--wait", "keeper");
  await ben.stop();
  await ann.start();
  await ann.answer("store", "sync");
  expect(await ann.answer("get", "secret-key")).toBe("secret-answer");

  const metrics = await (await fetch(second.metrics)).text();
  expect(await second.end("SIGTERM")).toEqual([0, null]);
  const told = [metrics, await first.log, await second.log].join("\n");
  expect(told).toMatch(/lattice_keeper_teams 1[^]*team added/);
  expect(told).not.toContain("secret-");
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  const paths = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  expect(paths.filter((path) => path.includes("/files/")).length).toBeGreaterThan(1);
  expect(paths.filter((path) => path.includes("secret-") || readFileSync(path).includes("secret-"))).toEqual(
    [],
  );
});
