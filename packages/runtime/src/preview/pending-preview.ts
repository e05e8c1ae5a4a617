/**
 * Holds the preview of a team that an app has closed, until the node stops. Service.
 *
 * The node may run long after that, and may receive a delete, an erasure or its own removal. So it writes the preview
 * only if neither store of the team has changed since before the app read the rows.
 */
import { statSync } from "node:fs";
import { DEVICE_WORDS, findStore, type DraftPreview } from "@lattice/handle/host";
import type { Store } from "@lattice/kernel";
import { idText, toHex } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import { writePreview, type Preview } from "./preview-files.ts";

interface Draft {
  readonly root: Mark;
  readonly tables: Mark;
  readonly text: string;
}

export class PendingPreview {
  #draft: Draft | undefined;
  /** Set if the draft was still true when the node began to stop. */
  #naming: Pick<Preview, "name" | "names"> | undefined;

  draft(node: NodeCore, { store, tablesStore }: Parameters<DraftPreview>[0]): ReturnType<DraftPreview> {
    const root = new Mark(node.open(store));
    const tables = new Mark(node.open(tablesStore));
    return (text) => void (this.#draft = { root, tables, text });
  }

  /** Call it right before the node closes its stores. */
  check(node: NodeCore): void {
    if (this.#draft === undefined) return;
    const { root, tables } = this.#draft;
    if (!root.hasSameState() || !tables.hasSameState()) return;
    // The rows are not true for a backup that has taken the place of the files.
    for (const { store } of [root, tables]) store.assertInPlace();

    const entry = node.entryOf(root.store);
    const { departures, lifecycle } = node;
    const hasEnded = lifecycle.isDestroyed(entry) || lifecycle.hasMoved(entry);
    if (hasEnded || departures.isOutside(root.store) || departures.stateOf(root.store)) return;

    const leadsHere = (name: string): boolean => {
      try {
        const wanted = { store: name || undefined, type: root.store.type.type };
        return findStore({ node, words: DEVICE_WORDS }, wanted) === entry;
      } catch {
        // Several teams fit, and the next start must get that error from the node.
        return false;
      }
    };
    const name = node.storeName(entry);
    this.#naming = { name, names: ["", idText(entry.row.id), name].filter(leadsHere) };
  }

  /** Call it when the files are closed, and the folder is still locked. */
  write(folder: string): void {
    const naming = this.#naming;
    if (this.#draft === undefined || naming === undefined) return;
    const { root, tables, text } = this.#draft;
    // Writes and snapshots still arrive while the node closes.
    if (!root.hasSameLog() || !tables.hasSameLog()) return;
    writePreview(folder, {
      store: idText(root.store.id),
      tablesStore: idText(tables.store.id),
      ...naming,
      text,
    });
  }
}

/** Remembers how far a store was. */
class Mark {
  readonly store: Store;
  readonly #position: string;
  readonly #log: string;

  constructor(store: Store) {
    this.store = store;
    this.#position = positionOf(store);
    this.#log = logOf(store);
  }

  /** The position also changes with a cut or a late key, which add nothing to this log. */
  hasSameState(): boolean {
    return this.store.isOpen && positionOf(this.store) === this.#position;
  }

  /** It works for a closed store too. */
  hasSameLog(): boolean {
    return logOf(this.store) === this.#log;
  }
}

function positionOf({ state }: Store): string {
  return toHex(state!.position());
}

/** A switch to a snapshot replaces the file. */
function logOf({ history, place }: Store): string {
  return `${toHex(history.local.summary().version)} ${statSync(place!.name, { bigint: true, throwIfNoEntry: false })?.ino}`;
}
