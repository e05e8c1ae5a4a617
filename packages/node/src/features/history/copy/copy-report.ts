/** Collects what a copy lacks, and what else its user must know. */
import { advice, coded, counted, joinReasons, LatticeError, reason, say, type Reason } from "@lattice/model";
import { COPY_NAMED_COUNT_MAX } from "../../../limits.ts";

/** Data of the original that the copy does not get. */
interface Gap {
  readonly what: Reason;
  readonly remedy: Reason;
}

export class CopyReport {
  readonly #gaps: Gap[] = [];
  readonly #notes: Reason[] = [];
  readonly #pathsLackingData = new Set<string>();

  get warnings(): Reason[] {
    return [
      ...this.#gaps.map(({ what }) => coded("copy-incomplete", {}, reason`the copy lacks ${what}`)),
      ...this.#notes,
    ];
  }

  /** The root and the data of a team have one path, and so may have the same note. */
  note(text: Reason): void {
    if (!this.#notes.some((each) => say(each) === say(text))) this.#notes.push(text);
  }

  lack(gap: Gap): void {
    this.#gaps.push(gap);
  }

  lackChildren(paths: readonly string[]): void {
    if (paths.length === 0) return;
    this.lack({
      what: `${counted(paths.length, "child store")} that this node does not hold (${listed(paths)})`,
      remedy: advice("fetch-children", "fetch the missing stores"),
    });
  }

  lackFiles(path: string, names: readonly string[]): void {
    if (names.length === 0) return;
    this.lack({
      what: `the content of ${counted(names.length, "file")} in "${path}" that no member online has (${listed(names)})`,
      remedy: reason`${advice("retry", "try again")} when a member with the files is online`,
    });
  }

  /** `what` is data that no copy can have. It counts once for each store. */
  lackData(path: string, what: string | undefined): void {
    if (what === undefined || this.#pathsLackingData.has(path)) return;
    this.#pathsLackingData.add(path);
    this.lack({ what: `${what} of "${path}"`, remedy: "let those who can read that data export it" });
  }

  assertComplete(): void {
    if (this.#gaps.length === 0) return;
    const whats = joinReasons(
      this.#gaps.map(({ what }) => what),
      ", and ",
    );
    const distinct = new Map(this.#gaps.map(({ remedy }) => [say(remedy), remedy]));
    const remedies = joinReasons([...distinct.values()], " and ");
    // An export saves the data that no copy can have, but the copy still lacks it.
    const link = this.#pathsLackingData.size > 0 ? "and then" : "or";
    throw new LatticeError(
      "failed-precondition",
      coded(
        "copy-incomplete",
        {},
        reason`nothing was copied, because the copy would lack ${whats}: ${remedies}, ${link} ${advice("accept-incomplete", "accept an incomplete copy")}`,
      ),
    );
  }
}

function listed(names: readonly string[]): string {
  const shown = names.slice(0, COPY_NAMED_COUNT_MAX).map((name) => JSON.stringify(name));
  const more = names.length - shown.length;
  return shown.join(", ") + (more > 0 ? ` and ${more} more` : "");
}
