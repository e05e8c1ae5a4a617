/**
 * Writes an export, a snapshot or a downloaded file, to a path or to standard output ("-").
 *
 * A file is written under a temporary name beside its target, and is renamed only when it is complete and on disk. So a
 * failure leaves neither half a file nor a damaged older one. Only the user can read the new file.
 */
import { randomBytes } from "node:crypto";
import { lstatSync, realpathSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";
import { system } from "@lattice/system";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { openSecretFile, writeError } from "../written-files.ts";

interface Target {
  readonly path: string;
  /** Whether the user has passed `--force`. */
  readonly mayReplace: boolean;
}

export async function writeOutput(
  context: Context,
  target: Target,
  parts: AsyncIterable<Uint8Array>,
): Promise<void> {
  if (target.path === "-") return writeStandardOutput(context, parts);
  try {
    await writeFile(target, parts, context.signal);
  } catch (error) {
    // `writeError` turns an error of the system into "cannot write". That fits neither a cancellation nor an error that
    // has its own message.
    throw error instanceof LatticeError || context.signal.aborted ? error : writeError(target.path, error);
  }
}

async function writeFile(
  target: Target,
  parts: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const partial = `${finalPath(target)}.${randomBytes(4).toString("hex")}.partial`;
  const discard = (): void => rmSync(partial, { force: true });
  await using file = await openSecretFile(partial, "wx");
  // After Ctrl-C, the process may end before `finally` runs, so the file is removed at once.
  signal.addEventListener("abort", discard);
  try {
    for await (const part of parts) await file.writeFile(part);
    await file.sync();
    // After a cancellation, the temporary file is already gone.
    signal.throwIfAborted();
    // The target is checked again, because a file may have appeared there in the meantime.
    system.rename(partial, finalPath(target));
    // The new name survives a crash only after its directory is synced.
    system.sync(dirname(partial));
  } finally {
    // After the rename, `discard` finds nothing to remove.
    signal.removeEventListener("abort", discard);
    discard();
  }
}

/**
 * Returns the path to replace. It follows a symbolic link, so that the link stays. Throws if something is in
 * the way.
 */
function finalPath({ path, mayReplace }: Target): string {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return path;
  const found = statSync(path, { throwIfNoEntry: false });
  // The rename would replace the link, and leave the file on another disk than the one that the link names.
  if (found === undefined)
    throw new LatticeError(
      "failed-precondition",
      `${path} is a link to a file that does not exist: mount its disk, or name the file itself`,
    );
  // The rename would replace a device or a pipe, instead of writing to it.
  if (!found.isFile())
    throw new LatticeError(
      "failed-precondition",
      `${path} is not a regular file: name a file, or - for standard output`,
    );
  if (mayReplace) return realpathSync(path);
  throw new LatticeError("already-exists", `${path} already exists: choose another file, or add --force`);
}

async function writeStandardOutput(
  { session, output }: Context,
  parts: AsyncIterable<Uint8Array>,
): Promise<void> {
  const { streams, console } = session.options;
  // `streams` is undefined at the prompt and in a script.
  if (streams === undefined) throw new UsageError("- works only for a single command: name a file");
  if (output.json) throw new UsageError("use either --json or -, not both: both write to standard output");
  for await (const part of parts) {
    // The progress line would mix with the data.
    if (console.isTerminal) console.progress(undefined);
    // Waiting for each write keeps a slow reader from filling the memory.
    const error = await new Promise((resolve) => streams.output.write(part, resolve));
    if (error) throw new LatticeError("cancelled", "the output was closed: what it got is incomplete");
  }
}
