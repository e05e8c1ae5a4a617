/** The script that Swift and Kotlin run. `pnpm soak bindings` runs it in their engines. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { beforeAll, expect, it } from "vitest";
import { bundleScript } from "../../scripts/package/bundle-bindings.ts";
import { BareEngine } from "../bindings/bare-engine.ts";
import { previousPackages } from "../harness/releases/index.ts";
import { suiteDirectory, temporaryDirectory } from "../harness/temporary-directory.ts";
import { KeeperForPages } from "../web/keeper-for-pages.ts";

const SCHEMA = {
  tables: { todos: { fields: { title: "string", tags: "set", photo: "file", after: "ref todos?" } } },
  account: { keeper: null, tables: {} },
};

const folder = suiteDirectory();
const keeper = new KeeperForPages();

beforeAll(async () => void (await bundleScript(folder)));

async function start(database: string, scripts = folder) {
  const engine = new BareEngine(readFileSync(join(scripts, "lattice.js"), "utf8"), database);
  const { object: app } = await engine.call(0, "start", [SCHEMA, { keyStore: true }]);
  return { engine, app };
}

// Ann's first script writes her database. After a kill, today's goes on through an erasure, an export and a recovery.
it("shares a team that began with the script of the previous release", async () => {
  const scripts = join(previousPackages(["bindings"]), "node_modules/@lattice/bindings/dist/kotlin");
  const place = temporaryDirectory();
  let ann = await start(join(place, "ann.db"), scripts);
  const ben = await start(join(place, "ben.db"));
  let { object: anns } = await ann.engine.call(ann.app, "create", [
    { name: "équipe", token: keeper.token() },
  ]);
  const { object: bens, name } = await ben.engine.call(ben.app, "join", [
    await ann.engine.call(anns, "invite"),
  ]);
  expect(name).toBe("équipe");

  await ann.engine.call(ann.app, "device.suspend");
  const bytes = new Uint8Array(1_500_000).fill(7);
  const photo = await ann.engine.call(anns, "upload", [{ name: "a", type: "image/png" }], { bytes });
  const id = await ann.engine.call(anns, "tables.todos.insert", [
    { title: "🕊", tags: ["a"], photo, after: null },
  ]);
  const keys = await ann.engine.call(anns, "keys", ["settings", { create: true }]);
  await ann.engine.call(keys.object, "set", ["colour", "blue"]);
  await ann.engine.call(anns, "status", [], { test: ({ isOnline, isSaved }) => !isOnline && !isSaved });
  ann.engine.kill();
  ann = await start(join(place, "ann.db"));
  ({ object: anns } = await ann.engine.call(ann.app, "resume"));
  await ann.engine.call(anns, "confirmed");

  const rows = await ben.engine.call(bens, "tables.todos.query", [], { test: (all) => all.length > 0 });
  expect(rows).toMatchObject([
    { id, title: "🕊", tags: ["a"], photo, $author: { isMe: false }, $conflicts: {} },
  ]);
  expect(Buffer.from(await ben.engine.call(bens, "download", [photo])).equals(bytes)).toBe(true);
  await ben.engine.call(bens, "synced");
  const { object: bensKeys } = await ben.engine.call(bens, "keys", ["settings", {}]);
  expect(await ben.engine.call(bensKeys, "live")).toEqual({ colour: "blue" });
  await expect(ben.engine.call(bens, "invite")).rejects.toMatchObject({ code: "permission-denied" });

  const notice = ben.engine.call(bens, "notices");
  await ann.engine.call(anns, "notify", [
    [(await ben.engine.call(bens, "me")).id],
    { title: "🕊", body: null, url: "/a" },
  ]);
  expect(await notice).toMatchObject({
    title: "🕊",
    url: "/a",
    from: { isMe: false },
    written: expect.any(Number),
  });

  await ann.engine.call(anns, "tablesStore.erase");
  await ann.engine.call(anns, "tables.todos.update", [id, { title: "later" }]);
  await ben.engine.call(bens, "tables.todos.row", [id], { test: ({ title }) => title === "later" });
  await ann.engine.call(anns, "remove", [(await ben.engine.call(bens, "me")).key]);
  const cara = await start(join(place, "cara.db"));
  const { object: caras } = await cara.engine.call(cara.app, "join", [await ann.engine.call(anns, "invite")]);
  await cara.engine.call(caras, "tables.todos.row", [id], { test: (row) => row?.title === "later" });

  const phrase = await ann.engine.call(ann.app, "account.showPhrase");
  await ann.engine.call(ann.app, "account.confirmPhrase", [phrase]);
  await ann.engine.call(ann.app, "account.isSaved", [], { test: (isSaved) => isSaved });
  const exported = await ann.engine.call(ann.app, "account.export");
  expect(String.fromCharCode(exported[0], exported[1])).toBe("PK");
  const ended = ann.engine.call(anns, "notices").catch((error: unknown) => error);
  await ann.engine.call(ann.app, "account.signOut");
  expect(await ended).toMatchObject({ code: "closed" });
  expect(await ann.engine.call(ann.app, "resume")).toBe(null);
  expect(await ann.engine.call(ann.app, "recover", [{ phrase, keeper: keeper.token() }])).toEqual([]);
  ({ object: anns } = await ann.engine.call(ann.app, "resume"));
  expect(await ann.engine.call(anns, "tables.todos.list")).toMatchObject([{ title: "later" }]);
  expect([...ann.engine.logged, ...ben.engine.logged]).toEqual([
    expect.stringContaining("a keeper may hold erased files"),
  ]);
});

it("opens a database of version 1, with its account, rows, keys and files", async () => {
  const path = join(temporaryDirectory(), "lattice.db");
  writeFileSync(path, gunzipSync(readFileSync(join(import.meta.dirname, "../bindings/native-1.db.gz"))));
  const { engine, app } = await start(path);
  await engine.call(app, "device.suspend");
  const { object: team } = await engine.call(app, "resume");
  await engine.call(team, "tables.todos.insert", [{ title: "today", tags: [] }]);
  const rows = await engine.call(team, "tables.todos.list", [{ orderBy: "title" }]);
  expect(rows).toMatchObject([{ title: "confirmed", tags: ["a"] }, { title: "offline" }, { title: "today" }]);
  expect(String(Buffer.from(await engine.call(team, "download", [rows[0].photo])))).toBe("content");
  const keys = await engine.call(team, "keys", ["settings", {}]);
  expect(await engine.call(keys.object, "get", ["colour"])).toBe("blue");
  expect(await engine.call(app, "account.status")).toMatchObject({ teams: [{ name: "home" }] });
});
