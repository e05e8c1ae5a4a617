/** A team is a root and a data child, and the calls know both by the root's name or id. */
import { concatBytes, idText, toHex, u64be } from "@lattice/model";
import type { NodeParts } from "@lattice/node";
import { describe, expect, it } from "vitest";

import { contentOf, put, putFile, readFile } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { resolveTeam } from "../src/internal.ts";
import { guest, store } from "./team.ts";

const DATA = "team/team-data";

/** Ann, with a team that has one key. */
async function founder(mesh: Mesh): Promise<Device> {
  await (await mesh.node("ann")).setName("ann");
  const ann = mesh.device("ann");
  await ann.client.node.createTeam({ name: store });
  await put(ann, "rent", "900", store);
  return ann;
}

describe("calls about data", () => {
  it("reach the data child by the team's name, its id and the start of its id", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const { root, data } = resolveTeam(ann.node, store);
    const id = idText(root.row.id);
    expect(data).toBe(ann.node.resolve(DATA));
    expect(resolveTeam(ann.node, DATA)).toEqual({ root: data, data });
    expect(await contentOf(ann, DATA)).toEqual({ rent: "900" });
    expect(ann.node.hasNoData(root)).toBe(true);

    const file = await putFile(ann, "lease", Uint8Array.of(1, 2, 3), id);
    const { digest } = await ann.client.store.digest({ store: DATA });
    for (const text of [store, id, id.slice(0, 8)]) {
      expect(await readFile(ann, file, text)).toEqual(Uint8Array.of(1, 2, 3));
      expect((await ann.client.store.listFiles({ store: text })).fileCount).toBe(1);
      expect((await ann.client.store.digest({ store: text })).digest).toEqual(digest);
    }
  });
});

describe("calls about the whole team", () => {
  it("wait for a write of its data, and for its file", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const ben = await guest(mesh);
    const wait = { store, members: ["ben"], oneWrite: true, timeoutMs: 5_000n };
    const file = await putFile(ann, "lease", Uint8Array.of(1), store);
    await ann.client.store.wait({ ...wait, files: [file] });
    expect(await ben.client.store.listFiles({ store })).toMatchObject({ hereCount: 1 });

    await ben.stop();
    await put(ann, "rent", "950", store);
    await expect(ann.client.store.wait(wait)).rejects.toThrow("written here, held by 1 of 2");
    await expect(ann.client.store.wait({ ...wait, oneWrite: false })).rejects.toThrow(
      "the writes are held by 1",
    );
    expect(await ann.client.store.receipts({ store })).toMatchObject({ unconfirmedCount: 1n, children: [] });
  });

  it("count, find, check and rebuild the writes of both stores", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const calls = ann.client.store;
    const before = await calls.status({ store });
    await putFile(ann, "lease", Uint8Array.of(1), store);
    const [root, data] = [store, DATA].map((name) => ann.node.open(name).history.local);
    const intentionCount = BigInt(root!.summary().count + data!.summary().count);
    const { stateDigest, window } = await calls.status({ store: DATA });

    const status = await calls.status({ store });
    expect(status).toMatchObject({ intentionCount, stateDigest, window, memberCount: 1 });
    expect(status.fingerprint).not.toEqual(before.fingerprint);
    const { tips } = await calls.tips({ store });
    expect(tips).toHaveLength(root!.tips().length + data!.tips().length);
    for (const { id } of tips) expect((await calls.intention({ store, prefix: toHex(id) })).id).toEqual(id);
    expect(await calls.checkFiles({ store })).toMatchObject({ fileCount: 1 });
    expect(await calls.verify({ store })).toMatchObject({
      intentionCount,
      stateDigest,
      childCount: 0,
      problems: [],
    });
    expect(await calls.rebuild({ store })).toMatchObject({ intentionCount, stateDigest });
  });

  it("fetch its data whatever children a node has chosen", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann").then(() => mesh.device("ann"));
    await ann.client.store.create({ name: store });
    const ben = await guest(mesh);
    await ben.client.store.syncChildren({ store, pattern: "none" });
    await ann.client.store.create({ name: "team-data", parent: store });
    await put(ann, "rent", "900", store);
    await ben.client.store.sync({ store });
    expect(await contentOf(ben, store)).toEqual({ rent: "900" });
  });

  it("copy its data if the copy goes below another store", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    await ann.client.store.copy({ store, name: "ours", parent: store });
    expect(await contentOf(ann, "ours")).toEqual({ rent: "900" });
  });
});

describe("the inner stores", () => {
  it("are not listed, and their children belong to the team", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const calls = ann.client.store;
    const { id } = await calls.resolve({ store });
    await calls.create({ name: "photos", parent: DATA });
    const namesOf = async (inner: boolean) =>
      (await calls.list({ inner })).stores.map(({ name }) => name).sort();

    expect((await calls.list({})).stores).toMatchObject([{ id }, { name: "photos", parentId: id }]);
    expect(await namesOf(true)).toEqual(["my-account", "photos", "team", "team-data"]);
    await calls.destroy({ store });
    expect(await namesOf(false)).toEqual(["photos", "team"]);
  });

  it("have the id of their team in events", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const { id } = await ann.client.store.resolve({ store });
    const resume = concatBytes(u64be(ann.node.startedMs), u64be(0));
    const opened = `store ${idText(ann.node.resolve(DATA).row.id)} is open`;
    for await (const { text, storeId } of ann.client.node.events({ resume })) {
      if (text !== opened) continue;
      expect(storeId).toEqual(id);
      break;
    }
  });

  it("report their problem as that of the team, whose calls never fall to the root", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const data = ann.node.resolve(DATA);
    ann.node.service(Catalog).put({ ...data, store: undefined, problem: "the disk has failed" });
    const problem = "its data is not open: the disk has failed";
    expect((await ann.client.store.list({})).stores).toMatchObject([{ name: store, problem }]);
    await expect(put(ann, "rent", "1", store)).rejects.toThrow(
      "the team's data is not open: the disk has failed",
    );
    ann.node.service(Catalog).put(data);
  });
});

/** Lets a test close a store in the eyes of the calls. */
class Catalog {
  readonly put: NodeParts["catalog"]["put"];

  constructor({ catalog }: NodeParts) {
    this.put = (entry) => catalog.put(entry);
  }
}
