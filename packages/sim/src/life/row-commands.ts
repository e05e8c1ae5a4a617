/** The commands that write, in a team whose stores have rows. People edit the same few rows, and delete and restore them. */
import { uploadFile } from "@lattice/api";
import { equalBytes, utf8, type IntentionId } from "@lattice/model";
import { rowsV1 } from "@lattice/rows";
import { Violation } from "../violation.ts";
import { appPayload } from "../workloads/app-payload.ts";
import { isCounted, isReadable } from "./data-commands.ts";
import { labelOf, type Item, type KnownStore } from "./ledger.ts";
import type { Person } from "./person.ts";
import { about, picked, type Step } from "./step.ts";
import { isDone } from "./team.ts";

const { Change_Kind: Kind } = rowsV1;
const TABLE = "issues";
/** One in this many writes inserts a row, replaces a field, or adds to a set. */
const INSERT_EVERY = 4;
const REPLACE_EVERY = 5;
const SET_EVERY = 3;

export async function putField(step: Step, { isFile }: { isFile: boolean }): Promise<void> {
  const { team, person, store, pick } = step;
  const { stepCount } = team.queue;
  const other = pick % INSERT_EVERY === 0 ? undefined : anyItem(step);
  const row = other?.row !== undefined && !team.deletedRows.has(other.row) ? other.row : `r${stepCount}`;
  const isReplaced = pick % REPLACE_EVERY === 0 && other?.row === row && other.key.startsWith("k");
  const isElement = !isReplaced && !isFile && pick % SET_EVERY === 0;
  const key = isReplaced ? other.key : `${isElement ? "e" : "k"}${stepCount}`;
  const text = `secret ${stepCount}.`;
  team.ledger.retire((item) => item.key === key);
  const reply = await team.ask(
    person,
    `${isFile ? "putFile" : "put"} ${store.path} ${row} ${key}`,
    async (client) => {
      const file = isFile ? await uploadFile(client, { ...about(store), content: [utf8(text)] }) : undefined;
      const value = isElement
        ? { sets: [{ field: "labels", add: [JSON.stringify(text)] }] }
        : { fields: JSON.stringify({ [key]: text }) };
      const change = {
        kind: Kind.UPSERT,
        table: TABLE,
        id: row,
        ...(file ? { files: [{ ...file, field: key }] } : value),
      };
      await person.rows(store.id).write({ changes: [change] });
      return { id: lastWrite(person, store), ...(file && { file }) };
    },
  );
  if (!isDone(reply) || !isCounted(team, person, store)) return;
  team.ledger.add({ store, row, key, author: person, content: utf8(text), ...reply });
  team.trace.count("writes acknowledged");
}

export async function deleteRow(step: Step): Promise<void> {
  const { team, person, store } = step;
  const row = anyItem(step)?.row;
  if (row === undefined) return;
  team.deletedRows.set(
    row,
    team.ledger.items().filter((item) => item.row === row),
  );
  team.ledger.retire((item) => item.row === row);
  await team.ask(person, `deleteRow ${store.path} ${row}`, () =>
    person.rows(store.id).delete({ table: TABLE, id: row }),
  );
}

/** The row comes back whole. Its files may have been freed everywhere, and then the node refuses. */
export async function restoreRow({ team, person, pick }: Step): Promise<void> {
  const [row, items = []] = picked([...team.deletedRows], pick) ?? [];
  const store = items[0]?.store;
  if (row === undefined || store === undefined) return;
  const id = await team.ask(person, `restore ${store.path} ${row}`, async () => {
    await person.rows(store.id).restore({ table: TABLE, id: row });
    return lastWrite(person, store);
  });
  if (!isDone(id) || !isCounted(team, person, store)) return;
  // A later revocation may cut the writes of others.
  const isSafe = ({ author }: Item): boolean => author === team.owner && !team.suspects.has(author);
  const files = new Set(items.filter(({ file }) => file !== undefined).map(({ key }) => key));
  for (const item of items.filter((each) => isSafe(each) && person.hasWrite(each))) {
    if (item.file === undefined && !(await isReadable(person, item)))
      throw new Violation("restore", `the restored row lacks ${labelOf(item)}`);
    if (files.has(item.key) === (item.file !== undefined)) team.ledger.add({ ...item, id, author: person });
  }
}

function anyItem({ team, store, pick }: Step): Item | undefined {
  return picked(
    team.ledger.items().filter((item) => item.store === store),
    pick,
  );
}

/** A reply names no intention. The node may have written something of its own since. */
function lastWrite({ machine }: Person, { id }: KnownStore): IntentionId {
  const store = machine.stores().find((each) => equalBytes(each.id, id))!;
  return [...store.log.records({ from: 1 })]
    .map(({ intention }) => intention)
    .findLast(
      (each) => equalBytes(each.author, machine.key) && appPayload(store, each, rowsV1.RowsOp) !== undefined,
    )!.id;
}
