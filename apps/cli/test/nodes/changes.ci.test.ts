/** The feed of a table on a real node, in the command and over HTTP. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { RealNode } from "../real-node.ts";

interface Printed {
  readonly added: { id: string; fields: object }[];
  readonly resume: string;
}

async function chat(): Promise<RealNode> {
  const node = await RealNode.serving("ann", { web: { port: 0 } });
  await node.answer("store create chat --root --type rows");
  await node.answer("insert messages --new id=a text=Hello");
  return node;
}

async function changes(node: RealNode, ...flags: string[]): Promise<Printed> {
  return JSON.parse(await node.answer(["changes messages --json", ...flags].join(" "))) as Printed;
}

test("a script saves the cursor as one word, and passes it back", async () => {
  const node = await chat();
  const first = await changes(node);
  expect(first).toMatchObject({ added: [{ id: "a", fields: { text: "Hello" } }], is_reset: false });
  expect(first.resume).toMatch(/^A[\w-]+$/);
  await node.answer("insert messages id=b text=Bye");

  const file = join(node.runtime.dataDirectory, "cursor");
  writeFileSync(file, `${first.resume}\n`);
  for (const flag of [`--resume ${first.resume}`, `--resume @${file}`, `--from-now resume=${first.resume}`])
    expect((await changes(node, flag)).added).toMatchObject([{ id: "b" }]);
  expect((await changes(node, "--resume ")).added).toHaveLength(2);
  expect((await changes(node, "--from-now")).added).toEqual([]);

  for (const word of ["x", "now", "null", first.resume.slice(0, -4)])
    expect(await node.refusal(`changes messages --resume ${word}`)).toContain("invalid cursor");
  expect(await node.refusal(`changes rooms --resume ${first.resume}`)).toContain("another table");
  await node.answer("store create other --type rows");
  const inOther = `changes messages --store other --resume ${first.resume}`;
  expect(await node.refusal(inOther)).toContain("another team or store");
});

test("people get a line for each change, and the cursor", async () => {
  const node = await chat();
  await node.answer("insert messages id=b text=Bye");
  const { resume } = await changes(node);
  await node.answer("insert messages id=c text=Hi");
  await node.answer("update messages a text=Hey");
  await node.answer("delete messages b");
  expect((await node.answer(`changes messages --resume ${resume}`)).split("\n")).toEqual([
    "added    c  text=Hi  ann",
    "changed  a  text=Hey  ann",
    "deleted  b",
    `resume   ${(await changes(node)).resume}`,
  ]);
});

test("warns of a table that does not exist, which a bot may still wait for", async () => {
  const node = await chat();
  const { code, err } = await node.run("changes mesages");
  expect([code, err.trim()]).toEqual([0, "warning: this node has no such table yet; check its name"]);
  await node.answer("delete messages a");
  expect((await node.run("changes messages")).err).toBe("");
});

test("a feed goes on if a checkpoint replaces the store between two pages", async () => {
  await using node = await RealNode.open();
  await node.answer("store create main --root --type rows");
  await node.answer("store create chat --type rows --window 30d");
  const file = join(node.runtime.dataDirectory, "messages.jsonl");
  writeFileSync(file, Array.from({ length: 500 }, (_, n) => `{"id":"m${n}","n":1}\n`).join(""));
  await node.answer(`store import ${file} --store chat --table messages --new`);
  const { dynamic } = node.client;
  const subscribe: typeof dynamic.subscribe = async function* (...given) {
    let count = 0;
    for await (const reply of dynamic.subscribe(...given)) {
      yield reply;
      if (count++ === 0) await node.answer("store erase --store chat --yes");
    }
  };
  const run = node.start("changes messages --follow --store chat".split(" "), { dynamic: { subscribe } });
  await Promise.race([run.exit, until(() => run.output.text.includes("resume "))]);
  run.signal("SIGINT");
  await run.exit;
  expect([run.errors.text, new Set(run.output.text.match(/^added +m\d+/gm)).size]).toEqual(["", 500]);
});

test("an HTTP client follows, and reconnects with the id of its last event or the command's cursor", async () => {
  const node = await chat();
  const token = readFileSync(join(node.runtime.dataDirectory, "lattice.token"), "utf8").trim();
  const open = (message: object, headers = {}) =>
    fetch(new URL(`/api/Rows/Changes?store=chat&message=${JSON.stringify(message)}`, node.runtime.web!.url), {
      headers: { authorization: `Bearer ${token}`, ...headers },
    });
  const addedIn = (text: string) =>
    Array.from(text.matchAll(/^data: (.*"added".*)$/gm), ([, data]) => JSON.parse(data!) as Printed).flatMap(
      ({ added }) => added.map(({ id }) => id),
    );

  let text = "";
  const broken = new AbortController();
  const { body } = await open({ table: "messages", follow: true });
  const sink = new WritableStream<string>({ write: (part) => void (text += part) });
  const piped = body!.pipeThrough(new TextDecoderStream()).pipeTo(sink, { signal: broken.signal });
  await until(() => addedIn(text).length === 1);
  await node.answer("insert messages id=b text=Bye");
  await until(() => addedIn(text).length === 2);
  broken.abort();
  await expect(piped).rejects.toThrow("aborted");

  const id = [...text.matchAll(/^id: (.*)$/gm)].at(-1)![1]!;
  expect(id).toBe((await changes(node)).resume);
  await node.answer("insert messages id=c text=Hi");
  const byHeader = await (await open({ table: "messages", fromNow: true }, { "last-event-id": id })).text();
  const byField = await (await open({ table: "messages", resume: id })).text();
  expect([addedIn(byHeader), addedIn(byField)]).toEqual([["c"], ["c"]]);
  expect(byHeader).toContain("event: end");
  for (const wrong of ["AQ", "x"])
    expect((await open({ table: "messages" }, { "last-event-id": wrong })).status).toBe(400);
});
