/** The commands that write and read values and files, and create stores. In tables, people edit the same few rows. */
import { CHUNK_BYTES, concatBytes, idHash, LatticeError, toHex, utf8, type StoreId } from "@lattice/model";
import { Violation } from "../../violation.ts";
import {
  cellText,
  deleteCell,
  ELEMENT,
  isReadable,
  lastWrite,
  isForeign,
  tableOf,
  writeCell,
  writeWith,
  type Cell,
} from "../cells.ts";
import { isWithin, labelOf, type Item } from "../data-model.ts";
import type { Person } from "../person.ts";
import { about, picked, storeOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";

/** One in this many writes replaces a value, inserts a row or adds to a set, and one in this many files has two chunks. */
const REPLACE_EVERY = 5;
const INSERT_EVERY = 4;
const SET_EVERY = 3;
const LARGE_EVERY = 60;
/** A calm time lasts several windows. */
const WINDOW_MS = 15_000n;

export async function put(step: Step, { isFile }: { isFile: boolean }): Promise<void> {
  const { team, person, pick } = step;
  const cell = cellToWrite(step, { isFile });
  const text = utf8(`secret ${team.queue.stepCount}.`);
  // Large files share their first chunk.
  const content = isFile && pick % LARGE_EVERY === 1 ? concatBytes(new Uint8Array(CHUNK_BYTES), text) : text;
  const reply = await team.ask(person, `${isFile ? "putFile" : "put"} ${cellText(cell)}`, () =>
    writeCell(person, cell, { content, isFile }),
  );
  if (reply instanceof LatticeError && team.isCalm && reply.details["schema"] !== undefined)
    throw new Violation("schema", `all members support files, but ${person.name} gets: ${reply.message}`);
  if (!isDone(reply) || !isCounted(team, person, cell)) return;
  team.dataModel.add({ ...cell, author: person, content, ...reply });
  team.trace.count("writes acknowledged");
}

function cellToWrite(step: Step, { isFile }: { isFile: boolean }): Cell {
  const { team, store, pick } = step;
  const any = anyItem(step);
  const other = team.deletedRows.has(any?.row ?? "") ? undefined : any;
  if (pick % REPLACE_EVERY === 0 && other?.key.startsWith(ELEMENT) === false) return giveUp(team, other);
  const fresh = newCell(step);
  const isElement = team.hasRows && !isFile && pick % SET_EVERY === 0;
  const { row } = (pick % INSERT_EVERY !== 0 && other) || fresh;
  return { store, row, key: isElement ? `${ELEMENT}${team.queue.stepCount}` : fresh.key };
}

export function newCell({ team, store }: Step): Cell {
  const { stepCount } = team.queue;
  return { store, key: `k${stepCount}`, row: team.hasRows ? `r${stepCount}` : undefined };
}

export async function deleteAny(step: Step): Promise<void> {
  const { team, person } = step;
  const item = anyItem(step) ?? picked(team.dataModel.items(), step.pick);
  if (item === undefined) return;
  const cell = team.hasRows ? giveUpRow(team, item) : giveUp(team, item);
  await team.ask(person, `delete ${cellText(cell)}`, () => deleteCell(person, cell));
}

/** Call this before a value is replaced. Its earlier versions need not stay readable, even if the write fails half way. */
function giveUp({ dataModel, replaced }: Team, { store, key, row }: Cell): Cell {
  replaced.push(
    ...dataModel
      .items()
      .filter((item) => item.key === key)
      .slice(-1),
  );
  dataModel.retire((item) => item.key === key);
  return { store, key, row };
}

/** Call this before a row is deleted. */
export function giveUpRow({ dataModel, deletedRows }: Team, { store, key, row }: Cell): Cell {
  deletedRows.set(
    row!,
    dataModel.items().filter((item) => item.row === row),
  );
  dataModel.retire((item) => item.row === row);
  return { store, key, row };
}

export function anyItem({ team, store, pick }: Step): Item | undefined {
  return picked(
    team.dataModel.items().filter((item) => item.store === store),
    pick,
  );
}

export function restore(step: Step): Promise<void> {
  return step.team.hasRows ? restoreRow(step) : restoreKey(step);
}

/** An old version that comes back is a new write. The content of its file may have been freed everywhere. */
async function restoreKey({ team, person, pick }: Step): Promise<void> {
  const old = picked(team.replaced, pick);
  if (old === undefined) return;
  const { store, key } = old;
  team.dataModel.retire((item) => item.key === key);
  const written = await team.ask(person, `restore ${cellText(old)}`, async () => {
    const { hash } = await person.keys(store.id).restore({ key: utf8(key), version: toHex(idHash(old.id)) });
    return await writeWith(person, store, hash);
  });
  if (isDone(written) && isCounted(team, person, old))
    team.dataModel.add({ ...old, ...written, author: person });
}

/** The row comes back whole. Its files may have been freed everywhere, and then the node refuses. */
async function restoreRow({ team, person, pick }: Step): Promise<void> {
  const [row, items = []] = picked([...team.deletedRows], pick) ?? [];
  const store = items[0]?.store;
  if (row === undefined || store === undefined) return;
  const written = await team.ask(person, `restore ${store.path} ${row}`, async () => {
    await person.rows(store.id).restore({ table: tableOf(row), id: row });
    return lastWrite(person, store);
  });
  if (!isDone(written) || !isCounted(team, person, items[0]!)) return;
  // A later revocation may cut the writes of others.
  const isSafe = ({ author }: Item): boolean => author === team.owner && !team.suspects.has(author);
  const files = new Set(items.filter(({ file }) => file !== undefined).map(({ key }) => key));
  for (const item of items.filter((each) => isSafe(each) && person.hasWrite(each))) {
    if (item.file === undefined && !(await isReadable(person, item)))
      throw new Violation("restore", `the restored row lacks ${labelOf(item)}`);
    if (files.has(item.key) === (item.file !== undefined))
      team.dataModel.add({ ...item, ...written, author: person });
  }
}

/**
 * A node that has not heard of a removal or a destruction still takes writes. A liar can spoil its own, and a demotion cuts
 * what an admin has written into the rows of others.
 */
export function isCounted({ outsiders, destroyed, liar }: Team, author: Person, cell: Cell): boolean {
  const store = storeOn(author, cell.store);
  // The data model knows a write by its id, which changes when the write is redated.
  if (store?.isOpen === true && store.history.unsent.waitMs() > 0) return false;
  return (
    !outsiders.has(author) &&
    author.user !== liar?.user &&
    !isForeign(author, cell) &&
    ![...destroyed].some((top) => isWithin(cell.store, top))
  );
}

export async function read({ team, person, store, pick }: Step): Promise<void> {
  const files = team.dataModel.items(store).filter(({ file }) => file !== undefined);
  const item = picked(files, pick);
  if (item !== undefined) await team.ask(person, `read ${item.key}`, () => isReadable(person, item));
}

export async function createChild({ team, person, store: parent, pick }: Step): Promise<void> {
  const name = `c${team.queue.stepCount}`;
  const creator = pick % 3 === 0 ? person : team.owner;
  const hasWindow = team.hasWindows && pick % 4 !== 0;
  const child = await team.ask(creator, `createChild ${parent.path}/${name}`, (client) =>
    client.store.create({
      name,
      type: team.storeType,
      parent: about(parent).store,
      ...(hasWindow && { windowMs: WINDOW_MS }),
    }),
  );
  if (isDone(child) && !team.outsiders.has(creator))
    team.dataModel.stores.push({
      id: child.id as StoreId,
      path: `${parent.path}/${name}`,
      parent,
      hasWindow,
    });
}
