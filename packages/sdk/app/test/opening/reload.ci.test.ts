/** Ben's page closes and opens again. Its query must then agree with a plain filter and sort of all rows. */
import { LocalDevice } from "@lattice/handle/host";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, feedOf, table, type Team } from "../../src/index.ts";
import { teamOver } from "../../src/open-team.ts";
import { parsePreview, type SavedPreview } from "../../src/preview/saved-preview.ts";
import { TableSchema } from "../../src/schema/table-schema.ts";
import { MESH_OPTIONS } from "../mesh-app.ts";

const tablesWith = (rank: number) => ({
  tasks: table({ rank: z.number().default(rank) }),
  notes: table({ text: z.string() }),
});
type Tables = ReturnType<typeof tablesWith>;
type Scene = Awaited<ReturnType<typeof scene>>;

const app = defineApp({ tables: tablesWith(50), window: "30d" });
const FIRST = { where: { rank: { lt: 100 } }, orderBy: "rank", limit: 3 } as const;
const plain = (rows: readonly { id: string; rank: number }[]): string[] =>
  rows.map(({ id, rank }) => `${id} ${rank}`);

async function scene({ isEncrypted = false } = {}) {
  const mesh = new Mesh(MESH_OPTIONS);
  const page = new EventTarget();
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  onTestFinished(async () => {
    vi.unstubAllGlobals();
    await mesh[Symbol.asyncDispose]();
  });
  const deviceOf = (name: string) =>
    new LocalDevice({
      start: async () => ({ node: mesh.device(name).node, close: async () => undefined }),
      erase: () => undefined,
    });
  for (const name of ["ann", "ben", "cara"]) await (await mesh.node(name)).setName(name);
  await mesh
    .device("ann")
    .node.createStore({ name: "team", type: "core:rows", parent: undefined, isEncrypted });
  const ann = (await app.resume({ device: deviceOf("ann") }))!;
  await ann.transaction(() => {
    for (let rank = 10; rank < 40; rank++) void ann.tables.tasks.insert({ id: `r${rank}`, rank });
  });
  await ann.tablesStore.client.insert({ table: "tasks", id: "unranked", fields: "{}" });
  const cara = await app.join(await ann.invite(), { device: deviceOf("cara") });
  await (await app.join(await ann.invite(), { device: deviceOf("ben") })).close();
  const store = () => mesh.device("ben").node.open("app-tables");
  const saved: { preview?: SavedPreview | undefined } = {};

  async function open(tables: Tables = app.schema.tables) {
    await mesh.pass(5_000);
    const device = deviceOf("ben");
    const plainTeam = (await app.resume({ device }))!;
    const streams = vi.spyOn(store().state!, "subscribe").mockClear();
    const options = {
      device,
      schemas: Object.keys(tables).map((name) => new TableSchema(name, tables)),
      previews: {
        read: async () => saved.preview,
        write: (text?: string) => void (saved.preview = parsePreview(text)),
      },
      presence: undefined,
      window: undefined,
      signal: undefined,
    };
    const team = (await teamOver(plainTeam, options, saved.preview)) as unknown as Team<{ tables: Tables }>;
    return {
      ...team.tables,
      /** The tables of the queries that the node was asked for. */
      loaded: () =>
        streams.mock.calls.flatMap(([, request]) =>
          (request as { queries: { table: string }[] }).queries.map((query) => query.table),
        ),
      async [Symbol.asyncDispose]() {
        page.dispatchEvent(new Event("pagehide"));
        await Promise.all([team.close(), plainTeam.close()]);
      },
    };
  }

  async function reload(tables?: Tables) {
    await using opened = await open(tables);
    const live = opened.tasks.query(FIRST);
    expect(live.getSnapshot().isReady).toBe(false);
    const shown = await live.ready();
    const hasScanned = opened.loaded().length > 0;
    const all = await opened.tasks.list({ orderBy: "id" });
    expect(plain(shown)).toEqual(
      plain(
        all
          .filter(({ rank }) => rank < 100)
          .sort((a, b) => a.rank - b.rank)
          .slice(0, 3),
      ),
    );
    return { first: shown[0]?.id, hasScanned };
  }

  return { mesh, ann, cara, store, saved, open, reload };
}

function deleteFirst({ ann }: Scene, count: number): Promise<unknown> {
  return ann.transaction(() => {
    for (let at = 0; at < count; at++) void ann.tables.tasks.delete(`r${10 + at}`);
  });
}

describe("a reload", () => {
  it("scans only when its spare rows have run out", async () => {
    const all = await scene();
    const { ann, mesh, store, reload } = all;
    expect(await reload()).toEqual({ first: "r10", hasScanned: true });
    expect(await reload()).toEqual({ first: "r10", hasScanned: false });
    await deleteFirst(all, 5);
    expect(await reload()).toEqual({ first: "r15", hasScanned: false });
    await ann.tables.tasks.update("r39", { rank: 0 });
    await store().reproject();
    expect(await reload()).toEqual({ first: "r39", hasScanned: false });
    mesh.device("ben").machine.crash({ machine: false });
    await ann.tables.tasks.update("r39", { rank: 90 });
    await mesh.node("ben");
    expect(await reload()).toEqual({ first: "r15", hasScanned: false });
    mesh.device("ben").losePower();
    await mesh.node("ben");
    expect(await reload()).toEqual({ first: "r15", hasScanned: false });
    await deleteFirst(all, 13);
    expect(await reload()).toEqual({ first: "r23", hasScanned: true });
  });

  it.each<[string, (ann: Scene["ann"]) => Promise<unknown>]>([
    ["removal", (ann) => ann.remove("cara", { force: true })],
    ["lower role", (ann) => ann.setRole("cara", "reader")],
  ])("drops a saved row that a %s has cut", async (_, cut) => {
    const { mesh, ann, cara, reload } = await scene();
    const devices = [mesh.device("ann"), mesh.device("ben"), mesh.device("cara")] as const;
    mesh.cut(...devices);
    await cara.tables.tasks.insert({ id: "cut", rank: 0 });
    expect((await reload()).first).toBe("cut");
    await cut(ann);
    mesh.heal(...devices);
    await mesh.pass(60_000);
    expect(await reload()).toEqual({ first: "r10", hasScanned: true });
  });

  it("shows an earlier write whose key has come late", async () => {
    const { mesh, ann, store, reload } = await scene({ isEncrypted: true });
    const devices = [mesh.device("ann"), mesh.device("ben"), mesh.device("cara")] as const;
    await mesh.pass(5_000);
    mesh.cut(...devices);
    // An invite makes a new key.
    await ann.invite();
    await ann.tables.tasks.insert({ id: "locked", rank: 0 });
    const { history } = devices[0].node.open("app-tables");
    for await (const batch of (await history.local.export([])).batches()) await store().ingest(batch);
    expect((await reload()).first).toBe("r10");
    mesh.heal(...devices);
    await mesh.pass(60_000);
    expect(await reload()).toEqual({ first: "locked", hasScanned: true });
  });

  it("loads again after each switch to a snapshot that has erased a row", async () => {
    const { ann, reload } = await scene();
    await reload();
    for (const rank of [10, 11]) {
      await ann.tables.tasks.delete(`r${rank}`);
      await ann.tablesStore.erase({ force: true });
      expect(await reload()).toEqual({ first: `r${rank + 1}`, hasScanned: true });
    }
    expect(await reload()).toEqual({ first: "r12", hasScanned: false });
  });

  it("has no preview once the device is removed", async () => {
    const { mesh, ann, saved, open } = await scene();
    {
      await using opened = await open();
      await opened.tasks.query(FIRST).ready();
      await ann.remove("ben", { force: true });
      await mesh.pass(60_000);
    }
    expect(saved.preview).toBeUndefined();
  });

  it("loads again if the schema has another default", async () => {
    const { reload } = await scene();
    await reload();
    expect(await reload(tablesWith(1))).toEqual({ first: "unranked", hasScanned: true });
  });

  it("loads again after a preview with a wrong position", async () => {
    const { ann, saved, reload } = await scene();
    await reload();
    for (const [at, position] of ["", "no hex", "00".repeat(16)].entries()) {
      saved.preview = { ...saved.preview!, position };
      await ann.tables.tasks.delete(`r${10 + at}`);
      expect(await reload()).toEqual({ first: `r${11 + at}`, hasScanned: true });
    }
  });

  it("continues a search from its saved rows", async () => {
    const { open } = await scene();
    const visit = async () => {
      await using opened = await open();
      await opened.notes.query({ where: { text: { search: "a" } } }).ready();
      await opened.notes.query({ where: { $or: [{ text: { words: "a" } }] } }).ready();
      return opened.loaded();
    };
    await visit();
    expect(await visit()).toEqual([]);
  });

  it("finds the newest page of a feed in the preview, and nothing of where it was scrolled to", async () => {
    const { open, saved } = await scene();
    const options = { orderBy: "rank", pageSize: 2, maxRows: 4 } as const;
    {
      await using opened = await open();
      const feed = feedOf(opened.tasks, options);
      await feed.ready();
      await until(() => {
        feed.loadOlder();
        return feed.getSnapshot().hasNewer;
      });
      await opened.tasks.list();
    }
    // The first page, and the window that has grown from it. The window after those is left out.
    expect(Object.keys(saved.preview!.queries)).toHaveLength(2);
    await using opened = await open();
    const { value, isPreview, hasOlder } = feedOf(opened.tasks, options).getSnapshot();
    expect([plain(value), isPreview, hasOlder]).toEqual([["r10 10", "r11 11"], true, true]);
  });

  it("finds a query in the preview that has got all its rows from a longer one", async () => {
    const { open, saved } = await scene();
    await using opened = await open();
    for (const [at, limit] of [20, 3].entries()) {
      await opened.tasks.query({ ...FIRST, limit }).ready();
      await until(() => expect(Object.keys(saved.preview?.queries ?? {})).toHaveLength(at + 1));
    }
  });

  it("continues a query that begins late only if it has missed nothing", async () => {
    const { ann, open } = await scene();
    const visit = async (isDuringLoad: boolean) => {
      await using opened = await open();
      const first = opened.tasks.query(FIRST).ready();
      await (isDuringLoad ? Promise.resolve() : first);
      return [(await opened.notes.query().ready()).length, opened.loaded()];
    };
    await visit(false);
    for (const [count, isDuringLoad] of [false, true].entries()) {
      expect(await visit(isDuringLoad)).toEqual([count, []]);
      await ann.tables.notes.insert({ text: "new" });
      expect(await visit(isDuringLoad)).toEqual([count + 1, ["notes"]]);
    }
  });
});
