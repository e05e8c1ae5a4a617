/** Restoring an old version that is a file, on real nodes. */
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { methodsOfStore, uploadFile } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { CHUNK_BYTES, sha256, toHex, utf8 } from "@lattice/model";
import type { Methods } from "@lattice/store";
import { expect, it, onTestFinished } from "vitest";
import { openRuntime, type Runtime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const store = "s";
const key = utf8("photo");
const CONTENT = randomBytes(CHUNK_BYTES + 1000);

async function open(): Promise<Runtime> {
  const options = { listen: [{ host: "127.0.0.1" }], serve: false, web: { port: 0 } };
  const runtime = await openRuntime({ dataDirectory: dataDirectory(), ...options });
  onTestFinished(() => runtime.close());
  return runtime;
}

function methodsOf({ client }: Runtime): Methods<KvStoreClient> {
  return methodsOfStore(client, { store, service: KvStoreClient });
}

/** Returns a node whose key had a file, and that version. */
async function withReplacedFile(): Promise<{ ann: Runtime; version: string }> {
  const ann = await open();
  await ann.client.store.create({ name: store });
  const file = await uploadFile(ann.client, { store, content: [CONTENT] });
  const { hash } = await methodsOf(ann).put({ key, file });
  await methodsOf(ann).put({ key, value: utf8("text") });
  return { ann, version: toHex(hash) };
}

async function hashOverHttp({ dataDirectory: directory, web }: Runtime, query = ""): Promise<string> {
  const authorization = `Bearer ${readFileSync(join(directory, "lattice.token"), "utf8").trim()}`;
  const response = await fetch(`${web!.url}/stores/${store}/keys/photo${query}`, {
    headers: { authorization },
  });
  return toHex(sha256(new Uint8Array(await response.arrayBuffer())));
}

it("fetches the content from a member before it writes", async () => {
  const { ann, version } = await withReplacedFile();
  expect(await hashOverHttp(ann, `?version=${version.slice(0, 8)}`)).toBe(toHex(sha256(CONTENT)));
  const ben = await open();
  const { token } = await ann.client.store.invite({ store });
  for await (const _ of ben.client.node.join({ token }));
  await methodsOf(ben).restore({ key, version });
  await ann.close();
  expect(await hashOverHttp(ben)).toBe(toHex(sha256(CONTENT)));
});

it.each<[string, (runtime: Runtime) => unknown]>([
  ["was freed", ({ client }: Runtime) => client.store.freeFiles({ store })],
  ["is damaged", damageFirstChunk],
])("writes nothing if the content %s", async (_, lose) => {
  const { ann, version } = await withReplacedFile();
  // A sweep ends the protection of the upload only if the state refers to the file.
  await methodsOf(ann).restore({ key, version });
  await ann.client.store.freeFiles({ store });
  await methodsOf(ann).put({ key, value: utf8("text") });
  await lose(ann);
  await expect(methodsOf(ann).restore({ key, version })).rejects.toMatchObject({
    code: "unavailable",
    message: expect.stringMatching(/^nothing written: /),
  });
  expect(await methodsOf(ann).get({ key })).toEqual({ value: utf8("text"), conflicted: false });
});

function damageFirstChunk({ dataDirectory: directory }: Runtime): void {
  const name = toHex(sha256(CONTENT.subarray(0, CHUNK_BYTES)));
  const path = readdirSync(directory, { recursive: true, encoding: "utf8" }).find((each) =>
    each.endsWith(name.slice(-32)),
  );
  writeFileSync(join(directory, path!), new Uint8Array(CHUNK_BYTES));
}
