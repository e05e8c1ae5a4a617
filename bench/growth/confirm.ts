/** Confirmations in a team with many small files. Both members run in this process, each with its own folder. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { defineApp, file, table, type Team } from "@lattice/app";
import { folderDevice } from "@lattice/runtime";
import * as v from "valibot";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { processMs } from "../tables/meters.ts";

const FILE_COUNTS = (process.env["BENCH_FILE_COUNTS"] ?? "40,2000").split(",").map(Number);
const FILE_BYTES = 2_000;
const UPLOADS_AT_ONCE = 20;
const WRITE_COUNT = 21;
const CALLER_COUNT = 300;
const TIMEOUT_MS = 60_000;

const album = defineApp({
  tables: { notes: table({ text: v.string() }), photos: table({ image: file() }) },
});

type Album = Team<typeof album.schema>;

export async function benchConfirm(): Promise<void> {
  for (const fileCount of FILE_COUNTS) await withScratch((directory) => measure(directory, fileCount));
}

async function measure(directory: string, fileCount: number): Promise<void> {
  const deviceOf = (name: string): ReturnType<typeof folderDevice> =>
    folderDevice(join(directory, name), { discovery: false, portMapping: false });
  const ann = await album.create("album", { device: deviceOf("ann") });
  const invite = await ann.invite();
  let ben: Album | undefined;
  const confirmed = (): Promise<void> => ann.confirmed({ signal: AbortSignal.timeout(TIMEOUT_MS) });
  const confirmWrite = (): Promise<void> => ann.tables.notes.insert({ text: "hello" }).then(confirmed);
  const confirmFile = (): Promise<void> => addFiles(ann, 1).then(confirmed);
  const atOnce = (count: number, call: () => Promise<void>): Promise<unknown> =>
    Promise.all(Array.from({ length: count }, call));
  try {
    await reportCost(`add ${fileCount.toLocaleString("en")} files of 2 kB`, () => addFiles(ann, fileCount));
    await reportCost("  a member joins, until they are confirmed", async () => {
      ben = await album.join(invite, { device: deviceOf("ben") });
      await confirmed();
    });
    await reportCost("  one write and confirmed()", confirmWrite, WRITE_COUNT);
    await reportCost("  one more file and confirmed()", confirmFile, WRITE_COUNT);
    await reportCost(`  ${CALLER_COUNT} writes at once, each confirmed`, () =>
      atOnce(CALLER_COUNT, confirmWrite),
    );
    await reportCost(`  ${CALLER_COUNT} files at once, each confirmed`, () =>
      atOnce(CALLER_COUNT, confirmFile),
    );
  } finally {
    await Promise.all([ann.close(), ben?.close()]);
  }
}

async function addFiles(team: Album, count: number): Promise<void> {
  for (let at = 0; at < count; at += UPLOADS_AT_ONCE) {
    const length = Math.min(UPLOADS_AT_ONCE, count - at);
    const contents = Array.from({ length }, () => new Blob([randomBytes(FILE_BYTES)]));
    const images = await Promise.all(contents.map((content) => team.upload(content)));
    await Promise.all(images.map((image) => team.tables.photos.insert({ image })));
  }
}

/** Reports the medians of the time on the clock, and of the processor time of both members. */
async function reportCost(what: string, work: () => Promise<unknown>, roundCount = 1): Promise<void> {
  const clockMs: number[] = [];
  const cpuMs: number[] = [];
  for (let round = 0; round < roundCount; round++) {
    const beforeMs = processMs();
    clockMs.push(await timed(work));
    cpuMs.push(processMs() - beforeMs);
  }
  report(what, `${median(clockMs).toFixed(0)} ms, ${median(cpuMs).toFixed(0)} ms CPU`, "none");
}
