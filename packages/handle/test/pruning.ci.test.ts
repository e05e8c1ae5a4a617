/** Each erasure makes all members switch, which replaces the `Store` under their handles. */
import { mapOf } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { effort } from "../../../test/harness/effort.ts";
import { until } from "../../../test/harness/until.ts";
import { first, get, put, team, type } from "./team.ts";

const create = { ...type, create: true, window: "30d" };

async function withWindow() {
  const world = await team("ann", "ben");
  const anns = await world.ann.child("docs", create);
  await world.settled();
  return { ...world, anns, bens: await world.ben.child("docs", type) };
}

/** Notes the values of a stream, and how it ends. */
function record<T>(stream: AsyncIterable<T>): { values: T[]; end: unknown } {
  const seen = { values: [] as T[], end: undefined as unknown };
  const read = async (): Promise<void> => {
    for await (const value of stream) seen.values.push(value);
  };
  read().then(
    () => (seen.end = "ended"),
    (error: unknown) => (seen.end = error),
  );
  return seen;
}

describe("a child with a window", () => {
  it("is one store for admins who were apart, and keeps its window", async () => {
    const { ann, ben, part, join, settled } = await team("ann", "ben");
    await ann.setRole("ben", "admin");
    await settled();
    part("ben");
    const anns = await ann.child("docs", create);
    const bens = await ben.child("docs", { ...create, window: 30 * 86_400_000 });
    expect(bens.id).toBe(anns.id);
    join();
    await settled();
    expect((await ben.child("docs", { ...create, window: "1h" })).id).toBe(anns.id);
    await expect(bens.prune()).resolves.toBeUndefined();
  });

  it("is refused with a wrong window, and only it can be pruned, by an admin who reaches a member", async () => {
    const { ann, anns, bens, part, settled } = await withWindow();
    for (const window of ["30", "a month", 999, NaN, null as never])
      await expect(ann.createChild("other", { ...type, window })).rejects.toMatchObject({
        code: "invalid-argument",
      });
    await expect(ann.child("docs", { ...type, window: "1d" })).rejects.toThrow("pass create: true");
    await expect(ann.erase()).rejects.toThrow("it has no window");
    await expect(bens.erase()).rejects.toMatchObject({ code: "permission-denied" });
    part("ben");
    await settled();
    await expect(anns.prune()).rejects.toMatchObject({ code: "unavailable" });
    await expect(anns.prune({ force: true })).resolves.toBeUndefined();
  });

  it("keeps the writes of a device that was away during an erasure, also after a restart", async () => {
    const { ben, anns, bens, devices, part, join, settled } = await withWindow();
    await Promise.all([put(anns, "kept"), put(anns, "secret")]);
    await settled();
    part("ben");
    await put(bens, "late");
    await mapOf(anns.client).delete("secret");
    await anns.erase({ force: true });
    join();
    await settled();
    await Promise.all([ben.close(), bens.close()]);
    for (const each of [anns, await devices[1]!.open("docs", type)])
      expect(await allOf(mapOf(each.client).entries())).toEqual([
        ["kept", "v"],
        ["late", "v"],
      ]);
  });
});

describe("during switches", () => {
  it("no call fails, and no write is lost", async () => {
    const { ann, ben, anns, bens, settled } = await withWindow();
    const content = new Blob([new Uint8Array(600_000).fill(7)]);
    const file = await anns.uploadFile(content);
    await anns.client.put({ key: utf8("file"), file });
    await settled();
    let isErasing = true;
    const written = new Map<string, string>();
    const repeat = async (call: (round: number) => Promise<unknown>): Promise<void> => {
      for (let round = 0; isErasing; round++) {
        await call(round);
        await new Promise(setImmediate);
      }
    };
    const work = [[ann, anns] as const, [ben, bens] as const].flatMap(([root, docs], who) => [
      repeat((round) => put(docs, `${who}/${round}`).then(() => written.set(`${who}/${round}`, "v"))),
      repeat(() => docs.client.put({ key: utf8(`file ${who}`), file })),
      repeat(() => Promise.all([get(docs, "0/0"), docs.members(), docs.fileHolders([file])])),
      repeat(async () => expect((await root.status()).warnings).toEqual([])),
      repeat(async () => expect((await docs.downloadFile(file)).size).toBe(content.size)),
      repeat(() => docs.uploadFile(new Blob(["small"]))),
      repeat(() => root.confirmed()),
    ]);
    const erasing = async (): Promise<void> => {
      for (let count = 0; count < effort(2, 3); count++) await anns.erase().then(() => bens.confirmed());
    };
    await Promise.all([erasing().finally(() => (isErasing = false)), ...work]);
    await settled();
    for (const { client } of [anns, bens]) {
      const entries = await Promise.all(
        ["0/", "1/"].map((prefix) => allOf(mapOf(client).entries({ prefix }))),
      );
      expect(new Map(entries.flat())).toEqual(written);
    }
  });

  it("streams go on, and a watch learns of a key that the snapshot no longer has", async () => {
    const { anns, bens, part, join, settled } = await withWindow();
    await put(anns, "secret");
    await settled();
    const changes = record(mapOf(bens.client).watch());
    const members = record(bens.watchMembers());
    const holdings = record(bens.watchHoldings());
    const statuses = record(bens.watchStatus());
    await until(() => expect(changes.values).toMatchObject([{ key: "secret", value: "v" }]));
    part("ben");
    await mapOf(anns.client).delete("secret");
    await anns.erase({ force: true });
    join();
    await settled();
    await put(bens, "after");
    await anns.rename("anna");
    await until(() =>
      expect(changes.values.slice(1)).toMatchObject([
        { key: "secret", value: undefined },
        { key: "after", value: "v" },
      ]),
    );
    await until(() => expect(members.values.at(-1)!.map(({ name }) => name)).toContain("anna"));
    await settled();
    await until(async () => expect(holdings.values.at(-1)).toEqual(await first(bens.watchHoldings())));
    expect(statuses.values.flatMap(({ warnings }) => warnings).join()).not.toContain("rebuilt");
    expect([changes, members, holdings, statuses].map(({ end }) => end)).toEqual(Array(4).fill(undefined));
  });

  it("a watch that has no position yet starts again, and takes back what is gone", async () => {
    const { anns } = await withWindow();
    const map = mapOf(anns.client);
    // The first values fill several pages, so the watch is in the middle of them when the store closes.
    await Promise.all(Array.from({ length: 1_500 }, (_, at) => put(anns, `key ${at}`)));
    const watch = map.watch();
    const { key: gone } = (await watch.next()).value!;
    await map.delete(gone);
    await anns.erase();
    expect(await first(watch, ({ key }) => key === gone)).toMatchObject({ value: undefined });
  });
});

async function allOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}
