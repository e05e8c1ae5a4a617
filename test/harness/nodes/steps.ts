/** What tests often do with a node and its stores of keys. */
import type { Store } from "../../../packages/kernel/src/index.ts";
import { CHUNK_BYTES, concatBytes, utf8, type FileRef } from "../../../packages/model/src/index.ts";
import type { Node } from "../../../packages/node/src/index.ts";
import { Role } from "../../../packages/systemstore/src/index.ts";

type Wanted = Partial<Parameters<Node["createStore"]>[0]>;

export async function createRoot(node: Node, name = "notes", wanted: Wanted = {}): Promise<Store> {
  return (await node.createStore({ name, type: "", parent: undefined, ...wanted })).store!;
}

export function createChild(node: Node, parent: Store, name = "child", wanted: Wanted = {}): Promise<Store> {
  return createRoot(node, name, { parent, ...wanted });
}

/** Syncs the stores in this order. Waits for each one that the node has not opened yet. */
export async function syncStoresOf(node: Node, names: readonly string[]): Promise<void> {
  for (const name of names) await node.sync(await opened(node, name));
}

export async function opened(node: Node, name: string): Promise<Store> {
  const stop = new AbortController();
  const events = node.events.subscribe(stop.signal)[Symbol.asyncIterator]();
  while (!node.entries().some((entry) => entry.store && node.storeName(entry) === name))
    if ((await events.next()).done === true) break;
  stop.abort();
  return node.open(name);
}

/** Lets `guest` join a store of `host`. Resolves with the guest's copy after the first sync. */
export async function share(host: Node, store: Store, guest: Node, role = Role.WRITER): Promise<Store> {
  return redeem(guest, await invite(host, store, role));
}

export async function invite(node: Node, root: Store, role = Role.WRITER): Promise<string> {
  return (await node.invite(root, { role, expiresInMs: 0 })).token;
}

/** Joins with an invite or a link. */
export async function redeem(guest: Node, token: string, phrase?: string): Promise<Store> {
  let last: Store | undefined;
  for await (const step of guest.join(token, { phrase })) last = step.entry?.store ?? last;
  return last!;
}

export function put(store: Store, key: string, value: string | Uint8Array): Promise<unknown> {
  return store.state!.call("put", { key: utf8(key), value: typeof value === "string" ? utf8(value) : value });
}

export async function get(store: Store, key: string): Promise<string | undefined> {
  const { value } = (await store.state!.call("get", { key: utf8(key) })) as { value?: Uint8Array };
  return value && new TextDecoder().decode(value);
}

export async function putFile(node: Node, store: Store, key: string, content: Uint8Array): Promise<FileRef> {
  const files = await node.filesToWrite(store);
  const hashes: Uint8Array[] = [];
  for (let at = 0; at < content.length; at += CHUNK_BYTES)
    hashes.push(await files.addChunk(content.subarray(at, at + CHUNK_BYTES)));
  const file = await files.addFile(BigInt(content.length), hashes);
  await store.state!.call("put", { key: utf8(key), file });
  return file;
}

export async function getFile(node: Node, store: Store, key: string): Promise<Uint8Array> {
  const { file } = (await store.state!.call("get", { key: utf8(key) })) as { file: FileRef };
  const { fetcher } = await node.files!.of(store);
  return concatBytes(...(await allOf(fetcher.read(file, { signal: new AbortController().signal }))));
}

export async function allOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}
