/** LMDB ends the process if it reads a damaged page of a log. */
import { readFileSync, writeFileSync } from "node:fs";
import { kvstore, mapOf } from "@lattice/kvstore";
import { systemRandom } from "@lattice/model";
import { signerNamed } from "@lattice/testkit";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { directoryPlace, openStoreAt, rebuildStore, storePaths } from "../../src/index.ts";

/** The flags, the time, the chain hash and the signature of a record, and the key and the head of its row. */
const BEFORE_BODY_BYTES = 1 + 8 + 32 + 64 + 8 + 8;

it.each([
  ["a small log", 10, false],
  ["a large log after a crash", 20_000, true],
])(
  "a wrong length in %s is an error, and a rebuild keeps the records before its page",
  async (_, valueBytes, hasCrashed) => {
    const directory = temporaryDirectory();
    const place = directoryPlace(directory);
    const path = storePaths(directory).log;
    const open = () => openStoreAt({ place, type: kvstore, signer: signerNamed("ann") });
    const store = await open();
    for (let at = 0; at < 200; at++)
      await mapOf(store.methods).set(`key ${at}`, "v".repeat(at < 150 ? valueBytes : 10));
    const body = Buffer.from(store.log.at(190).intention.body);
    await store.close();
    const file = readFileSync(path);
    file[file.lastIndexOf(body) - BEFORE_BODY_BYTES + 3]! ^= 0x10;
    writeFileSync(path, file);
    if (hasCrashed) writeFileSync(`${path}-open`, "");

    await expect(open()).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringMatching(/page \d+ is wrong; rebuild the store/),
    });
    const { intentionCount, lost } = await rebuildStore(place, systemRandom, { type: kvstore });
    expect([intentionCount > 170 && intentionCount < 190, lost.length > 0]).toEqual([true, true]);
    await using rebuilt = await open();
    expect(await mapOf(rebuilt.methods).get("key 160")).toBe("v".repeat(10));
  },
);
