/** Works out which other members have a row on disk, from what the node knows of their receipts and files. */
import type { Holding } from "@lattice/handle";
import { toHex, type FileRef } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows/client";

export interface HoldersOptions {
  readonly fileHolders: (files: readonly FileRef[]) => Promise<string[][]>;
  readonly onChange: () => void;
}

export class Holders {
  readonly #options: HoldersOptions;
  #holdings: readonly Holding[] = [];
  /** By the hash of the content. An answer of an earlier round stands until the next one arrives. */
  readonly #files = new Map<string, { keys: readonly string[]; round: number }>();
  #round = 0;
  #wanted: FileRef[] = [];
  #version = 0;

  constructor(options: HoldersOptions) {
    this.#options = options;
  }

  /** Grows when an answer may have changed. */
  get version(): number {
    return this.#version;
  }

  update(holdings: readonly Holding[]): void {
    this.#holdings = holdings;
    this.#round += 1;
    this.#version += 1;
  }

  /** Returns a test of whether the holders of these rows may have changed since now. Most receipts are for later writes. */
  changeTest(rows: readonly { readonly message: rowsV1.Row }[]): () => boolean {
    let version = this.#version;
    let before = this.#holdings;
    let latest: [author: string, seq: number][] | undefined;
    return () => {
      if (version === this.#version) return false;
      latest ??= latestWrites(rows.map(({ message }) => message));
      const isSame = ({ member, seqs }: Holding, at: number): boolean =>
        member === before[at]!.member &&
        latest!.every(
          ([author, seq]) =>
            Math.min(seq, seqs[author] ?? -1) === Math.min(seq, before[at]!.seqs[author] ?? -1),
        );
      if (!latest || before.length !== this.#holdings.length || !this.#holdings.every(isSame)) return true;
      version = this.#version;
      before = this.#holdings;
      return false;
    };
  }

  /** Returns keys. In doubt, it leaves a member out. */
  of(row: rowsV1.Row): string[] {
    const { tips } = row;
    if (tips.length === 0) return [];
    const writes = tips.map(({ author, seq }) => [toHex(author), seq] as const);
    const contents = filesOf(row).map((file) => this.#ofFile(file));
    return this.#holdings
      .filter(({ seqs }) => writes.every(([author, seq]) => (seqs[author] ?? -1) >= seq))
      .map(({ member }) => member)
      .filter((member) => contents.every((keys) => keys.includes(member)));
  }

  #ofFile({ size, hash }: FileRef): readonly string[] {
    const known = this.#files.get(toHex(hash)) ?? { keys: [], round: -1 };
    this.#files.set(toHex(hash), known);
    if (known.round !== this.#round && this.#wanted.push({ size, hash }) === 1)
      queueMicrotask(() => void this.#ask());
    known.round = this.#round;
    return known.keys;
  }

  async #ask(): Promise<void> {
    const files = this.#wanted.splice(0);
    // Without an answer nobody counts as a holder, and the next round asks again.
    const answers = await this.#options.fileHolders(files).catch(() => []);
    files.forEach(({ hash }, at) => (this.#files.get(toHex(hash))!.keys = answers[at] ?? []));
    this.#version += 1;
    this.#options.onChange();
  }
}

/** Undefined if a row has a file, whose holders do not follow from receipts. */
function latestWrites(rows: readonly rowsV1.Row[]): [author: string, seq: number][] | undefined {
  if (rows.some((row) => filesOf(row).length > 0)) return undefined;
  const tips = rows.flatMap((row) => row.tips).sort((a, b) => a.seq - b.seq);
  return [...new Map(tips.map(({ author, seq }) => [toHex(author), seq]))];
}

function filesOf({ files, conflicts }: rowsV1.Row): FileRef[] {
  return [...files, ...conflicts.flatMap(({ versions }) => versions.flatMap(({ file }) => file ?? []))];
}
