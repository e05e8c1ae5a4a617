/** The command `lattice`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { TABLE, TEAM, type Door, type Scene } from "./door.ts";

export function commandDoor(scene: Scene): Door {
  const run = (...words: string[]) => scene.node.answer("--team", scene.id, ...words);
  const json = async (...words: string[]) => JSON.parse(await run(...words, "--json"));
  const lines = async (...words: string[]) =>
    (await run(...words, "--json")).split("\n").map((line) => JSON.parse(line));
  const fileWith = (content: Buffer) => {
    const path = join(temporaryDirectory(), "upload");
    writeFileSync(path, content);
    return `@${path}`;
  };
  const output = async (...words: string[]) => {
    const path = join(temporaryDirectory(), "download");
    await run(...words, "--output", path);
    return readFileSync(path);
  };

  const ofKeys = {
    write: (key, text) => run("put", key, text),
    read: (key) => run("get", key),
    list: async () => (await run("list-keys")).split("\n"),
    writeFile: (key, content) => run("put", key, fileWith(content)),
    readFile: (key) => output("get", key),
    delete: (key) => run("delete", key),
    countWrites: async (key) =>
      (await lines("store", "activity", "--key", key)).flatMap(({ changes }) => changes).length,
    restore: (key, timeMs) => run("store", "restore", new Date(timeMs).toISOString(), key, "--yes"),
  } satisfies Partial<Door>;

  const ofRows = {
    write: (id, text) => run("insert", TABLE, "--new", "--id", id, `text=${text}`),
    read: async (id) => (await json("get", TABLE, id)).row.fields.text,
    list: async () => (await json("list", TABLE)).rows.map(({ id }: { id: string }) => id),
    async writeFile(id, content) {
      await run("insert", TABLE, "--id", id, "text=file");
      await run("attach", TABLE, id, "scan", fileWith(content), "--new");
    },
    readFile: (id) => output("download", TABLE, id, "scan"),
    delete: (id) => run("delete", TABLE, id),
    countWrites: async (id) =>
      (await run("store", "activity")).split("\n").filter((line) => line.includes(id)).length,
    restore: (id) => run("restore", TABLE, id),
  } satisfies Partial<Door>;

  return {
    ...(scene.type === "rows" ? ofRows : ofKeys),
    create: () =>
      scene.isEncrypted
        ? scene.node.answer("team", "create", TEAM, "--type", scene.type)
        : scene.node.answer("store", "create", TEAM, "--root", "--type", scene.type),
    invite: () => run("peer", "invite"),
    waitForMembers: (timeoutMs) => run("store", "wait", "all", "--wait-timeout", `${timeoutMs / 1000}s`),
    remove: (member) => run("peer", "revoke", member, "--yes"),
    backUp: (path) => run("store", "export", path),
  };
}
