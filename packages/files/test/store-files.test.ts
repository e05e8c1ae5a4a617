import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CHUNK_BYTES, FILE_BYTES_MAX, sha256, toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import {
  GRACE_MS,
  PIECE_BYTES,
  POLL_MS,
  RETRY_MS_MIN,
  SETTLE_MS,
  STALL_MS,
  SWEEP_MS,
  UPLOAD_MS,
} from "../src/limits.ts";
import { Answer, blobFrames, heldFrame } from "../src/protocol.ts";
import { nameOf, NEVER, Team } from "./holder.ts";

const CONTENT = randomBytes(2 * CHUNK_BYTES + 1000);
const [FIRST, SECOND] = [0, 1].map((at) =>
  nameOf(CONTENT.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES)),
);
const SMALL = CONTENT.subarray(0, 1000);

/** Ann has a file that the state refers to. */
async function withFile(content: Uint8Array = CONTENT) {
  const team = new Team();
  const [ann, ben] = [await team.add("ann"), await team.add("ben")];
  const file = await ann.put(content);
  team.refer(file);
  return { team, ann, ben, file };
}

describe("storing", () => {
  it("names a file by the hash of its chunk list", async () => {
    const { file } = await withFile(utf8("abc"));
    const list = Buffer.concat([
      utf8("lattice/file/1"),
      Buffer.from("0000000000000003", "hex"),
      sha256(utf8("abc")),
    ]);
    expect(toHex(file.hash)).toBe(nameOf(list));
  });

  it("keeps equal files and equal chunks once", async () => {
    const { ann, file } = await withFile();
    expect(await ann.put(CONTENT)).toEqual(file);
    await ann.put(CONTENT.subarray(0, CHUNK_BYTES));
    expect(ann.blobNames()).toHaveLength(3 + 2);
  });

  it("refuses a file with missing chunks, wrong sizes or too many bytes", async () => {
    const { ann } = await withFile(SMALL);
    await expect(ann.files.addFile(5n, [sha256(utf8("other"))])).rejects.toThrow(
      "chunk 0 of the file is missing",
    );
    await expect(ann.files.addFile(999n, [sha256(SMALL)])).rejects.toThrow("does not have 999 bytes");
    await expect(ann.files.addFile(1000n, [])).rejects.toThrow("needs 1 chunk hashes");
    await expect(ann.files.addFile(BigInt(FILE_BYTES_MAX + 1), [])).rejects.toThrow("at most 1 GiB");
    await expect(ann.files.addBlob(new Uint8Array(CHUNK_BYTES + 1))).rejects.toThrow("a chunk has 1 to");
  });

  it("starts after a crash that left half a chunk and damaged notes", async () => {
    const { ann, file } = await withFile(SMALL);
    writeFileSync(join(ann.directory, "7.partial"), "half");
    writeFileSync(join(ann.directory, "notes.json"), '{"holders":');
    await ann.start();
    expect(ann.blobNames()).toHaveLength(2);
    expect(await ann.read(file)).toBe(nameOf(SMALL));
  });
});

describe("fetching", () => {
  it.each([0, 1, PIECE_BYTES, PIECE_BYTES + 1, CHUNK_BYTES, CONTENT.length])(
    "gets a file of %i bytes",
    async (size) => {
      const { ben, file } = await withFile(CONTENT.subarray(0, size));
      expect(await ben.read(file)).toBe(nameOf(CONTENT.subarray(0, size)));
    },
  );

  it("gets only the chunks of a range, and after a restart only the rest", async () => {
    const { ann, ben, file } = await withFile();
    const range = { start: CHUNK_BYTES + 5, end: CHUNK_BYTES + 50 };
    expect(await ben.read(file, range)).toBe(nameOf(CONTENT.subarray(range.start, range.end)));
    expect(ben.blobNames().toSorted()).toEqual([SECOND!, toHex(file.hash)].toSorted());
    await ben.start();
    expect(await ben.read(file)).toBe(nameOf(CONTENT));
    expect(ann.requests.filter(({ kind }) => kind === "get")).toHaveLength(4);
  });

  it("puts a file together from members that each have a part", async () => {
    const { team, ann, ben, file } = await withFile();
    await ben.read(file, { end: 1 });
    writeFileSync(join(ann.directory, FIRST!), "damage");
    expect(await (await team.add("cat")).read(file)).toBe(nameOf(CONTENT));
    expect(ann.blobNames()).not.toContain(FIRST);
  });

  it("replaces a chunk that was damaged on disk, and says so if nobody has it", async () => {
    const { team, ann, ben, file } = await withFile();
    await ben.read(file);
    writeFileSync(join(ben.directory, FIRST!), Buffer.alloc(CHUNK_BYTES));
    expect(await ben.read(file)).toBe(nameOf(CONTENT));
    writeFileSync(join(ben.directory, FIRST!), Buffer.alloc(CHUNK_BYTES));
    team.network.cut(ann.key, ben.key);
    await expect(ben.read(file)).rejects.toThrow("no member that is online has the rest");
  });

  it.each([
    ["wrong bytes", () => Promise.resolve(blobFrames(new Uint8Array(54)))],
    ["more than was asked for", () => Promise.resolve(blobFrames(CONTENT))],
    ["single bytes", () => Promise.resolve([Uint8Array.of(Answer.piece, 0)])],
    ["another kind of answer", () => Promise.resolve([heldFrame(1)])],
    ["nothing", () => Promise.resolve([])],
  ])("skips a member that sends %s", async (what, answer) => {
    const { team, ann, ben, file } = await withFile(SMALL);
    await ben.read(file);
    const cat = await team.add("cat");
    ann.requests.length = 0;
    ann.answer = (_, { kind }) => {
      if (what === "nothing" && kind === "get") setImmediate(() => team.clock.advance(STALL_MS));
      return answer();
    };
    expect(await cat.read(file)).toBe(nameOf(SMALL));
    expect(ann.requests.filter(({ kind }) => kind === "get")).toHaveLength(1);
    expect(cat.blobNames()).toHaveLength(2);
  });

  it("stores nothing for a reference with a false size, and does not blame the member", async () => {
    const { ben, file } = await withFile();
    await expect(ben.read({ ...file, size: 1n })).rejects.toThrow("no member that is online");
    expect(ben.blobNames()).toEqual([]);
    await expect(ben.read({ ...file, size: file.size - 1n })).rejects.toThrow(
      "does not describe a valid file",
    );
    expect(ben.blobNames()).toHaveLength(1);
    expect(await ben.read(file)).toBe(nameOf(CONTENT));
  });

  it("gives a removed member nothing more, even on an open channel", async () => {
    const { ben, file } = await withFile();
    await ben.read(file, { end: 1 });
    ben.isMember = false;
    await expect(ben.read(file)).rejects.toThrow("no member that is online");
    expect(ben.blobNames()).toHaveLength(2);
  });

  it("in the mode always, which survives a restart, tries again until it has the file", async () => {
    const { team, ann, ben } = await withFile(SMALL);
    team.network.cut(ann.key, ben.key);
    await ben.files.setFetch("always");
    await ben.start();
    team.clock.advance(SETTLE_MS);
    expect((await ben.files.status()).files).toMatchObject([{ isHere: false }]);
    team.network.heal(ann.key, ben.key);
    await team.during(
      Promise.resolve(expect.poll(() => ann.files.copies.onlyHere()).toEqual([])),
      RETRY_MS_MIN / 10,
    );
    expect((await ben.files.status()).files).toMatchObject([{ isHere: true }]);
  });
});

describe("copies", () => {
  const oneMore = {
    shortfall: (holders: readonly unknown[]) => Math.max(0, 1 - holders.length),
    signal: NEVER,
  };

  it("asks only as many members as necessary, and remembers who holds the file while it is a member", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const cat = await team.add("cat");
    expect(await ann.files.copies.onlyHere()).toEqual([file]);
    const spreading = ann.files.copies.spread([file], { ...oneMore, timeoutMs: 1e9 });
    expect(await team.during(spreading, POLL_MS / 20)).toEqual([ben.key]);
    expect(cat.blobNames()).toEqual([]);
    await ann.start();
    expect(await ann.files.copies.onlyHere()).toEqual([]);
    ben.isMember = false;
    expect(await ann.files.copies.onlyHere()).toEqual([file]);
  });

  it("turns to another member if the first makes no progress", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const cat = await team.add("cat");
    ben.answer = () => Promise.resolve([heldFrame(5)]);
    const spreading = ann.files.copies.spread([file], { ...oneMore, timeoutMs: 1e9 });
    expect(await team.during(spreading, STALL_MS / 30)).toEqual([cat.key]);
  });

  it("are elsewhere only if a member that stays says so now, and the state is complete", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const areElsewhere = (asks: boolean) => team.during(ann.files.areElsewhere({ asks }), POLL_MS / 20);
    await ben.read(file);
    expect(await areElsewhere(true)).toBe(true);
    team.isSettled = false;
    expect(await areElsewhere(false)).toBe(false);
    team.isSettled = true;
    ben.isLeaving = true;
    expect(await areElsewhere(true)).toBe(false);
    ben.isLeaving = false;
    expect(await areElsewhere(true)).toBe(true);
    team.network.cut(ann.key, ben.key);
    expect([await areElsewhere(false), await areElsewhere(true)]).toEqual([true, false]);
  });

  it("does not wait for a member that gives no answer", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const cat = await team.add("cat");
    team.network.cut(ann.key, ben.key);
    const spreading = ann.files.copies.spread([file], { ...oneMore, timeoutMs: STALL_MS });
    expect(await team.during(spreading, POLL_MS / 20)).toEqual([cat.key]);
  });

  it("counts nobody when the time is up", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    team.network.cut(ann.key, ben.key);
    expect(
      await team.during(ann.files.copies.spread([file], { ...oneMore, timeoutMs: 1000 }), POLL_MS),
    ).toEqual([]);
  });
});

describe("freeing", () => {
  it("frees a file after the grace period, across a restart, but not the chunks that another one shares", async () => {
    const { team, ann } = await withFile();
    const part = await ann.put(CONTENT.subarray(0, CHUNK_BYTES));
    team.refer(part);
    expect(await ann.files.free()).toBe(0);
    team.clock.jump(GRACE_MS - SWEEP_MS / 2);
    await ann.start();
    team.clock.advance(SETTLE_MS);
    await expect.poll(() => team.clock.timerCount).toBe(1);
    await expect.poll(() => ann.blobNames()).toHaveLength(5);
    team.clock.advance(SWEEP_MS);
    await expect.poll(() => ann.blobNames().toSorted()).toEqual([FIRST!, toHex(part.hash)].toSorted());
    expect(team.clock.timerCount).toBe(0);
  });

  it("spares an upload while it runs, and frees it when it was given up", async () => {
    const { team, ann } = await withFile(SMALL);
    await ann.files.addBlob(utf8("abandoned"));
    expect(await ann.files.free()).toBe(0);
    team.clock.jump(UPLOAD_MS);
    expect(await ann.files.free()).toBe(9);
  });

  it("frees nothing while the state is incomplete", async () => {
    const { team, ann, file } = await withFile(SMALL);
    team.isSettled = false;
    team.refer();
    for (let round = 0; round < 3; round++) {
      team.clock.advance(GRACE_MS);
      await expect(ann.files.free()).rejects.toThrow("cannot tell which files are unused");
    }
    expect(await ann.read(file)).toBe(nameOf(SMALL));
  });
});
