/**
 * Merges into LMDB files and copies them in a thread that all storages of the process share. The first merge
 * starts the thread, which does not keep the process running, and ends when it is idle.
 */
import { Worker } from "node:worker_threads";
import { LatticeError, type ErrorCode } from "@lattice/model";
import { system } from "@lattice/system";
import { IDLE_THREAD_MS } from "../limits.ts";
import type { FileStamp } from "./file-stamp.ts";

export interface MergeOptions {
  readonly path: string;
  readonly stamp: FileStamp;
  /** The journal that this merge covers, if there is one. */
  readonly generation: number | undefined;
  /** The content of a `ChangeBuffer` for each table. It is transferred to the thread and becomes unusable here. */
  readonly changes: ReadonlyMap<string, ArrayBuffer>;
}

export interface CreateOptions {
  readonly path: string;
  readonly tables: readonly string[];
  readonly checksums?: boolean;
}

export interface CopyOptions {
  readonly path: string;
  readonly stamp: FileStamp;
  readonly tables: readonly string[];
  /** Must not exist yet. */
  readonly to: string;
}

export type WorkerRequest = (MergeOptions | CopyOptions | CreateOptions) & { readonly number: number };

export interface WorkerAnswer {
  readonly number: number;
  /** The parts of a `LatticeError`, which cannot be sent between threads as such. */
  readonly fault?: {
    readonly code: ErrorCode;
    readonly message: string;
    readonly details: Readonly<Record<string, string>>;
  };
}

interface Waiting {
  readonly resolve: () => void;
  readonly reject: (error: LatticeError) => void;
}

/** In megabytes. A merge creates little garbage. */
const YOUNG_GENERATION_MB = 4;

let worker: Worker | undefined;
let idleTimer: NodeJS.Timeout | undefined;
let last = 0;
const waitingByNumber = new Map<number, Waiting>();

/** Writes the rows in one transaction. They are then as durable as a write by the thread that opened the file. */
export function mergeInBackground(options: MergeOptions): Promise<void> {
  return ask(options, [...options.changes.values()]);
}

/** Writes a copy without unused pages and resolves when it is on disk. There must be no merge in the meantime. */
export function copyInBackground(options: CopyOptions): Promise<void> {
  return ask(options, []);
}

/** Creates an empty storage, so that opening it does not have to wait for the disk. */
export function createLmdbStorage(options: CreateOptions): Promise<void> {
  return ask(options, []);
}

/** For a caller that will soon wait for a merge. Starting the thread takes far longer than a small merge. */
export function startMergeThread(): void {
  if (worker !== undefined) return;
  worker = start();
  rest();
}

function ask(
  options: MergeOptions | CopyOptions | CreateOptions,
  transferred: readonly ArrayBuffer[],
): Promise<void> {
  worker ??= start();
  const number = ++last;
  const request: WorkerRequest = { ...options, number };
  return new Promise((resolve, reject) => {
    waitingByNumber.set(number, { resolve, reject });
    worker!.ref();
    worker!.postMessage(request, [...transferred]);
  });
}

function start(): Worker {
  const isSource = import.meta.url.endsWith(".ts");
  const started = new Worker(new URL(`./merge-worker.${isSource ? "ts" : "js"}`, import.meta.url), {
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    // The flags of a program that embeds a store, such as its loaders, are not meant for this thread.
    execArgv: isSource ? ["--conditions=@lattice/source"] : [],
  });
  started.on("message", answered);
  started.on("error", (error) => ended(started, error));
  started.on("exit", () => ended(started, undefined));
  return started;
}

function answered({ number, fault }: WorkerAnswer): void {
  const waiting = waitingByNumber.get(number);
  waitingByNumber.delete(number);
  if (waitingByNumber.size === 0) rest();
  if (fault) waiting?.reject(new LatticeError(fault.code, fault.message, { details: fault.details }));
  else waiting?.resolve();
}

function rest(): void {
  worker?.unref();
  clearTimeout(idleTimer);
  idleTimer = setTimeout(endIfIdle, IDLE_THREAD_MS).unref();
}

function endIfIdle(): void {
  if (waitingByNumber.size > 0) return;
  void worker?.terminate().then(() => system.returnFreeMemory());
  worker = undefined;
}

/** The current request may have reached the disk or not. The next one starts a new thread. */
function ended(one: Worker, cause: unknown): void {
  if (worker !== one) return;
  worker = undefined;
  const error = new LatticeError("internal", "the thread that writes to the database has ended", { cause });
  for (const { reject } of waitingByNumber.values()) reject(error);
  waitingByNumber.clear();
}
