/**
 * Notices that the directory of a running keeper, or its folder of teams, is no longer the one that it has started on.
 * Writes at that path would succeed, but land in an empty folder, or on the disk beneath a lost mount.
 */
import { statSync } from "node:fs";
import { LatticeError } from "@lattice/model";
import { teamsIn } from "./layout.ts";

export class MountGuard {
  readonly #directory: string;
  readonly #isInPlace: () => boolean;
  /** That of the folder of teams, once it exists. Some file systems change the inode of a folder, so that is not used. */
  #device: number | undefined;

  /** `isInPlace` judges the directory itself. */
  constructor(directory: string, isInPlace: () => boolean = () => true) {
    this.#directory = directory;
    this.#isInPlace = isInPlace;
    this.#device = deviceOf(teamsIn(directory));
  }

  /** Undefined while all is in place, also after it has returned. */
  loss(): LatticeError | undefined {
    if (attempt(this.#isInPlace) !== true) return goneError("data directory");
    const device = deviceOf(teamsIn(this.#directory));
    this.#device ??= device;
    return device === this.#device ? undefined : goneError("folder of teams");
  }

  assertInPlace(): void {
    const loss = this.loss();
    if (loss !== undefined) throw loss;
  }
}

function deviceOf(path: string): number | undefined {
  return attempt(() => statSync(path).dev);
}

function attempt<Result>(examine: () => Result): Result | undefined {
  try {
    return examine();
  } catch {
    // A folder that cannot be examined is as good as gone.
    return undefined;
  }
}

/** Members may see this text, so it names no path. */
function goneError(what: string): LatticeError {
  return new LatticeError(
    "unavailable",
    `the keeper's ${what} is gone or replaced: its operator must mount or restore it, and restart the keeper`,
  );
}
