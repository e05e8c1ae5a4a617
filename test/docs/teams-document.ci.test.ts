/** Longer stories that check what docs/use says about teams. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectSame,
  expectVerified,
  IN_PROCESS,
  newNode,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { blockOf, runBlock } from "./team-transcript.ts";

/** A test vector of BIP 39. */
const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";

async function startNamed<Name extends string>(names: readonly Name[]): Promise<Record<Name, Daemon>> {
  const nodes = names.map((name) => [name, newNode(IN_PROCESS)] as const);
  await Promise.all(
    nodes.map(([name, node]) => node.start().then(() => node.answer("node", "set-name", name))),
  );
  return Object.fromEntries(nodes) as Record<Name, Daemon>;
}

it("the owner of a plain team loses both devices, one to a thief, and returns with her phrase", async () => {
  const nodes = await startNamed(["laptop", "phone", "server", "thief", "tablet"]);
  const { laptop, server, thief, tablet } = nodes;
  const file = join(temporaryDirectory(), "words.txt");
  // A node keeps a phrase that it has drawn until that is saved. It must never store one that it is given.
  writeFileSync(file, PHRASE);
  await laptop.answer("account", "save", "--name", "ann", "--phrase-file", file);

  await runBlock(
    blockOf(`
      laptop$ lattice store create notes --root
      …
      laptop$ lattice account link --no-wait
      latticeaccount2…
      phone$  lattice account join latticeaccount2… --yes
      TEAM   ID        ROLE   COPY
      notes  …  owner  …
      laptop$ lattice store create photos
      …
      laptop$ lattice --store photos put cover draft --wait all
      laptop$ lattice put plan "sail north"
      laptop$ lattice peer invite --role reader
      lattice1…
      server$ lattice team join lattice1…
      …
      phone$  lattice --store photos put cover harbor --wait all
    `),
    nodes,
  );
  // The theft must be later than all writes so far.
  const theftMs = Date.now() + 1;
  await until(() => expect(Date.now()).toBeGreaterThan(theftMs));
  await runBlock(
    blockOf(`
      laptop$ lattice put plan "pay the thief" --wait all
      laptop$ lattice --store photos put cover skull --wait all
      laptop$ lattice account link --no-wait
      latticeaccount2…
      thief$  lattice account join latticeaccount2… --yes
      TEAM   ID        ROLE   COPY
      notes  …  owner  …
      thief$  lattice put debt 1000 --wait all
      phone$  lattice peer revoke laptop --since 2026-03-14T09:30 --force --yes --phrase-file words.txt
      ann (laptop): owner -> not a member
      devices   ann (laptop)
                thief
      since     …
      writes    notes: … kept
                notes: … cut
                photos: … kept
                photos: 1 cut
                any others are cut
      admitted  server stays reader
      phone$  lattice put crew ben --wait server
      phone$  kill %1
      server$ lattice peer link
      latticelink1…
      tablet$ lattice team join latticelink1… --phrase-file words.txt
      …
      tablet$ lattice --store photos list
      KEY    VALUE
      cover  harbor
      tablet$ lattice --store photos put back sunset --wait server
      tablet$ lattice peer revoke phone --force --yes --phrase-file words.txt
      ann (phone): owner -> not a member
      writes  notes: … kept
              photos: … kept
              any others are cut
      tablet$ lattice list
      KEY   VALUE
      crew  ben
      plan  sail north
      tablet$ lattice --store photos get cover
      harbor
    `),
    nodes,
    { "words.txt": file, "2026-03-14T09:30": new Date(theftMs).toISOString() },
  );

  await tablet.answer("put", "home", "again", "--wait", "server");
  await expectSame(tablet, server);
  await expectVerified(tablet);
  expect(await server.answer("--store", "photos", "get", "cover")).toBe("harbor");
  expect(await server.answer("peer", "list")).toMatch(
    /ann \(tablet\) +owner[^]*former members:[^]*ann, \d devices/,
  );
  for (const node of [laptop, thief]) expect(await node.answer("list")).not.toMatch(/crew|home/);

  await Promise.all([laptop, server, thief, tablet].map((node) => node.stop()));
  const stored = Object.values(nodes).flatMap(({ dataDirectory }) =>
    readdirSync(dataDirectory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name)),
  );
  expect(stored.filter((path) => readFileSync(path).includes(PHRASE))).toEqual([]);
});

it("lists each code of a problem", () => {
  const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
  const codes = [...read("packages/model/src/reasons/problem-data.ts").matchAll(/^ {2}"?([a-z-]+)"?:/gm)].map(
    ([, code]) => code,
  );
  expect(codes.length).toBeGreaterThan(20);
  expect(codes.filter((code) => !read("docs/reference/problems.md").includes(`\`${code}\``))).toEqual([]);
});
