/** Notices between real nodes: in the command, which uses gRPC on the node's socket, and over HTTP. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { RealNode } from "../real-node.ts";

async function club(): Promise<[RealNode, RealNode]> {
  const ann = await RealNode.serving("ann", { web: { port: 0 } });
  const ben = await RealNode.serving("ben", { web: { port: 0 } });
  await ann.answer("team create club --type rows");
  await ben.answer(`team join ${await ann.answer("peer invite")}`);
  await ben.answer("insert messages --new id=a --wait ann");
  return [ann, ben];
}

/** Returns the lines that `store notices` has printed once there are that many. */
async function watch(node: RealNode, flags: string, count: number): Promise<string[]> {
  const run = node.start(`store notices ${flags}`.split(" "));
  const lines = (): string[] => run.output.text.split("\n").slice(0, -1);
  await Promise.race([run.exit, until(() => lines().length >= count)]);
  run.signal("SIGINT");
  await run.exit;
  expect(run.errors.text).toBe("");
  return lines();
}

test("a notice reaches the team's tables, and its text cannot control the terminal", async () => {
  const [ann, ben] = await club();
  const title = "Moved\u001b[2J";
  const body = "Now at seven\nben: \u202eyes\u009b";
  const words = [
    "store",
    "notify",
    title,
    body,
    ..."--to ben --url /events/7 --tag t --wait ben --json".split(" "),
  ];
  const sent = await ann.run(words);
  expect([sent.code, sent.err]).toEqual([0, ""]);
  expect(await ann.answer("store notify Second --to ben --team club")).toBe("");

  const lines = await watch(ben, "--since 1h", 2);
  expect(lines.map((line) => line.replace(/^\d{4}-\S+Z {2}/, ""))).toEqual([
    String.raw`ann: Moved\u001b[2J  Now at seven\nben: \u202eyes\u009b  /events/7`,
    "ann: Second",
  ]);
  const [json] = await watch(ben, "--since 1h --json", 2);
  expect(json).toMatch(/^[ -~]+$/);
  const { id } = JSON.parse(sent.out) as { id: string };
  expect(JSON.parse(json!)).toMatchObject({ id, from_name: "ann", title, body, url: "/events/7", tag: "t" });
});

test("says who gets no notice, and what is wrong with one", async () => {
  const [ann] = await club();
  expect((await ann.run("store notify Hi")).err).toContain("a notice needs a recipient: add --to PERSON");
  expect(await ann.refusal("store notify Hi --to cara")).toContain("cara");
  expect((await ann.run("store notify Hi --to ben --url https://example.com")).err).toContain(
    "must stay in the app",
  );
  expect(await ann.refusal("store notify Hi --to ann")).toContain("nothing was sent");
});

test("fails if nobody gets the notice, and only warns if somebody does", async () => {
  const [ann] = await club();
  const cara = await RealNode.serving("cara");
  await cara.answer(`team join ${await ann.answer("peer invite")}`);
  await cara.answer("insert messages --new id=b --wait ann");
  await ann.answer("peer revoke ben --yes");
  expect(await ann.run("store notify Hi --to ben")).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^warning: ben has no device in the team.*\n.*nothing was sent/),
  });
  expect(await ann.run("store notify Hi --to ben --to cara")).toMatchObject({
    code: 0,
    err: expect.stringMatching(/^warning: ben has no device in the team.*\n$/),
  });
});

test("an HTTP client sends a notice, and another one watches", async () => {
  const [ann, ben] = await club();
  const call = (node: RealNode, method: string, message: object): Promise<Response> => {
    const token = readFileSync(join(node.runtime.dataDirectory, "lattice.token"), "utf8").trim();
    return fetch(new URL(`/api/StoreService/${method}`, node.runtime.web!.url), {
      method: "POST",
      headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify({ store: "club", ...message }),
    });
  };
  const watching = call(ben, "WatchNotices", { sinceMs: "1" });
  const { id } = (await (await call(ann, "Notify", { to: ["ben"], title: "Hi" })).json()) as { id: string };
  let text = "";
  for await (const part of (await watching).body!.pipeThrough(new TextDecoderStream())) {
    text += part;
    if (/^data: .*\n/m.test(text)) break;
  }
  expect(JSON.parse(/^data: (.*)$/m.exec(text)![1]!)).toMatchObject({ id, fromName: "ann", title: "Hi" });
});
