/** What tests often do through the API of a device. Stores are named as a user would name them. */
import { importExport, verifyExport, type Imported } from "../../../packages/api/src/entries/backup.ts";
import { downloadFile, methodsOfStore, uploadFile } from "../../../packages/api/src/index.ts";
import { KvStoreClient } from "../../../packages/kvstore/src/index.ts";
import { concatBytes, utf8, type FileRef } from "../../../packages/model/src/index.ts";
import type { Methods, ServiceClass } from "../../../packages/store/src/index.ts";
import type { Device } from "./device.ts";
import { allOf } from "./steps.ts";

/** The parts of an export. */
export type Backup = readonly Uint8Array[];

/** With `at`, the methods read the past. */
export function methodsOf<Client>(
  { client, node }: Device,
  { store, ...options }: { store: string; service: ServiceClass<Client>; at?: number },
): Methods<Client> {
  return methodsOfStore(client, { store: node.resolve(store).row.id, ...options });
}

export function keysOf(device: Device, store = "notes"): Methods<KvStoreClient> {
  return methodsOf(device, { store, service: KvStoreClient });
}

export function put(device: Device, key: string, value = "v", store = "notes"): Promise<unknown> {
  return keysOf(device, store).put({ key: utf8(key), value: utf8(value) });
}

export async function contentOf(device: Device, store = "notes"): Promise<Record<string, string>> {
  const { entries } = await keysOf(device, store).list({});
  return Object.fromEntries(
    entries.map(({ key, value }) => [key, value].map((bytes) => new TextDecoder().decode(bytes))),
  );
}

export async function putFile(
  device: Device,
  key: string,
  content: Uint8Array,
  store = "notes",
): Promise<FileRef> {
  const file = await uploadFile(device.client, { store, content: [content] });
  await keysOf(device, store).put({ key: utf8(key), file });
  return file;
}

export function download({ client }: Device, file: FileRef, store = "notes"): AsyncIterable<Uint8Array> {
  return downloadFile(client, { store, file });
}

export async function readFile(device: Device, file: FileRef, store = "notes"): Promise<Uint8Array> {
  return concatBytes(...(await allOf(download(device, file, store))));
}

export async function join({ client }: Device, token: string): Promise<void> {
  await allOf(client.node.join({ token }));
}

export async function exportOf(
  { client }: Device,
  { store = "team", since }: { store?: string; since?: Backup } = {},
): Promise<Backup> {
  const request = { store, ...(since && { since: await headerOf(since) }) };
  return (await allOf(client.store.export(request))).map(({ data }) => data);
}

export function importInto(
  { client }: { readonly client: Parameters<typeof importExport>[0] },
  backup: Backup,
  options?: Parameters<typeof importExport>[2],
): Promise<Imported> {
  return importExport(client, streamOf(backup), options);
}

/** Verifies the whole backup. */
export function headerOf(backup: Backup): ReturnType<typeof verifyExport> {
  return verifyExport(streamOf(backup));
}

async function* streamOf(backup: Backup): AsyncIterable<Uint8Array> {
  yield* backup;
}
