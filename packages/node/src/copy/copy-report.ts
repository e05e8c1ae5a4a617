/** Collects what a copy lacks, and what else its user must know. */
import { counted, LatticeError } from "@lattice/model";
import { COPY_NAMED_COUNT_MAX } from "../limits.ts";

/** Data of the original that the copy does not get. */
interface Gap {
  readonly what: string;
  readonly remedy: string;
}

export class CopyReport {
  readonly #gaps: Gap[] = [];
  readonly #notes: string[] = [];

  get warnings(): string[] {
    return [...this.#gaps.map(({ what }) => `the copy lacks ${what}`), ...this.#notes];
  }

  note(text: string): void {
    this.#notes.push(text);
  }

  lack(gap: Gap): void {
    this.#gaps.push(gap);
  }

  lackChildren(paths: readonly string[]): void {
    if (paths.length === 0) return;
    this.lack({
      what: `${counted(paths.length, "child store")} that this node does not hold (${listed(paths)})`,
      remedy: 'fetch missing stores with "store sync-children"',
    });
  }

  lackFiles(path: string, names: readonly string[]): void {
    if (names.length === 0) return;
    this.lack({
      what: `the content of ${counted(names.length, "file")} in "${path}" that no member online has (${listed(names)})`,
      remedy: "try again when a member with the files is online",
    });
  }

  assertComplete(): void {
    if (this.#gaps.length === 0) return;
    const whats = this.#gaps.map(({ what }) => what).join(", and ");
    const remedies = [...new Set(this.#gaps.map(({ remedy }) => remedy))].join(" and ");
    throw new LatticeError(
      "failed-precondition",
      `nothing was copied, because the copy would lack ${whats}: ${remedies}, or add --accept-incomplete`,
    );
  }
}

function listed(names: readonly string[]): string {
  const shown = names.slice(0, COPY_NAMED_COUNT_MAX).map((name) => JSON.stringify(name));
  const more = names.length - shown.length;
  return shown.join(", ") + (more > 0 ? ` and ${more} more` : "");
}
