/** Which edits of a document the store may lack. It holds only ranges, because the document has their content, already merged. */
import * as Y from "yjs";
import { encodeUpdate, type DeleteSet } from "../update.ts";

export class Unsent {
  /** For each Yjs client, the first clock to send. */
  readonly #from = new Map<number, number>();
  #deletions: DeleteSet[] = [];

  get isEmpty(): boolean {
    return this.#from.size === 0 && this.#deletions.length === 0;
  }

  addTransaction({ beforeState, afterState, deleteSet }: Y.Transaction): void {
    this.addInsertions({ stored: beforeState, local: afterState });
    this.addDeletions(deleteSet);
  }

  addInsertions({ stored, local }: Record<"stored" | "local", ReadonlyMap<number, number>>): void {
    for (const [client, end] of local) {
      const clock = stored.get(client) ?? 0;
      if (clock < end) this.#lower(client, clock);
    }
  }

  addDeletions(deletions: DeleteSet): void {
    if (deletions.clients.size > 0) this.#deletions.push(deletions);
  }

  addAll(other: Unsent): void {
    for (const [client, clock] of other.#from) this.#lower(client, clock);
    this.#deletions = this.#deletions.concat(other.#deletions);
  }

  encode({ store }: Y.Doc): Uint8Array {
    const ds = Y.createDeleteSet();
    // `Y.mergeDeleteSets` takes quadratic time for many sets, so it gets one.
    for (const { clients } of this.#deletions) {
      for (const [client, ranges] of clients) {
        const all = ds.clients.get(client) ?? [];
        for (const range of ranges) all.push({ ...range });
        ds.clients.set(client, all);
      }
    }
    const runs = [...this.#from].map(([client, clock]) => {
      const all = store.clients.get(client)!;
      return all.slice(Y.findIndexSS(all, clock));
    });
    return encodeUpdate({ structs: runs.flat(), ds: Y.mergeDeleteSets([ds]) }, this.#from);
  }

  #lower(client: number, clock: number): void {
    this.#from.set(client, Math.min(clock, this.#from.get(client) ?? clock));
  }
}

/** Returns the ranges of deletions in the document that `stored` does not cover. Both are sorted and merged. */
export function deletionsBeyond(doc: Y.Doc, stored: DeleteSet): DeleteSet {
  const beyond = Y.createDeleteSet();
  for (const [client, ranges] of Y.createDeleteSetFromStructStore(doc.store).clients) {
    const covers = stored.clients.get(client) ?? [];
    let at = 0;
    const missing = ranges.filter(({ clock, len }) => {
      while (at < covers.length && covers[at]!.clock + covers[at]!.len < clock + len) at++;
      return (covers[at]?.clock ?? Infinity) > clock;
    });
    if (missing.length > 0) beyond.clients.set(client, missing);
  }
  return beyond;
}
