import { rmSync } from "node:fs";
import { toHex, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { decodeFrame, encodeChange, encodeFrame, type Change } from "../src/frames/frame.ts";
import { TeamDatabases } from "../src/frames/team-databases.ts";

const LOG = "stores/s/intentions/log.db";
const NEW = "stores/s/intentions/new.db";
const OLD = "stores/s/intentions/archive-1.db";
const put = (key: string, value = ""): Change => ["put", "witness", utf8(key), utf8(value)];
const frameOf = (changes: Change[]) => encodeFrame(changes.map(encodeChange));

async function replayed(...frames: Change[][]) {
  const databases = new TeamDatabases(temporaryDirectory());
  await databases.replay(ReadableStream.from(frames.map(frameOf)));
  return databases;
}

async function dumped(databases: TeamDatabases) {
  const frames: Change[][] = [];
  for await (const frame of databases.dump()) frames.push([...decodeFrame(frame)]);
  return frames;
}

it("keeps the format of each change, and notices each damaged byte", () => {
  const changes: Change[] = [
    ["open", "a"],
    ["put", "t", utf8("k"), utf8("")],
    ["delete", "t", utf8("k")],
    ["rename", "a", "b"],
    ["remove", "b"],
  ];
  expect(changes.map(encodeChange).map(toHex)).toEqual([
    "000000000161",
    "010000000174000000016b00000000",
    "020000000174000000016b",
    "0300000001610000000162",
    "040000000162",
  ]);
  const frame = frameOf(changes);
  expect([...decodeFrame(frame)]).toEqual(changes);
  for (const at of frame.keys())
    expect(() => [...decodeFrame(frame.with(at, frame[at]! ^ 1))]).toThrow("checksum");
});

it("leaves deleted rows and removed archives out of a snapshot", async () => {
  const databases = await replayed(
    [["open", LOG], put("erased"), ["open", NEW], put("a", "1"), put("b")],
    [
      ["rename", LOG, OLD],
      ["rename", NEW, LOG],
      ["open", LOG],
      ["delete", "witness", utf8("b")],
      put("c", "2"),
    ],
    [["remove", OLD]],
  );
  expect(await dumped(databases)).toEqual([[["open", LOG], put("a", "1"), put("c", "2")]]);
});

it("splits a large snapshot into parts that give the same rows", async () => {
  const rows = ["a", "b", "c", "d", "e"].map((key) => put(key, key.repeat(600_000)));
  const parts = await dumped(await replayed([["open", LOG], ...rows]));
  expect(parts).toHaveLength(3);
  expect((await dumped(await replayed(...parts))).flat().filter(([kind]) => kind === "put")).toEqual(rows);
});

it("takes no deleted file for an empty database, and writes none outside of its directory", async () => {
  const databases = await replayed([["open", LOG], put("a")]);
  rmSync(databases.fileOf(LOG));
  expect(() => databases.open(LOG)).toThrow("is gone");
  await expect(replayed([["open", "../meta.db"]])).rejects.toThrow("not the name of a database");
});
