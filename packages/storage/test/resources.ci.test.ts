/** Storages need little address space, memory and descriptors, and say so if there is too little. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readSeqBe, u64be } from "@lattice/model";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { openLmdbStorage, type TableReader } from "../src/index.ts";
import { startChild } from "./child.ts";

const hasPrlimit = spawnSync("prlimit", ["--version"]).status === 0;

async function play(scene: string): Promise<string[]> {
  const child = startChild({ program: "resources.program.ts", args: [scene, temporaryDirectory()] });
  const lines: string[] = [];
  for await (const line of child.lines) lines.push(line);
  const { how, errors } = await child.ended;
  expect(how, errors).toBe(0);
  return lines;
}

describe.skipIf(!hasPrlimit)("under limits (skipped without prlimit)", () => {
  it("400 storages fit into 80 GiB of address space and 1,024 descriptors, and take little memory", async () => {
    const [kibibytes] = await play("many");
    expect(Number(kibibytes)).toBeLessThan(400);
  });

  it("without address space, opening and growing are refused, and work again when there is some", async () => {
    const refusal = expect.stringMatching(
      /^resource-exhausted: .* does not fit into the address space/,
    ) as string;
    expect(await play("address space")).toEqual([refusal, refusal, "done"]);
  });

  it("without descriptors, opening is refused, and works again when there are some", async () => {
    const refusals = (await play("descriptors")).slice(0, -1);
    expect(refusals.length).toBeGreaterThan(3);
    for (const refusal of refusals)
      expect(refusal).toMatch(/^resource-exhausted: .*too many open files; raise/);
  });
});

it("a file outgrows many maps in another thread, while views and ranges read it", async () => {
  const path = join(temporaryDirectory(), "a.db");
  await using storage = openLmdbStorage({ path, tables: ["t"], durability: "checkpoint", spareMapBytes: 0 });
  const valueOf = (number: number): Uint8Array => new Uint8Array(64 << 10).fill(number);
  const numbersIn = (rows: ReturnType<TableReader["range"]>): number[] =>
    Array.from(rows, ([key, value]) =>
      Buffer.compare(value, valueOf(readSeqBe(key))) === 0 ? readSeqBe(key) : -1,
    );
  const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
  const begun: { count: number; rest: ReturnType<TableReader["range"]> }[] = [];
  for (let from = 0, count = 2; count <= 256; from = count, count *= 2) {
    storage.transaction((table) => {
      for (let number = from; number < count; number++) table("t").put(u64be(number), valueOf(number));
    });
    const written = storage.checkpoint().then(() => true);
    const turn = (): Promise<boolean> => new Promise((resolve) => setImmediate(resolve, false));
    while (!(await Promise.race([written, turn()])))
      expect(numbersIn(storage.table("t").range({ limit: 2 }))).toEqual([0, 1]);
    const rest = storage.view().table("t").range();
    rest[Symbol.iterator]().next();
    begun.push({ count, rest });
  }
  for (const { count, rest } of begun) expect(numbersIn(rest)).toEqual(upTo(count).slice(1));
});
