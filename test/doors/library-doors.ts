/**
 * `openMap` and an app, both on the folder of the running node. Neither has a call for a signed backup, and a map can
 * make an encrypted team only on a keeper. The command does those steps for them.
 */
import { onTestFinished } from "vitest";
import { utf8 } from "../../packages/model/src/index.ts";
import { openMap } from "../../packages/runtime/src/index.ts";
import { defineApp, file, table } from "../../packages/sdk/app/src/index.ts";
import { commandDoor } from "./command-door.ts";
import { TABLE, TEAM, type Door, type Scene } from "./door.ts";

const anything = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) },
} as const;

export function mapDoor(scene: Scene): Door {
  const command = commandDoor(scene);
  const map = openedOnce(() => openMap(scene.node.dataDirectory));
  return {
    create: scene.isEncrypted ? () => command.create() : async () => (await map()).id,
    write: async (key, text) => await (await map()).set(key, text),
    read: async (key) => (await (await map()).get(key))!,
    list: async () =>
      (await (await map()).client.listKeys({})).keys.map((key) => Buffer.from(key).toString()),
    async writeFile(key, content) {
      const opened = await map();
      await opened.client.put({ key: utf8(key), file: await opened.uploadFile(new Blob([content])) });
    },
    async readFile(key) {
      const opened = await map();
      return await bufferOf(await opened.downloadFile((await opened.client.get({ key: utf8(key) })).file!));
    },
    delete: async (key) => await (await map()).delete(key),
    countWrites: async (key) => (await (await map()).client.history({ key: utf8(key) })).writes.length,
    restore: async (key, timeMs) => await (await map()).restore(timeMs, { prefix: key }),
    invite: async () => await (await map()).invite(),
    waitForMembers: async (timeoutMs) =>
      await (await map()).confirmed({ signal: AbortSignal.timeout(timeoutMs) }),
    async remove(member) {
      const opened = await map();
      await opened.remove((await opened.people()).find(({ name }) => name === member)!.id);
    },
    backUp: (path) => command.backUp(path),
  };
}

export function appDoor(scene: Scene): Door {
  const tables = { [TABLE]: table({ text: anything, scan: file() }) };
  const app = defineApp({ tables, ...(scene.isEncrypted && { account: {} }) });
  const folder = scene.node.dataDirectory;
  const team = openedOnce(
    async () => (await app.resume({ folder })) ?? (await app.on({ folder }).create(TEAM)),
  );
  const notes = async () => (await team()).tables[TABLE];
  return {
    create: async () => (await team()).id,
    write: async (id, text) => await (await notes()).insert({ id, text }),
    read: async (id) => String((await (await notes()).get(id))!.text),
    list: async () => (await (await notes()).list()).map(({ id }) => id),
    async writeFile(id, content) {
      const scan = await (await team()).upload(new Blob([content]));
      await (await notes()).insert({ id, text: "file", scan });
    },
    readFile: async (id) => await bufferOf(await (await (await notes()).get(id))!.scan!.blob()),
    delete: async (id) => await (await notes()).delete(id),
    countWrites: async (id) => (await (await team()).activity({ table: TABLE, id }).ready()).entries.length,
    restore: async (id) => await (await notes()).restore(id),
    invite: async () => await (await team()).invite(),
    waitForMembers: async (timeoutMs) =>
      await (await team()).confirmed({ signal: AbortSignal.timeout(timeoutMs) }),
    async remove(member) {
      const opened = await team();
      await opened.remove((await opened.members.ready()).find(({ name }) => name === member)!.id);
    },
    backUp: (path) => commandDoor(scene).backUp(path),
  };
}

/** The team may not exist yet when its door is made. */
function openedOnce<Opened extends { close(): Promise<void> }>(
  open: () => Promise<Opened>,
): () => Promise<Opened> {
  let opening: Promise<Opened> | undefined;
  onTestFinished(async () => await (await opening)?.close());
  return () => (opening ??= open());
}

async function bufferOf(blob: Blob): Promise<Buffer> {
  return Buffer.from(await blob.arrayBuffer());
}
