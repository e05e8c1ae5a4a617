/** The data of 0.5 and of 0.6 has the same account, with the teams `flat` and `tracker`. */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  IN_PROCESS,
  newKeeper,
  SharedStore,
  startNode,
  temporaryDirectory,
} from "../harness/daemons/index.ts";
import { unpackReleasedData, type Release } from "../harness/releases/index.ts";
import { itGoesOnInMesh, itIsMigratedInMesh, itOpensInMesh } from "./later-in-mesh.ts";

const KEYS = /kept +by cara\nlater +new key\nplan +secret/;
const FILE_HASH = "2f55905fcbc667f9";
const ROWS = [
  // The signed export is older than the edit of that row.
  ["list issues", /a1 +4 +first(-edited)? [^]*a2 +7 +second /],
  ["list prices", /12\.5 +b7 +1902 .*\n.* 9 +b8 +1903 /],
  ["list costs@author amount=60", / ben/],
] as const;

export function itGoesOnWithAccount(release: Release): void {
  const account = { release, owner: "laptop", hasKeeper: true } as const;

  itIsMigratedInMesh({
    ...account,
    root: "flat",
    data: "team-data",
    file: ["team-data", FILE_HASH],
    reads: [["team-data", "list", KEYS]],
  });

  const itPlays = release === "0.6" ? itGoesOnInMesh : itOpensInMesh;
  itPlays({
    ...account,
    root: "tracker",
    data: "app-tables",
    hasRows: true,
    hasExport: true,
    reads: ROWS.map((read) => ["app-tables", ...read]),
  });

  describe(`an account of ${release}`, () => {
    itKeepsAccount(release);
  });
}

function itKeepsAccount(release: Release): void {
  it("its backup restores both teams, and the imported table keeps its columns", async () => {
    const directory = unpacked(release);
    const tracker = await trackerIn(join(directory, "restored"));
    const { node } = tracker;
    await node.answer(
      "account",
      "restore",
      join(directory, "backup"),
      "--phrase-file",
      join(directory, "phrase.txt"),
    );
    await expectRows(tracker);
    const flat = new SharedStore(node, "flat");
    expect(await flat.answer("list")).toMatch(KEYS);
    await flat.answer(`get big --output ${join(directory, "big")}`);
    const hash = createHash("sha256").update(readFileSync(join(directory, "big")));
    expect(hash.digest("hex").slice(0, 16)).toBe(FILE_HASH);

    const file = join(temporaryDirectory(), "prices.csv");
    await tracker.answer(`store export ${file}`);
    expect(readFileSync(file, "utf8")).toMatch(/id,sku,price,year,.*\s+\w+,b7,12\.5,1902,/);
    // A longer file adds only its new line.
    writeFileSync(file, "sku,price,year\nb7,12.5,1902\nb8,9,1903\nb9,3,1904\n");
    await tracker.answer(`store import ${file}`);
    expect(await tracker.answer("count prices")).toBe("3");
  });

  it("a state that reads its snapshot in place opens whole, and takes a write", async () => {
    const directory = join(unpacked(release), "dan");
    const tracker = await trackerIn(directory);
    await expectRows(tracker);
    await tracker.answer("update issues a1 rank=5");
    await tracker.node.stop();
    await tracker.node.start();
    expect(await tracker.answer("count issues title=first-edited rank=5")).toBe("1");
    await tracker.answer("store verify");
  });

  it("a member's new phrase recovers their team from the keeper", async () => {
    const directory = unpacked(release);
    const keeper = newKeeper({ ...IN_PROCESS, directory: join(directory, "keeper") });
    const [tracker] = await Promise.all([trackerIn(join(directory, "recovered")), keeper.start()]);
    const phrase = join(directory, "dans-phrase.txt");
    await tracker.node.answer("account", "recover", `127.0.0.1:${keeper.port}`, "--phrase-file", phrase);
    await expectRows(tracker);
    expect(await tracker.answer("peer list")).toContain("dan, 2 devices");
  });

  it("its owner's device still knows the other device", async () => {
    const { node } = await trackerIn(join(unpacked(release), "laptop"));
    expect(await node.answer("account", "status")).toContain("phone");
  });

  it("a phrase that was not written down is still on its device", async () => {
    const directory = unpacked(release);
    const { node } = await trackerIn(join(directory, "ben"));
    const file = join(directory, "bens-phrase.txt");
    await node.answer("account", "phrase", "--save-phrase", file);
    expect(readFileSync(file, "utf8").trim().split(/\s+/)).toHaveLength(12);
  });
}

export function unpacked(release: Release): string {
  const directory = temporaryDirectory();
  unpackReleasedData(release, directory);
  return directory;
}

async function trackerIn(directory: string): Promise<SharedStore> {
  return new SharedStore(await startNode({ ...IN_PROCESS, directory }), "tracker");
}

async function expectRows(tracker: SharedStore): Promise<void> {
  for (const [line, shown] of ROWS) await tracker.shows(line, shown);
  expect(await tracker.answer("count issues title=first-edited")).toBe("1");
  await tracker.answer("store verify");
}
