/** Uploads files one after another. They continue while the user looks at other views. */
import { useSyncExternalStore } from "react";
import { LatticeError } from "@lattice/model/errors";
import type { StoreMethods } from "../data/store-methods.ts";
import { toast } from "../parts/toast.ts";
import { countOf } from "../text/numbers.ts";
import { inPlainWords, restoreBefore } from "../value/restore.ts";
import { keyLabel } from "./key-label.ts";
import { upload } from "./upload.ts";
import { Listeners } from "../data/listeners.ts";

export interface ChosenFile {
  readonly key: Uint8Array;
  readonly blob: Blob;
  /** The versions that the user has agreed to replace. Undefined for a new key. */
  readonly over?: readonly string[] | undefined;
}

export interface Upload extends ChosenFile {
  /** The id of the store. */
  readonly id: string;
  readonly methods: StoreMethods;
  readonly stopping: AbortController;
  storedBytes: number;
  /** A failed upload stays until it is dismissed. */
  error?: unknown;
}

type Written = Parameters<typeof restoreBefore>[0] & { readonly hasReplaced: boolean };

let uploads: readonly Upload[] = [];
let isRunning = false;
const listeners = new Listeners();

export function useUploads(): readonly Upload[] {
  return useSyncExternalStore(listeners.subscribe, () => uploads);
}

export function startUploads(
  { id, methods }: Pick<Upload, "id" | "methods">,
  files: readonly ChosenFile[],
): void {
  const added = files.map((file) => ({
    id,
    methods,
    ...file,
    stopping: new AbortController(),
    storedBytes: 0,
  }));
  publish([...uploads, ...added]);
  if (!isRunning) void run();
}

/** Cancels uploads, or dismisses failed ones. */
export function dropUploads(dropped: readonly Upload[]): void {
  for (const { stopping } of dropped) stopping.abort();
  publish(uploads.filter(({ stopping }) => !stopping.signal.aborted));
}

async function run(): Promise<void> {
  isRunning = true;
  addEventListener("beforeunload", askBeforeLeaving);
  const written: Written[] = [];
  for (let next = nextUpload(); next !== undefined; next = nextUpload()) {
    const hash = await send(next);
    if (hash !== undefined)
      written.push({ methods: next.methods, key: next.key, hash, hasReplaced: next.over !== undefined });
  }
  removeEventListener("beforeunload", askBeforeLeaving);
  isRunning = false;
  if (written.length > 0) announce(written);
}

function nextUpload(): Upload | undefined {
  return uploads.find(({ error }) => error === undefined);
}

async function send(job: Upload): Promise<Uint8Array | undefined> {
  const onProgress = (bytes: number): void => {
    job.storedBytes = bytes;
    publish([...uploads]);
  };
  try {
    const over = job.over ?? ["none"];
    const hash = await inPlainWords(upload({ ...job, over, signal: job.stopping.signal, onProgress }));
    dropUploads([job]);
    return hash;
  } catch (error) {
    job.error = error;
    publish([...uploads]);
    return undefined;
  }
}

function announce(written: readonly Written[]): void {
  const replaced = written.filter(({ hasReplaced }) => hasReplaced);
  const added = written.filter(({ hasReplaced }) => !hasReplaced);
  const nameOf = (some: readonly Written[]): string =>
    some.length === 1 ? keyLabel(some[0]!.key) : countOf(some.length, "file");
  if (replaced.length === 0) return toast({ text: `Uploaded ${nameOf(added)}` });
  const text = `Replaced ${nameOf(replaced)}${added.length === 0 ? "" : ` and uploaded ${nameOf(added)}`}`;
  const left = new Set(replaced);
  const undo = async (): Promise<void> => {
    // A key that somebody has changed since must not keep the others from being restored.
    const results = await Promise.allSettled(
      [...left].map((write) => restoreBefore(write).then(() => left.delete(write))),
    );
    const failure = results.find((result) => result.status === "rejected");
    if (failure !== undefined) throw LatticeError.from(failure.reason);
  };
  toast({ text, action: { label: added.length === 0 ? "Undo" : "Undo replacing", run: undo } });
}

function askBeforeLeaving(event: Event): void {
  event.preventDefault();
}

function publish(next: readonly Upload[]): void {
  uploads = next;
  listeners.notify();
}
