/**
 * Copies closed teams into another directory, which a keeper can later use as its own.
 *
 * A new copy grows beside the old one as `<id>.new`, and shares the files that have not changed. Then the old one becomes `<id>.old`,
 * and the new one takes its name.
 */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { copyFile, link, mkdir, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import type { Backup } from "../keeper-disk.ts";
import { RECORD_FILE } from "./layout.ts";
import { syncPath } from "./replace-file.ts";

/** A store computes its state again, and locks end with their process. */
const NOT_COPIED = /^state$|-lock$|\.partial$/;
/** It is named by its content. */
const CHUNK = /^[0-9a-f]{64}$/;

export class DirectoryBackup implements Backup {
  readonly #from: string;
  readonly #to: string;

  constructor(from: string, to: string) {
    this.#from = from;
    this.#to = to;
    recoverCopies(to);
  }

  /** The record has the time at which the team was last open. */
  has(id: string): boolean {
    const [own, copy] = [this.#from, this.#to].map((teams) => join(teams, id, RECORD_FILE));
    return existsSync(copy!) && readFileSync(copy!).equals(readFileSync(own!));
  }

  async copy(id: string): Promise<void> {
    const target = join(this.#to, id);
    const [fresh, old] = [`${target}.new`, `${target}.old`];
    try {
      await copyTree({ from: join(this.#from, id), to: fresh, earlier: target });
      if (existsSync(target)) await rename(target, old);
      await rename(fresh, target);
      await syncPath(this.#to);
      await rm(old, { recursive: true, force: true });
    } finally {
      await rm(fresh, { recursive: true, force: true });
    }
  }

  async remove(id: string): Promise<void> {
    await rm(join(this.#to, id), { recursive: true, force: true });
  }
}

/** Cleans up after a crash during a copy or a removal. */
export function recoverCopies(teams: string): void {
  for (const name of existsSync(teams) ? readdirSync(teams) : []) {
    const [, id, kind] = /^([0-9a-f]{64})\.(old|new|dropped)$/.exec(name) ?? [];
    if (kind === "old" && !existsSync(join(teams, id!))) renameSync(join(teams, name), join(teams, id!));
    else if (kind !== undefined) rmSync(join(teams, name), { recursive: true, force: true });
  }
}

async function copyTree({ from, to, earlier }: Record<"from" | "to" | "earlier", string>): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const entry of await readdir(from, { withFileTypes: true })) {
    if (NOT_COPIED.test(entry.name)) continue;
    const paths = {
      from: join(from, entry.name),
      to: join(to, entry.name),
      earlier: join(earlier, entry.name),
    };
    if (entry.isDirectory()) await copyTree(paths);
    else if (!(await isUnchanged(paths, entry.name)) || !(await tryLink(paths.earlier, paths.to)))
      await copyOne(paths);
  }
  await syncPath(to);
}

async function isUnchanged(
  { from, earlier }: Record<"from" | "earlier", string>,
  name: string,
): Promise<boolean> {
  if (!existsSync(earlier) || name === RECORD_FILE) return false;
  const [own, copy] = await Promise.all([stat(from), stat(earlier)]);
  return own.size === copy.size && (CHUNK.test(name) || Math.abs(own.mtimeMs - copy.mtimeMs) < 1);
}

/** Some file systems have no links. */
function tryLink(existing: string, path: string): Promise<boolean> {
  return link(existing, path).then(
    () => true,
    () => false,
  );
}

async function copyOne({ from, to }: Record<"from" | "to", string>): Promise<void> {
  const { atimeMs, mtimeMs } = await stat(from);
  await copyFile(from, to);
  await utimes(to, atimeMs / 1000, mtimeMs / 1000);
  await syncPath(to);
}
