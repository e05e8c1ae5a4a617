/** Writes and reads one value through the API, whether it is that of a key or of a row's field. */
import { downloadFile, uploadFile } from "@lattice/api";
import { decodeOps } from "@lattice/kernel";
import {
  concatBytes,
  equalBytes,
  LatticeError,
  toHex,
  utf8,
  type FileRef,
  type IntentionId,
  type StoreId,
} from "@lattice/model";
import { rowsV1 } from "@lattice/rows";
import { authorIn, authorsId, storedName } from "@lattice/rows/client";
import { isLevel } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { throughColumns } from "../workloads/rows/through-columns.ts";
import { labelOf, type Item, type KnownStore } from "./data-model.ts";
import type { Person } from "./person.ts";
import { about, allOf, storeOn } from "./step.ts";

/** The keys of a row that begin with this are elements of its set, and the others are fields. */
export const ELEMENT = "e";

/** A *cell* is the place of one value: a key of a map, or a field of a row. */
export type Cell = Pick<Item, "store" | "key" | "row">;
export type Write = Pick<Item, "id" | "seq" | "file">;

interface Version {
  readonly value?: Uint8Array | undefined;
  readonly file?: FileRef | undefined;
}

export function cellText({ store, row, key }: Cell): string {
  return [store.path, row ?? [], key].flat().join(" ");
}

export function tableOf(row: string): string {
  return authorIn(row) === undefined ? "issues" : storedName("posts", "author");
}

/** Its id in hex, as the node sees it. */
export function personOf(person: Person, store: KnownStore): string | undefined {
  const opened = storeOn(person, store);
  return opened?.isOpen === true ? toHex(opened.roster.person) : undefined;
}

/** Whether a rule gives the row to somebody else. */
export function isForeign(person: Person, { store, row = "" }: Cell): boolean {
  return authorIn(row) !== undefined && !row.startsWith(authorsId(personOf(person, store) ?? "", ""));
}

export async function writeCell(
  person: Person,
  { store, key, row }: Cell,
  { content, isFile = false }: { content: Uint8Array; isFile?: boolean },
): Promise<Write> {
  const file = isFile ? await uploadFile(person.client!, { ...about(store), content: [content] }) : undefined;
  if (row === undefined) {
    const { hash } = await person
      .keys(store.id)
      .put({ key: utf8(key), ...(file ? { file } : { value: content }) });
    return { ...(await writeWith(person, store, hash)), ...(file && { file }) };
  }
  const text = new TextDecoder().decode(content);
  const value = key.startsWith(ELEMENT)
    ? { sets: [{ field: "labels", add: [JSON.stringify(text)] }] }
    : { fields: JSON.stringify({ [key]: text }) };
  const change = { kind: rowsV1.Change_Kind.UPSERT, table: tableOf(row), id: row };
  await person
    .rows(store.id)
    .write({ changes: [{ ...change, ...(file ? { files: [{ ...file, field: key }] } : value) }] });
  return { ...lastWrite(person, store), ...(file && { file }) };
}

/** In a table, this deletes the whole row. */
export async function deleteCell(person: Person, { store, key, row }: Cell): Promise<Write> {
  if (row === undefined)
    return writeWith(person, store, (await person.keys(store.id).delete({ key: utf8(key) })).hash);
  await person.rows(store.id).delete({ table: tableOf(row), id: row });
  return lastWrite(person, store);
}

export async function writeWith({ client }: Person, store: KnownStore, hash: Uint8Array): Promise<Write> {
  const { id, seq } = await client!.store.intention({ ...about(store), prefix: toHex(hash) });
  return { id: id as IntentionId, seq: Number(seq) };
}

/** A reply of a table names no intention. The node may have written something of its own since. */
export function lastWrite(person: Person, store: KnownStore): Write {
  const records = storeOn(person, store)?.log.records({ from: 1 });
  const found = [...(records ?? [])].findLast(({ intention }) => {
    const op = equalBytes(intention.author, person.machine.key) ? decodeOps(intention)?.op : undefined;
    return op?.oneofKind === "app" && !isLevel(op.app.schema);
  });
  if (found === undefined) throw new LatticeError("not-found", "a checkpoint has replaced the log");
  return { id: found.intention.id, seq: found.intention.seq };
}

/** Reads an item as a user would, from the store or from a copy of it. Wrong content is a violation. */
export async function isReadable(
  person: Person,
  item: Item,
  store: StoreId = item.store.id,
): Promise<boolean> {
  const head = (await versionsOf(person, item, store)).find(({ value, file }) =>
    item.file
      ? // A copy with other keys has other hashes.
        file &&
        (store === item.store.id ? equalBytes(file.hash, item.file.hash) : file.size === item.file.size)
      : (file ?? (value && equalBytes(value, item.content))),
  );
  if (head === undefined || item.file === undefined) return head !== undefined;
  const request = { ...about({ ...item.store, id: store }), file: head.file! };
  if (equalBytes(concatBytes(...(await allOf(downloadFile(person.client!, request)))), item.content))
    return true;
  throw new Violation("content", `${person.name} reads other bytes for ${labelOf(item)}`);
}

/** The value that shows, and those in conflict with it. */
export async function versionsOf(
  person: Person,
  cell: Cell,
  store: StoreId = cell.store.id,
): Promise<Version[]> {
  const { key, row: id } = cell;
  if (id === undefined) return (await person.keys(store).inspect({ key: utf8(key) })).heads;
  const request = { queries: [{ table: tableOf(id), ...throughColumns(id) }] };
  for await (const { results } of person.rows(store).follow(request))
    return results[0]?.rows.flatMap((row) => versionsIn(row, key)) ?? [];
  return [];
}

function versionsIn(row: rowsV1.Row, key: string): Version[] {
  const { [key]: shown, labels = [] } = JSON.parse(row.fields) as Record<string, string> & {
    labels?: string[];
  };
  const versions = row.conflicts.find(({ field }) => field === key)?.versions ?? [];
  const texts = [
    shown ?? [],
    labels,
    versions.map(({ value }) => JSON.parse(value || '""') as string),
  ].flat();
  const files = [row.files.find(({ field }) => field === key), ...versions.map(({ file }) => file)];
  return [
    ...texts.map((text) => ({ value: utf8(text) })),
    ...files.map((file) => ({ file: file as FileRef | undefined })),
  ];
}
