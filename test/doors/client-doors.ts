/** gRPC and HTTP, which have the same calls. HTTP also has an address for each key. */
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import {
  downloadFile,
  methodsOfStore,
  uploadFile,
  type FileRef,
  type LatticeClient,
} from "../../packages/api/src/index.ts";
import { KvStoreClient, mapOf } from "../../packages/kvstore/src/index.ts";
import { idText, utf8 } from "../../packages/model/src/index.ts";
import { RowsClient } from "../../packages/types/rows/src/client.ts";
import { httpClient } from "../../packages/wire/http-client/src/index.ts";
import { allOf } from "../harness/nodes/steps.ts";
import { TABLE, TEAM, type Door, type Scene } from "./door.ts";

export async function grpcDoor(scene: Scene): Promise<Door> {
  return doorOf(await scene.node.connect(), scene);
}

export async function httpDoor(scene: Scene): Promise<Door> {
  const url = new URL(await scene.node.answer("node", "link")).origin;
  const token = readFileSync(join(scene.node.dataDirectory, "lattice.token"), "utf8").trim();
  const calls = doorOf(httpClient({ url, token }), scene);
  if (scene.type === "rows") return calls;

  const request = async (method: string, key: string, body?: string | Buffer) => {
    const headers = { authorization: `Bearer ${token}` };
    const response = await fetch(`${url}/stores/${scene.id}/keys/${key}`, { method, headers, body });
    const content = Buffer.from(await response.arrayBuffer());
    expect(response.ok || String(content)).toBe(true);
    return content;
  };
  return {
    ...calls,
    write: (key, text) => request("PUT", key, text),
    read: async (key) => String(await request("GET", key)),
    writeFile: (key, content) => request("PUT", key, content),
    readFile: (key) => request("GET", key),
    delete: (key) => request("DELETE", key),
  };
}

function doorOf(client: LatticeClient, scene: Scene): Door {
  onTestFinished(() => client[Symbol.asyncDispose]());
  const keys = () => methodsOfStore(client, { store: scene.id, service: KvStoreClient });
  const rows = () => methodsOfStore(client, { store: scene.id, service: RowsClient });
  const upload = (content: Buffer) => uploadFile(client, { store: scene.id, content: [content] });
  const download = async (file: FileRef) =>
    Buffer.concat(await allOf(downloadFile(client, { store: scene.id, file })));
  const rowWith = async (id: string) => (await rows().get({ table: TABLE, id })).row!;

  const ofKeys = {
    write: (key, text) => mapOf(keys()).set(key, text),
    read: async (key) => (await mapOf(keys()).get(key))!,
    list: async () => (await keys().listKeys({})).keys.map((key) => Buffer.from(key).toString()),
    writeFile: async (key, content) => await keys().put({ key: utf8(key), file: await upload(content) }),
    readFile: async (key) => await download((await keys().get({ key: utf8(key) })).file!),
    delete: (key) => keys().delete({ key: utf8(key) }),
    restore: (key, timeMs) =>
      client.store.restore({ store: scene.id, atMs: BigInt(timeMs), prefix: utf8(key) }),
  } satisfies Partial<Door>;

  const ofRows = {
    write: (id, text) => rows().insert({ table: TABLE, id, fields: JSON.stringify({ text }), new: true }),
    read: async (id) => JSON.parse((await rowWith(id)).fields).text,
    list: async () => (await rows().list({ table: TABLE })).rows.map(({ id }) => id),
    async writeFile(id, content) {
      const files = [{ ...(await upload(content)), field: "scan" }];
      await rows().insert({ table: TABLE, id, fields: '{"text":"file"}', files, new: true });
    },
    readFile: async (id) => await download((await rowWith(id)).files[0]!),
    delete: (id) => rows().delete({ table: TABLE, id }),
    restore: (id) => rows().restore({ table: TABLE, id }),
  } satisfies Partial<Door>;

  return {
    ...(scene.type === "rows" ? ofRows : ofKeys),
    async create() {
      const team = { name: TEAM, type: `core:${scene.type}` };
      return idText(
        (await (scene.isEncrypted ? client.node.createTeam(team) : client.store.create(team))).id,
      );
    },
    async countWrites(item) {
      const { changes } = await client.store.activity({ store: scene.id });
      return changes.filter(({ subject }) => Buffer.from(subject).includes(item)).length;
    },
    invite: async () => (await client.store.invite({ store: scene.id })).token,
    waitForMembers: (timeoutMs) =>
      client.store.wait({ store: scene.id, members: ["all"], timeoutMs: BigInt(timeoutMs) }),
    remove: (member) => client.store.revoke({ store: scene.id, member }),
    async backUp(path) {
      const parts = await allOf(client.store.export({ store: scene.id }));
      await writeFile(
        path,
        parts.map(({ data }) => data),
      );
    },
  };
}
