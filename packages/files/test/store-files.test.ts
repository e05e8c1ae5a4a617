import { mkdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CHUNK_BYTES, FILE_BYTES_MAX, LatticeError, say, sha256, toHex, utf8 } from "@lattice/model";
import { FakeRandom } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { SEED } from "../../../test/harness/effort.ts";
import { until } from "../../../test/harness/until.ts";
import {
  GRACE_MS,
  LOST_LIST_GRACE_MS,
  PIECE_BYTES,
  POLL_MS,
  RETRY_MS_MIN,
  SETTLE_MS,
  STALL_MS,
  SWEEP_MS,
  UPLOAD_MS,
} from "../src/limits.ts";
import { keyOf, listOf } from "../src/disk/chunk-list.ts";
import { DirectoryStorage } from "../src/disk/directory-storage.ts";
import { Answer, blobFrames, decodeRequest, encodeRequest, heldFrame } from "../src/wire/protocol.ts";
import { nameOf, NEVER, Team } from "./holder.ts";

const random = new FakeRandom(SEED);
const CONTENT = random.bytes(2 * CHUNK_BYTES + 1000);
const [FIRST, SECOND] = [0, 1].map((at) =>
  nameOf(CONTENT.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES)),
);
const SMALL = CONTENT.subarray(0, 1000);

/** Ann has a file that the state refers to. */
async function withFile(content: Uint8Array = CONTENT) {
  const team = new Team();
  const ann = await team.add("ann");
  const ben = await team.add("ben");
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
    await expect(ann.files.addFile(BigInt(FILE_BYTES_MAX + 1), [])).rejects.toThrow("(1 GiB)");
    await expect(ann.files.addBlob(new Uint8Array(CHUNK_BYTES + 1))).rejects.toThrow("a chunk has 1 to");
  });

  it("frees the chunks that only an upload of too many bytes has brought", async () => {
    const { ann, file } = await withFile();
    const shared = await ann.files.addChunk(utf8("of another upload"));
    const before = ann.blobNames();
    const hashes: Uint8Array[] = [];
    for (const chunk of [CONTENT.subarray(0, CHUNK_BYTES), utf8("of another upload"), SMALL, SMALL])
      hashes.push(await ann.files.addChunk(chunk));
    await expect(ann.files.addFile(BigInt(FILE_BYTES_MAX + 1), hashes)).rejects.toThrow("(1 GiB)");
    expect(ann.blobNames()).toEqual(before);
    expect(await ann.read(file)).toBe(nameOf(CONTENT));
    await ann.files.addFile(17n, [shared]);
  });

  it("starts after a crash that left half a chunk and damaged notes", async () => {
    const { ann, file } = await withFile(SMALL);
    writeFileSync(join(ann.directory, "7.partial"), "half");
    writeFileSync(`${ann.directory}.json`, '{"holders":');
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

  it("in the mode always, which it takes over from older notes, tries again until it has the file", async () => {
    const { team, ann, ben } = await withFile(SMALL);
    team.network.cut(ann.key, ben.key);
    mkdirSync(ben.directory);
    writeFileSync(join(ben.directory, "notes.json"), '{"fetch":"always","holders":[],"unusedSinceMs":[]}');
    await ben.start();
    expect(ben.fetchMode).toBe("always");
    team.clock.advance(SETTLE_MS);
    expect((await ben.files.status()).files).toMatchObject([{ isHere: false }]);
    team.network.heal(ann.key, ben.key);
    await team.during(
      Promise.resolve(until(async () => expect(await ann.files.copies.onlyHere()).toEqual([]))),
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
    const replicating = ann.files.replicator.replicate([file], { ...oneMore, timeoutMs: 1e9 });
    expect(await team.during(replicating, POLL_MS / 20)).toEqual({
      isDone: true,
      holders: [ben.key],
      full: [],
    });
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
    const replicating = ann.files.replicator.replicate([file], { ...oneMore, timeoutMs: 1e9 });
    expect((await team.during(replicating, STALL_MS / 30)).holders).toEqual([cat.key]);
  });

  it("are attested only by a member that stays, is connected, and has read the file just now", async () => {
    const { team, ann, ben, file } = await withFile();
    const atRisk = async () => (await ann.files.unattested()).length;
    await ben.read(file);
    expect(await atRisk()).toBe(0);
    ben.isWithdrawn = true;
    expect(await atRisk()).toBe(1);
    ben.isWithdrawn = false;
    expect(await atRisk()).toBe(0);
    team.network.cut(ann.key, ben.key);
    expect([await ann.files.copies.onlyHere(), await atRisk()]).toEqual([[], 1]);
    team.network.heal(ann.key, ben.key);
    ben.roomBytes = 0;
    writeFileSync(join(ben.directory, SECOND!), Buffer.alloc(CHUNK_BYTES));
    expect(await atRisk()).toBe(1);
  });

  it("stops waiting for a file that has been replaced", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    team.network.cut(ann.key, ben.key);
    const replicating = ann.files.replicator.replicate([file], { ...oneMore, timeoutMs: 1e9 });
    team.refer();
    expect(await team.during(replicating, POLL_MS)).toMatchObject({ isDone: true });
  });

  it("does not wait for a member that gives no answer", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const cat = await team.add("cat");
    team.network.cut(ann.key, ben.key);
    const replicating = ann.files.replicator.replicate([file], { ...oneMore, timeoutMs: STALL_MS });
    expect((await team.during(replicating, POLL_MS / 20)).holders).toEqual([cat.key]);
  });

  it("counts nobody when the time is up", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    team.network.cut(ann.key, ben.key);
    expect(
      await team.during(ann.files.replicator.replicate([file], { ...oneMore, timeoutMs: 1000 }), POLL_MS),
    ).toEqual({ isDone: false, holders: [], full: [] });
  });
});

describe("the reserve", () => {
  const wish = { shortfall: ({ length }: readonly unknown[]) => Math.max(0, 1 - length), timeoutMs: 1e9 };

  it("is a fifth of the disk, and at most 1 GiB", async () => {
    const { ann } = await withFile(SMALL);
    const roomBytes = await new DirectoryStorage(ann.directory).roomBytes();
    const { bavail, blocks, bsize } = statfsSync(ann.directory);
    // Other tests write meanwhile.
    expect((bavail * bsize - roomBytes) / Math.min(2 ** 30, (blocks * bsize) / 5)).toBeCloseTo(1, 0);
  });

  it("makes a member decline a file at once, and the sender turn to another one", async () => {
    const { team, ann, ben, file } = await withFile();
    ben.roomBytes = CONTENT.length - 1;
    const spread = () => team.during(ann.files.replicator.replicate([file], wish), POLL_MS / 20);
    expect(await spread()).toEqual({ isDone: false, holders: [], full: [ben.key] });
    expect(ben.blobNames()).toEqual([]);
    const cat = await team.add("cat");
    expect(await spread()).toEqual({ isDone: true, holders: [cat.key], full: [ben.key] });
  });

  it("stays free if the files fit only one by one, but not against the owner's own reads", async () => {
    const { team, ann, ben, file } = await withFile();
    const second = await ann.put(random.bytes(CONTENT.length));
    team.refer(file, second);
    ben.roomBytes = CONTENT.length * 1.5;
    const { full } = await team.during(ann.files.replicator.replicate([file, second], wish), POLL_MS / 20);
    expect([full, (await ben.files.copies.here()).length]).toEqual([[ben.key], 1]);
    expect(say((await ben.files.status()).problem!)).toContain("the disk is almost full");
    await Promise.all([ben.read(file), ben.read(second)]);
    expect(await ben.files.copies.here()).toHaveLength(2);
    await ben.files.drop(() => true, NEVER);
    await until(async () => expect((await ben.files.status()).problem).toBeUndefined());
  });

  it("is not announced to a sender that would take the answer for a fault", async () => {
    const { ann, ben, file } = await withFile(SMALL);
    ben.roomBytes = 0;
    const frame = encodeRequest({ kind: "status", file, holds: true, keep: true, attest: false });
    frame[frame.length - 1] = 3;
    const frames = [];
    for await (const each of (await ben.files.responder.answer(ann.key, decodeRequest(frame)!))!)
      frames.push(each);
    expect(frames).toEqual([Uint8Array.of(Answer.no)]);
  });
});

describe("dropping", () => {
  const all = () => true;

  it("frees what a member attests, keeps the rest and the chunks that it shares, and tells the members", async () => {
    const { team, ann, ben, file } = await withFile();
    await ben.read(file);
    const part = await ann.put(CONTENT.subarray(0, CHUNK_BYTES));
    team.refer(file, part);
    expect(await ann.files.drop(all, NEVER)).toMatchObject({ count: 1, kept: [{ file: part }] });
    expect(ann.blobNames().toSorted()).toEqual([FIRST!, toHex(part.hash)].toSorted());
    expect(await ben.files.copies.onlyHere()).toEqual([file]);
    expect(await ann.files.audit.lost()).toEqual([]);
    expect(await ann.read(file)).toBe(nameOf(CONTENT));
  });

  it("leaves a copy if two members drop at once", async () => {
    const { ann, ben, file } = await withFile(SMALL);
    await ben.read(file);
    await Promise.all([ann, ben].map(({ files }) => files.drop(all, NEVER)));
    expect(await ann.read(file)).toBe(nameOf(SMALL));
  });

  it("makes the member that attests forget holders that it has not heard of for a while", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const cat = await team.add("cat");
    for (const { files } of [ben, cat]) await files.fetcher.fetch(file, { signal: NEVER });
    await ann.files.copies.survey([file]);
    team.network.cut(ann.key, ben.key);
    for (const { files } of [ben, cat]) expect(await files.drop(all, NEVER)).toMatchObject({ count: 1 });
    expect(await ann.files.copies.onlyHere()).toEqual([file]);
  });
});

describe("checking", () => {
  it("finds a damaged chunk, also a second time, and repairs it when a holder is there", async () => {
    const { team, ann, ben, file } = await withFile();
    await ben.read(file);
    writeFileSync(join(ann.directory, SECOND!), Buffer.alloc(CHUNK_BYTES));
    team.network.cut(ann.key, ben.key);
    for (let round = 0; round < 2; round++)
      expect(await ann.files.audit.check(NEVER)).toMatchObject({ intactCount: 0, damaged: [{ file }] });
    team.network.heal(ann.key, ben.key);
    expect(await ann.files.audit.check(NEVER)).toMatchObject({ damaged: [], repaired: [{ file }] });
    expect(await ann.files.audit.check(NEVER)).toMatchObject({ intactCount: 1, repaired: [] });
  });

  it("stops confirming a file whose folder is removed while the node runs, and fetches it again", async () => {
    const { team, ann, ben, file } = await withFile();
    await ben.read(file);
    rmSync(ben.directory, { recursive: true });
    const wish = { shortfall: ({ length }: readonly unknown[]) => Math.max(0, 1 - length), timeoutMs: 1e9 };
    expect((await team.during(ann.files.replicator.replicate([file], wish), POLL_MS / 20)).isDone).toBe(true);
    expect(ben.blobNames()).toHaveLength(4);
  });

  it("stops confirming a file that has lost a chunk in its middle, and fetches that again", async () => {
    const { team, ann, ben, file } = await withFile();
    await ben.read(file);
    rmSync(join(ben.directory, nameOf(CONTENT.subarray(CHUNK_BYTES, 2 * CHUNK_BYTES))));
    const wish = { shortfall: ({ length }: readonly unknown[]) => Math.max(0, 1 - length), timeoutMs: 1e9 };
    expect((await team.during(ann.files.replicator.replicate([file], wish), POLL_MS / 20)).isDone).toBe(true);
    expect(ben.blobNames()).toHaveLength(4);
  });

  it("misses the whole folder, and tells that from files that were never here", async () => {
    const { team, ann, ben, file } = await withFile(SMALL);
    const cat = await team.add("cat");
    await ben.read(file);
    await ben.files.close();
    rmSync(ben.directory, { recursive: true });
    await ben.start();
    for (const { key } of [ben, cat]) team.network.cut(ann.key, key);
    expect(await ben.files.audit.lost()).toMatchObject([{ file }]);
    expect(await cat.files.audit.check(NEVER)).toMatchObject({ damaged: [], unreachable: [{ file }] });
    ann.isMember = false;
    expect(await cat.files.audit.check(NEVER)).toMatchObject({ unreachable: [], nowhere: [{ file }] });
  });
});

describe.each([true, false])(
  "a bad read of the only copy (the storage sets blobs aside: %s)",
  (setsAside) => {
    async function alone() {
      const team = new Team();
      const ann = await team.add("ann");
      const file = await ann.put(CONTENT);
      team.refer(file);
      ann.setsAside = setsAside;
      await ann.start();
      return { team, ann, file };
    }

    it("is repeated", async () => {
      const { ann, file } = await alone();
      const seen = new Set<string>();
      ann.misread = (name, bytes) => (seen.has(name) ? bytes : (seen.add(name), bytes.subarray(1)));
      expect(await ann.read(file)).toBe(nameOf(CONTENT));
      expect(ann.misreadCount).toBe(4);
    });

    it.each(["chunk", "list"])("of a %s costs nothing if a later start can read it", async (part) => {
      const { team, ann, file } = await alone();
      const bad = part === "chunk" ? FIRST : toHex(file.hash);
      ann.misread = (name, bytes) => (name === bad ? bytes.subarray(1) : bytes);
      expect(await ann.files.audit.check(NEVER)).toMatchObject({ damaged: [{ file }] });
      for (let round = 0; round < 2; round++) {
        await ann.files.freeUnusedFor(GRACE_MS);
        team.clock.jump(GRACE_MS);
      }
      ann.misread = (_, bytes) => bytes;
      await ann.start();
      expect([await ann.read(file), ann.blobNames().length]).toEqual([nameOf(CONTENT), 4]);
    });

    it.each(["chunk", "list"])("of a %s does not let the file be dropped", async (part) => {
      const { team, ann } = await alone();
      const file = await ann.put(SMALL);
      team.refer(file);
      const bad = part === "chunk" ? nameOf(SMALL) : toHex(file.hash);
      ann.misread = (name, bytes) => (name === bad ? undefined : bytes);
      await ann.files.audit.check(NEVER);
      expect(await ann.files.unattested()).toMatchObject([{ file }]);
      expect(await ann.files.drop(() => true, NEVER)).toMatchObject({ kept: [{ file }] });
      ann.misread = (_, bytes) => bytes;
      expect(await ann.read(file)).toBe(nameOf(SMALL));
    });

    it("of a list does not cost the chunks that a dropped file shares", async () => {
      const { team, ann, file } = await alone();
      const other = await ann.put(CONTENT.subarray(0, CHUNK_BYTES));
      await (await team.add("ben")).put(CONTENT.subarray(0, CHUNK_BYTES));
      team.refer(file, other);
      await ann.start();
      ann.misread = (name, bytes) => (name === toHex(file.hash) ? undefined : bytes);
      team.references = new Map(team.references).set(keyOf(file), { file, names: [utf8("photo")] });
      await expect(ann.files.drop((each) => each.file === other, NEVER)).rejects.toThrow(
        '"photo" is damaged',
      );
      expect(ann.blobNames()).toContain(FIRST);

      team.refer(other);
      expect(await ann.files.drop(() => true, NEVER)).toMatchObject({ count: 1 });
      expect(ann.blobNames()).not.toContain(FIRST);
    });

    it.each(["sweep", "count"])("of a list with a wrong size is noticed by the first %s", async (first) => {
      const { ann, file } = await alone();
      writeFileSync(join(ann.directory, toHex(file.hash)), "short");
      await ann.start();
      if (first === "count") expect(await ann.files.unattested()).toMatchObject([{ file }]);
      await ann.files.free();
      expect(ann.blobNames()).toHaveLength(4);
    });

    it("of a list costs nothing if the list comes back during a sweep", async () => {
      const { team, ann, file } = await alone();
      const other = await ann.put(SMALL);
      team.refer(file, other);
      await ann.start();
      const list = { kind: "get", name: toHex(file.hash), bytes: listOf(file).bytes } as const;
      const ben = await team.add("ben");
      ann.misread = (name, bytes) => (name === list.name ? undefined : bytes);
      ann.beforeRead = async (name) => {
        if (name !== toHex(other.hash)) return;
        ann.misread = (_, bytes) => bytes;
        await ann.answer(ben.key, list);
      };
      await ann.files.freeUnusedFor(0);
      expect(ann.blobNames()).toContain(FIRST);
    });

    it("of a list costs nothing if a later sweep can read it", async () => {
      const { team, ann, file } = await alone();
      ann.misread = () => undefined;
      await ann.files.freeUnusedFor(GRACE_MS);
      ann.misread = (_, bytes) => bytes;
      team.clock.jump(LOST_LIST_GRACE_MS);
      await ann.files.freeUnusedFor(GRACE_MS);
      expect(await ann.files.copies.isHere(file)).toBe(true);
    });

    it("holds up the freeing of other blobs only for a while", async () => {
      const { team, ann, file } = await alone();
      ann.misread = () => undefined;
      await ann.files.audit.check(NEVER);
      await ann.files.freeUnusedFor(GRACE_MS);
      team.clock.jump(LOST_LIST_GRACE_MS);
      await ann.files.freeUnusedFor(GRACE_MS);
      expect(ann.blobNames()).toEqual([expect.stringContaining(toHex(file.hash))]);
    });

    it.each([true, false])("leaves nothing once the file is erased (restart: %s)", async (restarts) => {
      const { team, ann } = await alone();
      writeFileSync(join(ann.directory, FIRST!), "damage");
      await ann.files.audit.check(NEVER);
      expect(ann.blobNames()).toHaveLength(4);
      if (restarts) await ann.start();
      team.refer();
      await ann.files.freeUnusedFor(0);
      expect(ann.blobNames()).toEqual([]);
    });

    it("leaves nothing once a sound copy has come", async () => {
      const { ann } = await alone();
      const names = ann.blobNames();
      writeFileSync(join(ann.directory, FIRST!), "damage");
      await ann.put(CONTENT);
      expect(ann.blobNames()).toEqual(names);
    });
  },
);

it("a request with a wrong size causes no read", async () => {
  const { ann, ben, file } = await withFile(SMALL);
  const names: string[] = [];
  ann.beforeRead = async (name) => void names.push(name);
  await ann.answer(ben.key, { kind: "get", name: nameOf(SMALL), bytes: 1 });
  await ann.files.copies.isHere({ ...file, size: BigInt(2 * CHUNK_BYTES) });
  expect(names).toEqual([]);
});

describe("freeing", () => {
  it("is not held up by a reference with a true hash and a wrong size, whose list is read once", async () => {
    const { team, ann, file } = await withFile();
    await ann.start();
    team.refer({ ...file, size: 1n });
    await ann.files.free();
    expect(ann.blobNames()).toEqual([toHex(file.hash)]);
    ann.beforeRead = () => Promise.reject(new Error("a second read"));
    await ann.files.free();
  });

  it("frees a file after the grace period, across a restart, but not the chunks that another one shares", async () => {
    const { team, ann } = await withFile();
    const part = await ann.put(CONTENT.subarray(0, CHUNK_BYTES));
    team.refer(part);
    expect(await ann.files.free()).toBe(0);
    team.clock.jump(GRACE_MS - SWEEP_MS / 2);
    await ann.start();
    team.clock.advance(SETTLE_MS);
    await until(() => expect(team.clock.timerCount).toBe(1));
    await until(() => expect(ann.blobNames()).toHaveLength(5));
    team.clock.advance(SWEEP_MS);
    await until(() => expect(ann.blobNames().toSorted()).toEqual([FIRST!, toHex(part.hash)].toSorted()));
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

describe("a task that nobody waits for", () => {
  const closed = new LatticeError("closed", "the storage is closed");
  const fail = (): never => {
    throw closed;
  };

  it("logs that the store has failed while it waited for a member", async () => {
    const { ann, ben } = await withFile(SMALL);
    await ann.start({ keepers: fail });
    ann.files.wake(ben.key);
    await until(() => expect(ann.errors).toEqual([closed]));
  });

  it("logs that the store has failed before its timer", async () => {
    const { team, ann } = await withFile(SMALL);
    await ann.start({ references: fail });
    team.clock.advance(SETTLE_MS);
    await until(() => expect(ann.errors).toEqual([closed]));
  });
});
