/**
 * Notices that the disk of a running keeper has turned read-only, as a file system does after an error. Such a disk
 * still reports free space, and may still list its mount as writable, so only a write shows it.
 */
import { closeSync, rmSync } from "node:fs";
import { join } from "node:path";
import { systemErrorName } from "@lattice/model";
import { system } from "@lattice/system";

export class ReadOnlyGuard {
  readonly #probe: string;
  #wasRefused = false;

  constructor(directory: string) {
    this.#probe = join(directory, "probe.partial");
  }

  /** Passes on the outcome of a write, and learns from its failure. */
  async watch(writing: Promise<void>): Promise<void> {
    try {
      await writing;
    } catch (error) {
      if (isRefusal(error)) this.#wasRefused = true;
      throw error;
    }
  }

  /** Tries a write of its own after a refusal, because the keeper takes no others until the disk works again. */
  isReadOnly(): boolean {
    if (this.#wasRefused) this.#wasRefused = refusesFile(this.#probe);
    return this.#wasRefused;
  }
}

function refusesFile(path: string): boolean {
  try {
    closeSync(system.openPrivate(path, "w"));
    rmSync(path);
    return false;
  } catch (error) {
    return isRefusal(error);
  }
}

function isRefusal(error: unknown): boolean {
  return systemErrorName(error) === "EROFS";
}
