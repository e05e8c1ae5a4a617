import type { Store } from "@lattice/kernel";
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { say, utf8 } from "@lattice/model";
import { Refusal, type StoreType } from "@lattice/store";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, get, put, share } from "../../../../test/harness/nodes/steps.ts";

const notes: StoreType<KvStoreClient> = { ...kvstore, type: "acme:notes", schema: 1 };

/** Refuses the values that have more than one letter. */
const stricter: StoreType<KvStoreClient> = {
  ...notes,
  apply(tx, op) {
    if (op.payload.writes[0].value.length > 1) throw new Refusal("too long");
    return notes.apply(tx, op);
  },
};

const ADVICE = "this code gives earlier writes other results";

async function team(mesh: Mesh, fillerCount = 0) {
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const hers = await createRoot(ann);
  await put(hers, "k", "long");
  const filler = kvstore.payload.create({ writes: [{ key: utf8("f"), value: utf8("f") }] }) as object;
  await Promise.all(Array.from({ length: fillerCount }, () => hers.submit(filler)));
  await share(ann, hers, ben);
  return { ann, ben };
}

const isPaused = (store: Store): boolean => store.gate.find("needs-update") !== undefined;

describe("a node whose code gives earlier writes other results", () => {
  it("warns, and accepts them in a rebuild", async () => {
    await using mesh = new Mesh({ types: [notes] });
    await (await team(mesh)).ann.close();
    const ann = await mesh.node("ann", { types: [stricter] });
    await expect(get(ann.open("notes"), "k")).rejects.toThrow(ADVICE);
    expect(
      ann
        .warnings()
        .map((each) => say(each))
        .join(),
    ).toContain(ADVICE);
    await ann.rebuild(ann.entries()[0]!);
    expect(await get(ann.open("notes"), "k")).toBeUndefined();
  });

  it("advises a rebuild, and blames neither its software nor a member", async () => {
    await using mesh = new Mesh({ types: [notes] });
    await (await team(mesh)).ann.close();
    const ann = await mesh.node("ann", { types: [stricter] });
    const [synced] = await ann.sync(ann.open("notes"));
    expect(say(synced!.error)).toContain("paused on this device");
    const attention = JSON.stringify(
      await mesh.device("ann").client.node.attention({}),
      (_, value: unknown) => (typeof value === "bigint" ? String(value) : value),
    );
    expect(attention).toContain("rebuild the store");
    expect(attention).not.toContain("software");
  });

  it("follows an admin who upgrades and accepts them", async () => {
    await using mesh = new Mesh({ types: [notes] });
    for (const node of Object.values(await team(mesh))) await node.close();
    const types = [{ ...stricter, schema: 2 }];
    const ann = await mesh.node("ann", { types });
    const ben = await mesh.node("ben", { types });
    const hers = ann.open("notes");
    const his = ben.open("notes");
    await ann.sync(hers);
    await expect(ann.upgrade(hers)).rejects.toThrow(ADVICE);
    expect([isPaused(his), hers.system.schemaNow()]).toEqual([true, 1]);
    const { store: calls } = mesh.device("ann").client;
    expect(await calls.upgrade({ store: "notes", acceptChanges: true })).toMatchObject({ schemaTo: 2 });
    await mesh.until(() => !isPaused(his));
    expect([await get(hers, "k"), await get(his, "k")]).toEqual([undefined, undefined]);
  });

  it("finds that out in a long log when a member has another state, and that member goes on", async () => {
    await using mesh = new Mesh({ types: [notes] });
    const { ann, ben } = await team(mesh, 1_000);
    await ann.close();
    const changed = await mesh.node("ann", { types: [stricter] });
    const hers = changed.open("notes");
    const his = ben.open("notes");
    expect(isPaused(hers)).toBe(false);
    await put(his, "other", "long too");
    await changed.sync(hers);
    await mesh.until(() => isPaused(hers));
    await his.checkCode();
    expect(await get(his, "other")).toBe("long too");
  });
});
