/** Follows totals through all that happens to a store, and compares them with a naive count of its rows. */
import type { Store } from "@lattice/kernel";
import { toHex } from "@lattice/model";
import { rows, type rowsV1 } from "@lattice/rows";
import { methodsOf } from "../workload.ts";
import { NOTES, RELATIONS, type Rows, type ShownRow } from "./tables.ts";

interface Question {
  readonly request: Partial<rowsV1.TotalsRequest>;
  /** None if the row does not count. */
  readonly groupsOf: (row: ShownRow & { readonly id: string }) => unknown[];
}

const QUESTIONS: readonly Question[] = [
  {
    request: { by: "status", defaults: '{"status":"todo"}' },
    groupsOf: ({ values }) => [values["status"] ?? "todo"],
  },
  {
    request: { by: "labels" },
    groupsOf: ({ values }) => (values["labels"] as string[] | undefined) ?? [null],
  },
  { request: { by: "$author" }, groupsOf: ({ author }) => [toHex(author).slice(0, 32)] },
  {
    request: { where: JSON.stringify({ $or: [{ status: "done" }, { title: { words: "> <" } }] }) },
    groupsOf: ({ values }) =>
      values["status"] === "done" || /<.*>/.test(JSON.stringify(values["title"])) ? [null] : [],
  },
  {
    request: { table: "folders", by: "in", relations: RELATIONS },
    groupsOf: ({ values }) => [values["in"] ?? null],
  },
  {
    request: { table: NOTES, by: "$author", relations: RELATIONS },
    groupsOf: ({ id, author }) => [(id[32] === "-" ? id : toHex(author)).slice(0, 32)],
  },
];

export class TotalsMirror {
  readonly #totals = QUESTIONS.map(() => new Map<string, rowsV1.Total>());

  async follow(store: Store, signal: AbortSignal): Promise<void> {
    await Promise.all(QUESTIONS.map((_, at) => this.#follow(store, at, signal)));
  }

  text(): string {
    return textOf(this.#totals.map((totals) => [...totals.values()].filter(({ count }) => count > 0)));
  }

  async #follow(store: Store, at: number, signal: AbortSignal): Promise<void> {
    const totals = this.#totals[at]!;
    const request = { table: "issues", sum: "rank", ...QUESTIONS[at]!.request };
    for (let isGap = true; isGap;) {
      isGap = false;
      for await (const event of methodsOf(store, rows).followTotals(request, { signal })) {
        if (signal.aborted) return;
        if (event.isFirst) totals.clear();
        for (const total of event.totals) totals.set(total.key, total);
        isGap = event.isGap;
      }
    }
  }
}

/** What `text` must be. */
export function naiveTotals(visible: Rows): string {
  const rowsOf = (table = "issues") =>
    [...visible].flatMap(([name, row]) =>
      name.startsWith(`${table}/`) ? { ...row, id: name.slice(table.length + 1) } : [],
    );
  return textOf(
    QUESTIONS.map(({ request, groupsOf }) =>
      Array.from(new Set(rowsOf(request.table).flatMap(groupsOf)), (group) => {
        const ranks = rowsOf(request.table)
          .filter((row) => groupsOf(row).includes(group))
          .map(({ values }) => values["rank"]);
        const sum = ranks.filter((rank) => typeof rank === "number").reduce((a, b) => a + b, 0);
        return { key: JSON.stringify(group), count: ranks.length, sum };
      }),
    ),
  );
}

function textOf(answers: readonly rowsV1.Total[][]): string {
  return answers
    .map(
      (totals) =>
        `\ntotals ${totals
          .map(({ key, count, sum }) => `${key}: ${count}, ${sum}`)
          .toSorted()
          .join("; ")}`,
    )
    .join("");
}
