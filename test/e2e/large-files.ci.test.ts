import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { expectRefusal, startPair, temporaryDirectory, type Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

const MEBIBYTES = 32;

function chunkCount({ dataDirectory }: Daemon): number {
  const stores = join(dataDirectory, "stores");
  return readdirSync(stores)
    .map((store) => join(stores, store, "files"))
    .flatMap((files) => (existsSync(files) ? readdirSync(files) : []))
    .filter(({ length }) => length === 64).length;
}

it("a file survives kill -9 in the middle of an upload and of a transfer, and is freed in the end", async () => {
  const [ann, ben] = await startPair();
  const [source, copy, huge] = ["in", "out", "huge"].map((name) => join(temporaryDirectory(), name));
  const content = randomBytes(MEBIBYTES << 20);
  writeFileSync(source!, content);
  writeFileSync(huge!, "");
  truncateSync(huge!, 2 ** 30 + 1);
  expectRefusal(await ann.run(["put", "photo", `@${huge}`]), "at most 1073741824 bytes");

  const upload = ann.spawn("put", "photo", "-");
  upload.stdin.on("error", () => undefined).write(randomBytes(3 << 20));
  await until(async () => expect(chunkCount(ann)).toBe(3));
  await ann.kill();
  upload.stdin.end();
  expect(await once(upload, "exit")).toEqual([1, null]);
  await ann.start();
  expectRefusal(await ann.run(["get", "photo"]), "not found");
  await ben.answer("store", "files", "--fetch", "on-demand");
  await ann.answer("put", "photo", `@${source}`);
  await ben.answer("store", "sync");
  expect(await ben.answer("list")).toMatch(/photo +\(file \w{8}, 32\.0 MiB\)/);

  // Nobody reads the output, so the transfer cannot end.
  const download = ben.spawn("get", "photo");
  await until(async () => expect(chunkCount(ben)).toBeGreaterThan(2));
  await Promise.all([ann.kill(), ben.kill()]);
  download.stdout.resume();
  expect(await once(download, "exit")).toEqual([1, null]);
  await ben.start();
  expect(await ben.answer("store", "files")).toMatch(/photo .* 32\.0 MiB +\d\d?% /);
  await ann.start();
  await ben.answer("store", "sync");
  await ben.answer("get", "photo", "--output", copy!);
  expect(readFileSync(copy!).equals(content)).toBe(true);

  await ann.answer("delete", "photo");
  expect(await ann.json("store", "files", "--free")).toMatchObject({ stored_size: 0 });
  expect(chunkCount(ann)).toBe(0);
});
