/**
 * Computes `row.$heldBy`: which other members and keepers have the current state of a row on their disks.
 *
 * The node reports one *holding* for each of them: for each author, the sequence number up to which it has that
 * author's writes. Its `member` can be a keeper too. A row lists its latest writes as `tips`, and whoever has those has
 * the whole row. The content of files travels apart from the writes, so the node is asked separately who has it. That
 * answer comes later, and `onChange` then has the queries read again.
 */
import type { Holding } from "@lattice/handle";
import { toHex, type FileRef } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";

export interface HoldersOptions {
  /** Returns the keys of the holders of each file. */
  readonly fileHolders: (files: readonly FileRef[]) => Promise<string[][]>;
  readonly onChange: () => void;
}

interface Write {
  /** The key of a device, in hex. */
  readonly author: string;
  readonly seq: number;
}

interface KnownFile {
  /** The last answer. It stays while the next one is on its way. */
  holderKeys: readonly string[];
  /** The round in which the node was last asked. */
  askedRound: number | undefined;
}

/** Counts as the sequence number for an author of whom a holder has no write. It is below all real ones. */
const NO_SEQ = -1;

export class Holders {
  readonly #options: HoldersOptions;
  #holdings: readonly Holding[] = [];
  /**
   * Counts the updates of the holdings. The node is asked about a file at most once in each round. The node also sends
   * the holdings again when the holders of a file change. That begins a new round, so no answer stays outdated.
   */
  #round = 0;
  /** Has each file that was ever asked about. Entries are never removed. */
  readonly #fileByHash = new Map<string, KnownFile>();
  readonly #filesToAsk: FileRef[] = [];
  #version = 0;

  constructor(options: HoldersOptions) {
    this.#options = options;
  }

  /** Grows whenever `of` may give another answer: with each round, and with each answer about files. */
  get version(): number {
    return this.#version;
  }

  update(holdings: readonly Holding[]): void {
    this.#holdings = holdings;
    this.#round += 1;
    this.#version += 1;
  }

  /**
   * Returns the keys of the holders of a row. A member is left out until it is known to have the row's files too, and
   * this call may start a request about those.
   */
  of(row: rowsV1.Row): string[] {
    const { tips } = row;
    // A row has no tips if it is deleted, or shows an own write that the node has not reported yet. Without this
    // return, `every` below would count everybody as a holder.
    if (tips.length === 0) return [];
    const writes = tips.map(({ author, seq }) => ({ author: toHex(author), seq }));
    const holderKeysOfFiles = filesOf(row).map((file) => this.#holderKeysOf(file));
    return this.#holdings
      .filter((holding) => writes.every(({ author, seq }) => heldSeq(holding, author) >= seq))
      .map(({ member }) => member)
      .filter((member) => holderKeysOfFiles.every((keys) => keys.includes(member)));
  }

  /**
   * Returns a function that says whether the holders of these rows may have changed since this call. Most
   * updates only confirm writes that are later than all of the rows, and a query then need not look at each
   * row again.
   */
  changeTest(rows: readonly { readonly message: rowsV1.Row }[]): () => boolean {
    let checkedVersion = this.#version;
    let checkedHoldings = this.#holdings;
    let latestWrites: Write[] | undefined;
    return () => {
      if (checkedVersion === this.#version) return false;
      // This passes over all rows, so it waits for the first change, and its list is kept. It gives no list if a row
      // has a file, and any new version then counts as a change.
      latestWrites ??= latestWritesOf(rows.map(({ message }) => message));
      if (latestWrites === undefined || !areSameUpTo(latestWrites, checkedHoldings, this.#holdings))
        return true;
      // The next call has nothing to compare until the version grows again.
      checkedVersion = this.#version;
      checkedHoldings = this.#holdings;
      return false;
    };
  }

  /** Returns the last answer for a file, and asks for a new one if that is from an earlier round. */
  #holderKeysOf({ size, hash }: FileRef): readonly string[] {
    const hex = toHex(hash);
    const known = this.#fileByHash.get(hex) ?? { holderKeys: [], askedRound: undefined };
    this.#fileByHash.set(hex, known);
    if (known.askedRound !== this.#round) {
      known.askedRound = this.#round;
      // One request covers all files that are met before the next microtask.
      if (this.#filesToAsk.length === 0) queueMicrotask(() => void this.#ask());
      this.#filesToAsk.push({ size, hash });
    }
    return known.holderKeys;
  }

  async #ask(): Promise<void> {
    const files = this.#filesToAsk.splice(0);
    // Without an answer nobody counts as a holder, and the next round asks again.
    const answers = await this.#options.fileHolders(files).catch(() => []);
    for (const [at, { hash }] of files.entries())
      this.#fileByHash.get(toHex(hash))!.holderKeys = answers[at] ?? [];
    this.#version += 1;
    this.#options.onChange();
  }
}

/** The sequence number up to which a holder has the writes of an author. */
export function heldSeq(holding: Holding | undefined, author: string): number {
  return holding?.seqs[author] ?? NO_SEQ;
}

/**
 * Whether both lists have the same holders in the same order, and differ only in writes that are later than
 * `latestWrites`. `Math.min` hides those later writes.
 */
function areSameUpTo(
  latestWrites: readonly Write[],
  before: readonly Holding[],
  now: readonly Holding[],
): boolean {
  const isSame = (holding: Holding, at: number): boolean =>
    holding.member === before[at]!.member &&
    latestWrites.every(
      ({ author, seq }) =>
        Math.min(seq, heldSeq(holding, author)) === Math.min(seq, heldSeq(before[at], author)),
    );
  return before.length === now.length && now.every(isSame);
}

/**
 * The latest write of each author to these rows. Undefined if a row has a file, whose holders do not follow
 * from the holdings.
 */
function latestWritesOf(rows: readonly rowsV1.Row[]): Write[] | undefined {
  if (rows.some((row) => filesOf(row).length > 0)) return undefined;
  // In this order, the map keeps the highest number of each author.
  const tips = rows.flatMap((row) => row.tips).sort((a, b) => a.seq - b.seq);
  const seqByAuthor = new Map(tips.map(({ author, seq }) => [toHex(author), seq]));
  return Array.from(seqByAuthor, ([author, seq]) => ({ author, seq }));
}

/** Includes the files in the versions of a conflict, because a user may still choose one of those. */
function filesOf({ files, conflicts }: rowsV1.Row): FileRef[] {
  return [...files, ...conflicts.flatMap(({ versions }) => versions.flatMap(({ file }) => file ?? []))];
}
