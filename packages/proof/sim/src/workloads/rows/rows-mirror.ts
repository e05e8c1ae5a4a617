/** An app that follows all tables, and continues from its position after a crash. */
import type { Store } from "@lattice/kernel";
import { rows, type rowsV1 } from "@lattice/rows";
import { methodsOf, type Mirror } from "../workload.ts";
import { applyStep, checkedRows, checkQueries, rowText, TABLES, WHOLE_TABLES, type Rows } from "./tables.ts";

export class RowsMirror implements Mirror {
  readonly #rows: Rows = new Map();
  #since: Uint8Array = new Uint8Array();

  async follow(store: Store, signal: AbortSignal): Promise<void> {
    while (await this.#followToGap(store, signal)) this.#since = new Uint8Array();
  }

  text(): string {
    return textOf(this.#rows);
  }

  async expected(store: Store): Promise<string> {
    return textOf(await checkedRows(store));
  }

  /** Returns false if the stream ends otherwise. */
  async #followToGap(store: Store, signal: AbortSignal): Promise<boolean> {
    const since = this.#since;
    if (since.length === 0) this.#rows.clear();
    const request = { tables: [...TABLES], queries: since.length === 0 ? WHOLE_TABLES : [], since };
    const step: rowsV1.FollowEvent[] = [];
    for await (const event of methodsOf(store, rows).follow(request, { signal })) {
      if (signal.aborted) break;
      if (event.isGap) return true;
      step.push(event);
      if (event.position.length === 0) continue;
      applyStep(this.#rows, step.splice(0));
      this.#since = event.position;
      await checkQueries(store, signal);
    }
    return false;
  }
}

function textOf(all: Rows): string {
  return [...all]
    .map(([name, row]) => rowText(name, row))
    .toSorted()
    .join("\n");
}
