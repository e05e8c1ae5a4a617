/** The commands that write and read values and files, and create stores. */
import { downloadFile, uploadFile, type LatticeClient } from "@lattice/api";
import {
  CHUNK_BYTES,
  concatBytes,
  equalBytes,
  idHash,
  LatticeError,
  toHex,
  utf8,
  type FileRef,
  type IntentionId,
  type StoreId,
} from "@lattice/model";
import { Violation } from "../violation.ts";
import { isWithin, labelOf, type Item, type KnownStore } from "./ledger.ts";
import type { Person } from "./person.ts";
import { about, allOf, picked, type Step } from "./step.ts";
import { isDone, type Team } from "./team.ts";

/** One in this many writes replaces a key, and one in this many files has two chunks. */
const REPLACE_EVERY = 5;
const LARGE_EVERY = 60;
/** A calm time lasts several windows. */
const WINDOW_MS = 15_000n;

export async function put(step: Step, { isFile }: { isFile: boolean }): Promise<void> {
  const { team, person, store, pick } = step;
  const old = pick % REPLACE_EVERY === 0 ? replacedKey(step) : undefined;
  const key = old ?? `k${team.queue.stepCount}`;
  const text = utf8(`secret ${team.queue.stepCount}.`);
  // Large files share their first chunk.
  const content = isFile && pick % LARGE_EVERY === 1 ? concatBytes(new Uint8Array(CHUNK_BYTES), text) : text;
  const reply = await team.ask(
    person,
    `${isFile ? "putFile" : "put"} ${store.path} ${key}`,
    async (client) => {
      const file = isFile ? await uploadFile(client, { ...about(store), content: [content] }) : undefined;
      const { hash } = await person
        .keys(store.id)
        .put({ key: utf8(key), ...(file ? { file } : { value: content }) });
      return { ...(await writeWith(client, store, hash)), ...(file && { file }) };
    },
  );
  if (reply instanceof LatticeError && team.isCalm && reply.details["schema"] !== undefined)
    throw new Violation("schema", `all members support files, but ${person.name} gets: ${reply.message}`);
  if (!isDone(reply) || !isCounted(team, person, store)) return;
  team.ledger.add({ store, key, author: person, content, ...reply });
  team.trace.count("writes acknowledged");
}

export async function deleteKey(step: Step): Promise<void> {
  const { team, person, store } = step;
  const key = replacedKey(step) ?? "none";
  await team.ask(person, `deleteKey ${store.path} ${key}`, () =>
    person.keys(store.id).delete({ key: utf8(key) }),
  );
}

/** Its earlier values need not stay readable, even if the write fails half way. */
function replacedKey({ team, store, pick }: Step): string | undefined {
  const items = team.ledger.items().filter((item) => item.store === store);
  const key = picked(items, pick)?.key;
  team.replaced.push(...items.filter((item) => item.key === key).slice(-1));
  team.ledger.retire((item) => item.key === key);
  return key;
}

/** An old version that comes back is a new write. The content of its file may have been freed everywhere. */
export async function restore({ team, person, pick }: Step): Promise<void> {
  const old = picked(team.replaced, pick);
  if (old === undefined) return;
  const { store, key } = old;
  team.ledger.retire((item) => item.key === key);
  const written = await team.ask(person, `restore ${store.path} ${key}`, async (client) => {
    const { hash } = await person.keys(store.id).restore({ key: utf8(key), version: toHex(idHash(old.id)) });
    return await writeWith(client, store, hash);
  });
  if (isDone(written) && isCounted(team, person, store))
    team.ledger.add({ ...old, ...written, author: person });
}

export async function writeWith(
  client: LatticeClient,
  store: KnownStore,
  hash: Uint8Array,
): Promise<{ id: IntentionId; seq: number }> {
  const { id, seq } = await client.store.intention({ ...about(store), prefix: toHex(hash) });
  return { id: id as IntentionId, seq: Number(seq) };
}

/** A node that has not heard of a removal or a destruction still takes writes. */
export function isCounted({ outsiders, destroyed }: Team, author: Person, store: KnownStore): boolean {
  return !outsiders.has(author) && ![...destroyed].some((top) => isWithin(store, top));
}

export async function read({ team, person, store, pick }: Step): Promise<void> {
  const files = team.ledger.items(store).filter(({ file }) => file !== undefined);
  const item = picked(files, pick);
  if (item !== undefined) await team.ask(person, `read ${item.key}`, () => isReadable(person, item));
}

/** Reads an item as a user would, from the store or from a copy of it. Wrong content is a violation. */
export async function isReadable(
  person: Person,
  item: Item,
  store: StoreId = item.store.id,
): Promise<boolean> {
  const heads =
    item.row === undefined
      ? (await person.keys(store).inspect({ key: utf8(item.key) })).heads
      : await versionsInRow(person, item, store);
  const head = heads.find(({ value, file }) =>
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

async function versionsInRow(
  person: Person,
  { row: id = "", key }: Item,
  store: StoreId,
): Promise<{ value?: Uint8Array; file?: FileRef | undefined }[]> {
  const request = { queries: [{ table: "issues", where: JSON.stringify({ id }) }] };
  for await (const { results } of person.rows(store).follow(request)) {
    const row = results[0]?.rows[0];
    if (row === undefined) break;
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
  return [];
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
    team.ledger.stores.push({ id: child.id as StoreId, path: `${parent.path}/${name}`, parent, hasWindow });
}
