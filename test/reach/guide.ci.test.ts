import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { until } from "../harness/until.ts";
import { test } from "./internet.ts";
import { twoHomes } from "./two-homes.ts";

const guide = readFileSync(new URL("../../docs/run/network.md", import.meta.url), "utf8");

test("two laptops at two homes work as the guide shows", async ({ internet }) => {
  const members = await twoHomes(internet, { serverFlags: ["--listen", "0.0.0.0:4001"] });
  await members.ann.answer("team", "create", "notes");
  await members.ann.answer("put", "hello", "world");
  const transcript = /```text\n(ann\$ +lattice peer connect[^`]+)/.exec(guide)![1]!;
  let last = "";
  for (const step of transcript.trimEnd().split(/\n(?=\w+\$)/)) {
    const [, name, command, shown] = /^(\w+)\$ +lattice (.*)\n?([^]*)/.exec(step)!;
    const words = command!.replace(/lattice2…/, last).split(" ");
    const pattern = new RegExp(shown!.replace(/[.()]/g, "\\$&").replaceAll("…", "[^]*"));
    const run = async () => expect((last = await members[name as "ann"].answer(...words))).toMatch(pattern);
    // A reader of the example would wait a moment for the sync, and for the direct path.
    await (words.includes("get") || words.includes("why") ? until(run) : run());
  }
});
