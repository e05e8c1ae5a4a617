import type { Intention } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { rows } from "@lattice/rows";
import { Violation } from "../../violation.ts";
import { methodsOf } from "../workload.ts";
import { checkParents } from "./check-parents.ts";
import { naiveParents } from "./naive-parents.ts";
import { naiveRows } from "./naive-rows.ts";
import { checkedRows, rowText } from "./tables.ts";

/** Compares the answers of an idle store with the naive rows of a whole log. */
export async function checkRows(
  store: Store,
  { log, counting }: Record<"log" | "counting", readonly Intention[]>,
): Promise<void> {
  const found: string[] = [];
  for (const [name, row] of await checkedRows(store)) {
    const [table = "", id = ""] = name.split("/");
    const plain = table === "issues" ? (await methodsOf(store, rows).get({ table, id })).row : undefined;
    const { body = "" } = JSON.parse(plain?.fields ?? "{}") as { body?: string };
    found.push(rowText(name, { ...row, words: body.match(/<\w+>/g) ?? [] }));
  }
  const all = naiveRows(store, log, counting);
  const wanted = [...all].map(([name, row]) => rowText(name, row));
  const wrong = [
    ...found.filter((line) => !wanted.includes(line)).map((line) => `+ ${line}`),
    ...wanted.filter((line) => !found.includes(line)).map((line) => `- ${line}`),
  ];
  if (wrong.length > 0) throw new Violation("rows", `wrong rows:\n${wrong.join("\n")}`);
  await checkParents(store, all, naiveParents(store, all, { log, counting }));
}
