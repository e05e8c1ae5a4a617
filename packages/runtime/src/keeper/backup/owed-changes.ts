/** The removals and the changes of terms that the backup has missed. They outlast a restart, because a restore must not undo them. */
import { join } from "node:path";
import { readSealed, writeSealed } from "@lattice/keeper";

export type Change = readonly [call: "spread" | "remove", name: string];

export class OwedChanges {
  readonly #path: string;
  readonly #changes = new Map<string, Change>();
  #saved: string;
  #saving: Promise<void> = Promise.resolve();

  constructor(directory: string) {
    this.#path = join(directory, "owed-to-backup.json");
    for (const change of (readSealed(this.#path).value?.["items"] ?? []) as Change[]) this.add(change);
    this.#saved = this.all().join();
  }

  all(): Change[] {
    return [...this.#changes.values()];
  }

  add(change: Change): void {
    this.#changes.set(change.join(), change);
  }

  /** A later change of the same file stays. */
  delete(change: Change): void {
    if (this.#changes.get(change.join()) === change) this.#changes.delete(change.join());
  }

  /** Never rejects. */
  save(): Promise<void> {
    const save = async (): Promise<void> => {
      const items = this.all();
      if (items.join() !== this.#saved) await writeSealed(this.#path, { items });
      this.#saved = items.join();
    };
    // A full disk must not stop a removal. The changes stay in memory, and the next call tries again.
    return (this.#saving = this.#saving.then(save).catch(() => undefined));
  }
}
