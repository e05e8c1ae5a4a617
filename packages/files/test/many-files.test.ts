/** The cost of knowing who holds many files, and that no shortcut counts a file that a member has lost. */
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CHUNK_BYTES, sha256, toHex, utf8, type FileRef } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { system } from "@lattice/system";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { batchesOf } from "../src/disk/batches.ts";
import { keyOf } from "../src/disk/chunk-list.ts";
import { BATCH_FILE_COUNT_MAX, POLL_MS, SETTLE_FILE_COUNT, SETTLE_MS } from "../src/limits.ts";
import { sharedRuns } from "../src/shared-runs.ts";
import { heldFrame } from "../src/wire/protocol.ts";
import { nameOf, NEVER, Team, type Holder } from "./holder.ts";

const FILE_COUNT = 5;
const ONE_MORE = { shortfall: ({ length }: readonly unknown[]) => Math.max(0, 1 - length), timeoutMs: 1e9 };

function contentOf(at: number): Uint8Array {
  return utf8(`file ${at}`);
}

function putAll(holder: Holder): Promise<FileRef[]> {
  return Promise.all(Array.from({ length: FILE_COUNT }, (_, at) => holder.put(contentOf(at))));
}

/** Ann has the files, and Ben has none. */
async function withFiles() {
  const team = new Team();
  const ann = await team.add("ann");
  const ben = await team.add("ben");
  const files = await putAll(ann);
  team.refer(...files);
  /** Returns the kinds of the requests that a survey by Ann takes. */
  const survey = async (): Promise<string[]> => {
    ben.requests.length = 0;
    await ann.files.copies.surveyAll();
    return ben.requests.map(({ kind }) => kind);
  };
  return { team, ann, ben, files, survey };
}

/** Both have the files, and Ann knows that. Ben has no room to fetch a lost one again. */
async function withCopies() {
  const scene = await withFiles();
  await putAll(scene.ben);
  scene.ben.roomBytes = 0;
  await scene.survey();
  expect(await scene.ann.files.copies.onlyHere()).toEqual([]);
  return scene;
}

describe("a survey of all files", () => {
  it("takes one request and no flush while nothing changes", async () => {
    const { survey } = await withCopies();
    const spy = vi.spyOn(system, "syncInBackground");
    onTestFinished(() => spy.mockRestore());
    expect(await survey()).toEqual(["stamp"]);
    expect(spy).not.toHaveBeenCalled();
  });

  it("asks only about a new file", async () => {
    const { team, ann, files, survey } = await withCopies();
    const added = await ann.put(utf8("new"));
    team.refer(...files, added);
    expect(await survey()).toEqual(["stamp", "status"]);
    expect(await ann.files.copies.onlyHere()).toEqual([added]);
  });

  it("asks a member that lacks files again only after it has gained one", async () => {
    const { ann, ben, files, survey } = await withFiles();
    await survey();
    expect(await survey()).toEqual(["stamp"]);
    await ben.put(contentOf(0));
    await survey();
    expect(await ann.files.copies.onlyHere()).toEqual(files.slice(1));
  });

  it("is shared by callers at the same time", async () => {
    const { ann, ben } = await withFiles();
    await Promise.all(Array.from({ length: 50 }, () => ann.files.copies.surveyAll()));
    expect(ben.requests).toHaveLength(2 + FILE_COUNT);
  });

  it("tells the member of a file that this node has lost", async () => {
    const { ann, ben, files, survey } = await withCopies();
    ann.roomBytes = 0;
    rmSync(join(ann.directory, nameOf(contentOf(0))));
    await ann.files.audit.reread(files[0]!);
    await survey();
    expect(await ben.files.copies.onlyHere()).toEqual([files[0]]);
  });

  it("asks a member that gives no stamps about each file", async () => {
    const { ann, ben, files, survey } = await withCopies();
    const { answer } = ben;
    ben.answer = async (peer, request) =>
      request.kind === "stamp" ? [heldFrame(undefined)] : await answer(peer, request);
    await survey();
    rmSync(join(ben.directory, nameOf(contentOf(0))));
    expect(await survey()).toHaveLength(1 + FILE_COUNT);
    expect(await ann.files.copies.onlyHere()).toEqual([files[0]]);
  });

  it("counts a member again after a withdrawal that lay between two stamps", async () => {
    const { ann, ben, files, survey } = await withCopies();
    ben.isWithdrawn = true;
    await ann.files.copies.survey(files);
    ben.isWithdrawn = false;
    await survey();
    expect(await ann.files.copies.onlyHere()).toEqual([]);
  });

  const losses: Record<string, (ben: Holder, files: FileRef[]) => unknown> = {
    "has a chunk deleted": (ben) => rmSync(join(ben.directory, nameOf(contentOf(0)))),
    "has a list deleted": (ben, [first]) => rmSync(join(ben.directory, toHex(first!.hash))),
    "finds a chunk damaged": (ben, [first]) => {
      writeFileSync(join(ben.directory, nameOf(contentOf(0))), "damage");
      return ben.files.audit.reread(first!);
    },
    "is restored from an older backup": async (ben) => {
      const backup = `${ben.directory}-backup`;
      cpSync(ben.directory, backup, {
        recursive: true,
        filter: (path) => !path.endsWith(nameOf(contentOf(0))),
      });
      await ben.files.close();
      rmSync(ben.directory, { recursive: true });
      cpSync(backup, ben.directory, { recursive: true });
      await ben.start();
    },
  };

  it.each(Object.keys(losses))("stops counting a file if the member %s", async (loss) => {
    const { ann, ben, files, survey } = await withCopies();
    await survey();
    await losses[loss]!(ben, files);
    await survey();
    expect(await ann.files.copies.onlyHere()).toEqual([files[0]]);
  });

  it.each(["collects", "is about to free"])("stops counting a file that the member %s", async (what) => {
    const { team, ann, ben, files, survey } = await withCopies();
    const key = keyOf(files[0]!);
    let references = team.references;
    let freeing: string | undefined;
    await ben.start({ references: () => references, isFreeing: (each) => each === freeing });
    await survey();
    references = new Map([...references].filter(([each]) => what !== "collects" || each !== key));
    if (what !== "collects") freeing = key;
    await survey();
    expect(await ann.files.copies.onlyHere()).toEqual([files[0]]);
  });

  it("stops counting a member that withdraws, or whose folder is gone", async () => {
    const { ann, ben, files, survey } = await withCopies();
    for (const isWithdrawn of [true, false]) {
      ben.isWithdrawn = isWithdrawn;
      await survey();
      expect(await ann.files.copies.onlyHere()).toEqual(isWithdrawn ? files : []);
    }
    rmSync(ben.directory, { recursive: true });
    await survey();
    expect(await ann.files.copies.onlyHere()).toEqual(files);
  });
});

it("a member that comes back is not reliable until it has answered about its files", async () => {
  const { ann, ben, files } = await withCopies();
  rmSync(ben.directory, { recursive: true });
  await ben.start();
  const rechecking = ann.files.copies.recheck(ben.key);
  expect(ann.files.copies.reliable([ben.key])).toEqual([]);
  await rechecking;
  expect(ann.files.copies.reliable([ben.key])).toEqual([ben.key]);
  expect(await ann.files.copies.onlyHere()).toEqual(files);
});

it("the groups of files are sorted once for each change", async () => {
  const { ann, ben, files } = await withCopies();
  const { copies } = ann.files;
  const [group] = await copies.groups();
  expect(group).toEqual({ files, isHere: true, isLost: false, holders: [ben.key] });
  expect((await copies.groups())[0]!.files).toBe(group!.files);
  expect(copies.holdsGroup(ben.key, group!)).toBe(true);
  ann.files.forgetHolder(ben.key);
  expect(copies.holdsGroup(ben.key, group!)).toBe(false);
});

it("callers with the same question about a file share a request", async () => {
  const { ann, ben, files } = await withFiles();
  await Promise.all(Array.from({ length: 50 }, () => ann.files.copies.ask(ben.key, files)));
  expect(ben.requests.length).toBe(FILE_COUNT);
});

it("a replication polls only for the missing file, but notices the loss of another one", async () => {
  const { team, ann, ben, files } = await withCopies();
  const added = await ann.put(utf8("new"));
  team.refer(...files, added);
  const { answer } = ben;
  let pollCount = 0;
  ben.answer = async (peer, request) => {
    if (request.kind !== "status" || keyOf(request.file) !== keyOf(added)) return await answer(peer, request);
    if (++pollCount < 5) return [heldFrame(undefined)];
    rmSync(join(ben.directory, nameOf(contentOf(0))), { force: true });
    return [heldFrame(Number(added.size))];
  };
  ben.requests.length = 0;
  const replicating = ann.files.replicator.replicate([...files, added], ONE_MORE);
  expect(await team.during(replicating, POLL_MS)).toEqual({ isDone: false, holders: [], full: [ben.key] });
  expect(ben.requests.length - pollCount).toBe(2 * FILE_COUNT);
});

it("a member fetches small files together, and reads none of them back", async () => {
  const { team, ann, ben, files } = await withFiles();
  const readNames: string[] = [];
  ben.beforeRead = async (name) => void readNames.push(name);
  expect(await team.during(ann.files.replicator.replicate(files, ONE_MORE), POLL_MS)).toMatchObject({
    isDone: true,
  });
  expect(readNames).toEqual([]);

  const cat = await team.add("cat");
  ann.requests.length = 0;
  ben.isMember = false;
  cat.fetchMode = "always";
  const fetched = Promise.withResolvers<void>();
  const { answer } = ann;
  ann.answer = (peer, request) => {
    if (ann.requests.length === FILE_COUNT) fetched.resolve();
    return answer(peer, request);
  };
  cat.files.wake();
  await fetched.promise;
  const lists = files.map(({ hash }) => ({ kind: "get", name: toHex(hash) }));
  expect(ann.requests.slice(0, FILE_COUNT)).toMatchObject(lists);
  for (const file of files) await cat.files.fetcher.fetch(file, { signal: NEVER });
});

it("a node with more files lists them less often after writes", async () => {
  const team = new Team();
  const ann = await team.add("ann");
  await ann.put(contentOf(0));
  const length = 4 * SETTLE_FILE_COUNT;
  team.refer(...Array.from({ length }, (_, at) => ({ hash: sha256(contentOf(at)), size: 1n })));
  await team.during(pause(team.clock, 2 * SETTLE_MS), SETTLE_MS);
  const spy = vi.spyOn(team.clock, "after");
  ann.files.noteWrite();
  expect(spy.mock.calls.map(([ms]) => ms)).toEqual([4 * SETTLE_MS]);
});

it("a batch has a limited number of files, and more than a chunk only in a single file", () => {
  const lengthsOf = (sizes: number[]): number[] => {
    const references = sizes.map((size) => ({
      file: { hash: new Uint8Array(32), size: BigInt(size) },
      names: [],
    }));
    return Array.from(batchesOf(references), ({ length }) => length);
  };
  expect(lengthsOf(Array.from({ length: BATCH_FILE_COUNT_MAX + 1 }, () => 1))).toEqual([
    BATCH_FILE_COUNT_MAX,
    1,
  ]);
  expect(lengthsOf([2 * CHUNK_BYTES, 1, CHUNK_BYTES - 1, 1])).toEqual([1, 2, 1]);
});

it("callers share only a run that begins after their call, even if the one before fails", async () => {
  let runCount = 0;
  const run = sharedRuns(async () =>
    ++runCount === 1 ? await Promise.reject(new Error("first")) : runCount,
  );
  const results = await Promise.allSettled([run(), run(), run()]);
  expect(results).toMatchObject([{ status: "rejected" }, { value: 2 }, { value: 2 }]);
  expect(await run()).toBe(3);
});
