/** Finds a table of one of the user's circles, for `store export --circle`. The node opens its values. */
import { LatticeError } from "@lattice/model";
import type { Context } from "../../line/context.ts";
import { oneLine } from "../../print/text.ts";
import { chooseCircle } from "../../session/circle-flag.ts";
import type { StoreCalls } from "../store-calls.ts";
import type { Table } from "./table.ts";

/** `table` has the name that the user has given. It warns if the export will lack rows. */
export async function circleTable(
  context: Context,
  table: Table,
  { calls, word }: { readonly calls: StoreCalls; readonly word: string },
): Promise<Table> {
  const { prefix, address } = await chooseCircle(context, word);
  const methodNamed = (name: string) => calls.find(({ rpc }) => rpc === name)!;
  const circle = `the circle "${oneLine(word)}"`;

  const { tables } = (await calls.call(methodNamed("Tables"), { prefix })) as { tables: { name: string }[] };
  const names = tables.map(({ name }) => name.slice(prefix.length));
  // An app calls a table without its write rule.
  const name =
    names.find((each) => each === table.name) ?? names.find((each) => each.startsWith(`${table.name}@`));
  if (name === undefined) {
    const choice =
      names.length === 0 ? "it has no rows" : `give --table with one of: ${oneLine(names.join(", "))}`;
    throw new LatticeError("not-found", `${circle} has no table "${oneLine(table.name)}"; ${choice}`);
  }

  const { state } = (await calls.firstEvent(methodNamed("FollowAccess"), { circle: address })) as {
    state: string;
  };
  if (state === "waiting")
    context.output.warn(
      `the export may lack rows, because this node waits for a key of ${circle}: repeat it when another device of the circle has been online`,
    );
  if (state === "lost") context.output.warn(`the export may lack rows, because a key of ${circle} is lost`);
  return table.sibling(prefix + name);
}
