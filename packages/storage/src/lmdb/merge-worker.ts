/**
 * The thread that merges rows into LMDB files and copies them. Each request is one transaction.
 * The thread does nothing else, so it can wait for the disk.
 * On Linux it makes no native call of `system`, because koffi leaks about 20 kB in each thread that loads it.
 */
import { parentPort } from "node:worker_threads";
import { LatticeError } from "@lattice/model";
import type { CopyOptions, MergeOptions, WorkerAnswer, WorkerRequest } from "./background-merge.ts";
import { ChangeBuffer } from "./overlay/change-buffer.ts";
import { wasMoved } from "./fault.ts";
import { matchesStamp, type FileStamp } from "./file-stamp.ts";
import { LmdbFile } from "./lmdb-file.ts";

parentPort!.on("message", (request: WorkerRequest) => {
  void answer(request).then((message) => parentPort!.postMessage(message));
});

async function answer(request: WorkerRequest): Promise<WorkerAnswer> {
  try {
    if ("changes" in request) await merge(request);
    else if ("to" in request) await copy(request);
    else await LmdbFile.open({ ...request, sync: true }).close();
    return { number: request.number };
  } catch (error) {
    const { code, message, details } = LatticeError.from(error);
    return { number: request.number, fault: { code, message, details } };
  }
}

async function copy({ path, stamp, tables, to }: CopyOptions): Promise<void> {
  const file = openShared(path, stamp, tables);
  try {
    file.copyTo(to);
  } finally {
    await file.close();
  }
}

/** Opens a file that the requesting thread has open too. Threads of a process share LMDB's data about a file, and its flags. */
function openShared(path: string, stamp: FileStamp, tables: readonly string[]): LmdbFile {
  if (!matchesStamp(path, stamp)) throw wasMoved(path);
  return LmdbFile.open({ path, tables, sync: true, isShared: true });
}

async function merge({ path, stamp, generation, changes }: MergeOptions): Promise<void> {
  const file = openShared(path, stamp, [...changes.keys()]);
  try {
    file.write(generation ?? file.generation, () => {
      for (const [name, table] of file.tables) {
        const buffer = new ChangeBuffer(changes.get(name));
        buffer.writeTo(table);
        buffer.free();
      }
    });
  } finally {
    await file.close();
  }
}
