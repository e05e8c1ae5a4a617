/** Each built-in type in a store with a window, between whole nodes. Through the API, in simulated time. */
import { counter, CountersClient } from "@lattice/counter";
import { kvstore, KvStoreClient, kvstoreV1 } from "@lattice/kvstore";
import { list, ListsClient } from "@lattice/list";
import { logstore, LogStoreClient } from "@lattice/logstore";
import { toHex, utf8 } from "@lattice/model";
import { rows, RowsClient, rowsV1 } from "@lattice/rows";
import { set, SetsClient } from "@lattice/set";
import type { Methods, ServiceClass, StoreType } from "@lattice/store";
import { documents, DocumentsClient } from "@lattice/yjs";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { methodsOf } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { digestOf, found, pruneAll, SMALL_LIMITS, WINDOW_MS, type Play } from "./scene.ts";

const HALF_YEAR_MS = 183 * 86_400_000;
const PRUNED = { store: "pruned" };
const name = "n";
const key = utf8("k");
const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

/** Ann owns the root `team`, and Ben is a writer. */
async function withTeam(types: StoreType[], play: Play): Promise<void> {
  await using mesh = new Mesh({ ...SMALL_LIMITS, types });
  await play(mesh, ...(await found(mesh, ["writer"])));
}

function methods<Client>(device: Device, service: ServiceClass<Client>, store = "pruned"): Methods<Client> {
  return methodsOf(device, { store, service });
}

function createPruned({ client }: Device, { type }: StoreType): Promise<unknown> {
  return client.store.create({ name: "pruned", parent: "team", type, windowMs: BigInt(WINDOW_MS) });
}

interface Story<Client> {
  /** Ann writes this, and Ben gets it. */
  readonly shared: (on: Methods<Client>) => Promise<unknown>;
  /** Ben writes this offline, and returns a year later. */
  readonly late: (on: Methods<Client>) => Promise<unknown>;
  /** Ann writes this before each of her two checkpoints. */
  readonly meanwhile: (on: Methods<Client>, round: number) => Promise<unknown>;
  readonly shown: (on: Methods<Client>) => Promise<unknown>;
  readonly expected: unknown;
}

/** Plays the story in a store with a window, and in one without. */
function story<Client>(
  title: string,
  type: StoreType,
  service: ServiceClass<Client>,
  steps: Story<Client>,
): void {
  const inBoth = async <T>(member: Device, step: (on: Methods<Client>) => Promise<T>): Promise<T[]> => [
    await step(methods(member, service, "pruned")),
    await step(methods(member, service, "whole")),
  ];
  it(`${type.type}: ${title}`, () =>
    withTeam([...new Set([kvstore, type])], async (mesh, ann, ben) => {
      await createPruned(ann, type);
      await ann.client.store.create({ name: "whole", parent: "team", type: type.type });
      await inBoth(ann, steps.shared);
      await mesh.pass(3_000);
      await ann.stop();
      await inBoth(ben, steps.late);
      await ben.stop();
      for (const round of [1, 2]) {
        mesh.skip(HALF_YEAR_MS);
        await ann.start();
        await inBoth(ann, (on) => steps.meanwhile(on, round));
        await pruneAll(mesh, ann, "pruned");
        expect(ann.node.open("pruned").log.head.wseq).toBe(1);
        await ann.stop();
      }
      for (const member of [ann, ben]) await member.start();
      // The second time, a checkpoint covers the late writes too.
      for (const settle of [() => Promise.resolve(), () => pruneAll(mesh, ann, "pruned")]) {
        await settle();
        await mesh.pass(5_000);
        for (const member of [ann, ben]) {
          expect(await inBoth(member, steps.shown)).toEqual([steps.expected, steps.expected]);
          expect((await member.client.store.verify(PRUNED)).problems).toEqual([]);
        }
        expect(digestOf(ben, "pruned")).toBe(digestOf(ann, "pruned"));
      }
    }));
}

story("a late clear removes only what it saw", set, SetsClient, {
  shared: (on) => on.add({ name, elements: ["seen", "added again"] }),
  late: (on) => on.clear({ name }),
  meanwhile: (on, round) => on.add({ name, elements: [round === 1 ? "added again" : "new"] }),
  shown: async (on) => (await on.list({ name })).elements,
  expected: ["added again", "new"],
});

story("a late reset takes back only what it saw", counter, CountersClient, {
  shared: (on) => on.add({ name, amount: 100n }),
  late: async (on) => [
    await on.add({ name, amount: 20n }),
    await on.reset({ name }),
    await on.add({ name, amount: 10n }),
  ],
  meanwhile: (on, round) => on.add({ name, amount: BigInt(round) }),
  shown: async (on) => (await on.get({ name })).value,
  expected: 13n,
});

story("a late move finds its item, unless that was removed", list, ListsClient, {
  shared: (on) => on.append({ name, values: ["a", "b", "c", "d"].map(utf8) }),
  late: async (on) => [await on.move({ name, index: 3, to: 0 }), await on.move({ name, index: 2, to: 0 })],
  meanwhile: (on, round) =>
    round === 1 ? on.remove({ name, index: 1 }) : on.set({ name, index: 2, value: utf8("D") }),
  shown: async (on) => (await on.list({ name })).items.map(({ value }) => text(value)),
  expected: ["D", "a", "c"],
});

story("a late snapshot replaces only the updates that it saw", documents, DocumentsClient, {
  shared: (on) => on.append({ name, text: "shared" }),
  late: async (on) => [await on.insert({ name, position: 0, text: "late " }), await on.compact({ name })],
  meanwhile: (on, round) => on.append({ name, text: ` ${round}` }),
  shown: async (on) => (await on.text({ name })).text,
  expected: "late shared 1 2",
});

story("a late entry appears at its time", logstore, LogStoreClient, {
  shared: (on) => on.append({ content: utf8("shared") }),
  late: (on) => on.append({ content: utf8("late") }),
  meanwhile: (on, round) => on.append({ content: utf8(`${round}`) }),
  shown: async (on) => (await on.read({})).entries.map(({ content }) => text(content)),
  expected: ["shared", "late", "1", "2"],
});

const writesOf = (values: Record<string, string>) => ({
  writes: Object.entries(values).map(([at, value]) => ({
    key: utf8(at),
    value: utf8(value),
    delete: value === "",
  })),
});

story("late writes conflict with covered ones, and outlive a deletion", kvstore, KvStoreClient, {
  shared: (on) => on.batch(writesOf({ k: "first", deleted: "first", revived: "first", gone: "first" })),
  late: (on) => on.batch(writesOf({ k: "late", deleted: "", revived: "late" })),
  meanwhile: (on, round) => on.batch(writesOf({ k: `${round}`, revived: "", gone: "" })),
  shown: async (on) => ({
    entries: (await on.list({})).entries.map((entry) => `${text(entry.key)}=${text(entry.value)}`),
    heads: (await on.inspect({ key })).heads.map(({ value }) => text(value)),
    latest: (await on.history({ key, limit: 1 })).writes.map(({ value }) => text(value)),
  }),
  expected: { entries: ["k=2", "revived=late"], heads: ["2", "late"], latest: ["2"] },
});

const row = { table: "t", id: "a" };
const tagged = (on: Methods<RowsClient>, fields: string, tags: { add?: string[]; remove?: string[] }) =>
  on.write({
    changes: [
      rowsV1.Change.create({
        ...row,
        kind: rowsV1.Change_Kind.UPSERT,
        fields,
        sets: [{ field: "tags", ...tags }],
      }),
    ],
  });

story("a late edit brings back a whole deleted row", rows, RowsClient, {
  shared: (on) => tagged(on, '{"title":"first","rank":1}', { add: ['"x"', '"y"', '"z"'] }),
  late: (on) => tagged(on, '{"title":"late"}', { remove: ['"x"', '"y"'] }),
  meanwhile: (on, round) =>
    round === 1 ? tagged(on, '{"title":"ann"}', { remove: ['"y"'] }) : on.delete(row),
  shown: async (on) =>
    (await on.list({ table: "t", where: '{"rank":1}' })).rows.map(({ fields, conflicts }) => [
      JSON.parse(fields) as unknown,
      conflicts.flatMap(({ versions }) => versions.map(({ value }) => value)),
    ]),
  expected: [[{ title: "ann", rank: 1, tags: ["z"] }, ['"ann"', '"late"']]],
});

/** `leak` writes "kept" and secrets, and deletes the secrets. */
function erasure<Client>(
  type: StoreType,
  service: ServiceClass<Client>,
  steps: Record<"leak" | "shown", (on: Methods<Client>) => Promise<unknown>> & { expected: unknown },
): void {
  it(`${type.type}: an erasure takes what was deleted`, () =>
    withTeam([...new Set([kvstore, type])], async (mesh, ann, ben) => {
      await createPruned(ann, type);
      await mesh.pass(3_000);
      await steps.leak(methods(ben, service));
      await mesh.pass(3_000);
      await ann.client.store.erase(PRUNED);
      await mesh.pass(2 * WINDOW_MS);
      const { intentionCount, window } = await ann.client.store.status(PRUNED);
      await ann.client.store.erase(PRUNED);
      expect(await ann.client.store.status(PRUNED), "a second one writes nothing").toMatchObject({
        intentionCount,
        window: { coveredCount: window!.coveredCount },
      });
      await mesh.pass(2 * WINDOW_MS);
      for (const member of [ann, ben]) {
        expect(await steps.shown(methods(member, service))).toEqual(steps.expected);
        expect((await member.client.store.verify(PRUNED)).problems).toEqual([]);
      }
      for (const member of [ann, ben]) {
        const bytes = await member.diskText();
        expect([bytes.includes("kept"), bytes.match(/secret-\w+/g)]).toEqual([true, null]);
      }
    }));
}

erasure(set, SetsClient, {
  leak: async (on) => [
    await on.add({ name, elements: ["kept", "secret-a"] }),
    await on.remove({ name, elements: ["secret-a"] }),
  ],
  shown: async (on) => (await on.list({ name })).elements,
  expected: ["kept"],
});

erasure(list, ListsClient, {
  leak: async (on) => [
    await on.append({ name, values: ["secret-a", "secret-b"].map(utf8) }),
    await on.remove({ name, index: 0 }),
    await on.set({ name, index: 0, value: utf8("kept") }),
  ],
  shown: async (on) => (await on.list({ name })).items.map(({ value }) => text(value)),
  expected: ["kept"],
});

/** The updates that write "kept secret-…", and then delete the secret. */
function edits(secret: string): Uint8Array[] {
  const doc = new Y.Doc();
  const updates = [] as Uint8Array[];
  doc.on("update", (update: Uint8Array) => updates.push(update));
  doc.getText("text").insert(0, `kept ${secret}`);
  doc.getText("text").delete(4, secret.length + 1);
  return updates;
}

erasure(documents, DocumentsClient, {
  async leak(on) {
    for (const update of edits("secret-a")) await on.push({ name, update });
  },
  shown: async (on) => (await on.text({ name, field: "text" })).text,
  expected: "kept",
});

erasure(rows, RowsClient, {
  async leak(on) {
    const gone = { ...row, id: "gone" };
    const reborn = { ...row, id: "reborn" };
    for (const each of [row, gone, reborn]) {
      const sets = [{ field: "tags", add: each === row ? [] : ['"secret-tag"'] }];
      const fields = JSON.stringify({ title: each === row ? "kept" : `secret-${each.id}` });
      await on.write({
        changes: [rowsV1.Change.create({ ...each, kind: rowsV1.Change_Kind.INSERT, fields, sets })],
      });
      for (const update of edits(`secret-text_${each.id}`).slice(0, each === row ? 2 : 1))
        await on.pushText({ ...each, field: "body", update });
    }
    for (const each of [gone, reborn]) await on.delete(each);
    await on.write({
      changes: [rowsV1.Change.create({ ...reborn, kind: rowsV1.Change_Kind.INSERT, fields: "{}" })],
    });
  },
  shown: async (on) => (await on.list({ table: "t" })).rows.map(({ id, fields }) => `${id} ${fields}`),
  expected: ['a {"title":"kept","body":"kept"}', "reborn {}"],
});

it("an erasure of rows leaves a late deletion its effect, and takes what late writes had left", () =>
  withTeam([kvstore, rows], async (mesh, ann, ben) => {
    await createPruned(ann, rows);
    const ofAnn = methods(ann, RowsClient);
    const gone = { ...row, id: "gone" };
    const [typed, deleted] = edits("secret-late") as [Uint8Array, Uint8Array];
    await tagged(ofAnn, "{}", { add: ['"secret-tag"'] });
    for (const id of ["late", "gone"]) {
      await ofAnn.write({
        changes: [rowsV1.Change.create({ ...row, id, kind: rowsV1.Change_Kind.INSERT, fields: "{}" })],
      });
      for (const update of [typed, deleted]) await ofAnn.pushText({ ...row, id, field: "body", update });
    }
    await mesh.pass(3_000);
    await ann.stop();
    await tagged(methods(ben, RowsClient), "{}", { remove: ['"secret-tag"'] });
    await methods(ben, RowsClient).delete({ ...row, id: "late" });
    await methods(ben, RowsClient).update({ ...gone, fields: '{"body":"kept secret-words"}' });
    await ben.stop();
    await ann.start();
    await tagged(methods(ann, RowsClient), "{}", { remove: ['"secret-tag"'] });
    await methods(ann, RowsClient).delete(gone);
    await ann.client.store.erase({ ...PRUNED, force: true });
    await ben.start();
    await mesh.pass(5_000);
    await ann.client.store.erase(PRUNED);
    await mesh.pass(2 * WINDOW_MS);
    const listed = await methods(ben, RowsClient).list({ table: "t" });
    expect(listed.rows.map(({ id, conflicts }) => [id, conflicts])).toEqual([
      ["a", []],
      ["gone", []],
    ]);
    expect((await methods(ben, RowsClient).conflicts({})).conflicts).toEqual([]);
    expect((await ann.diskText()).match(/secret-\w+/g)).toBeNull();
  }));

it("a watch that resumes from before a checkpoint gets a gap, because a deletion may be gone", () =>
  withTeam([kvstore], async (mesh, ann) => {
    const { WatchEvent_Kind: Kind } = kvstoreV1;
    await createPruned(ann, kvstore);
    const keys = methods(ann, KvStoreClient);
    const watch = async (resume?: Uint8Array): Promise<kvstoreV1.WatchEvent[]> => {
      const events: kvstoreV1.WatchEvent[] = [];
      for await (const event of keys.watch(resume ? { resume } : {}))
        if (events.push(event) && event.kind === Kind.READY) break;
      return events;
    };
    const { hash } = await keys.put({ key, value: utf8("v") });
    await pruneAll(mesh, ann, "pruned");
    const { resume } = (await watch()).at(-1)!;
    await keys.delete({ key });
    await pruneAll(mesh, ann, "pruned");
    expect((await watch(resume)).map(({ kind }) => kind)).toEqual([Kind.GAP, Kind.READY]);
    await expect(keys.getVersion({ key, version: toHex(hash) })).rejects.toThrow(
      "a checkpoint has pruned it",
    );
  }));

it("a log keeps only its last entries on every node, once a checkpoint covers the rule", () =>
  withTeam([kvstore, logstore], async (mesh, ann, ben) => {
    await createPruned(ann, logstore);
    await mesh.pass(3_000);
    const contents = async (member: Device): Promise<string> =>
      (await methods(member, LogStoreClient).read({})).entries.map(({ content }) => text(content)).join("");
    for (const letter of "abcd") await methods(ben, LogStoreClient).append({ content: utf8(letter) });
    await mesh.pass(WINDOW_MS + 1_000);
    const retain = (member: Device): Promise<unknown> => methods(member, LogStoreClient).retain({ last: 2 });
    await expect(retain(ben)).rejects.toMatchObject({ code: "permission-denied" });
    await retain(ann);
    await ann.client.store.prune(PRUNED);
    expect(await contents(ann)).toBe("abcd");
    await pruneAll(mesh, ann, "pruned");
    await mesh.pass(3_000);
    expect([await contents(ann), await contents(ben)]).toEqual(["cd", "cd"]);
  }));

it("a type with tracksSeen cannot have a window without idsInState", () =>
  withTeam([kvstore, { ...set, idsInState: undefined }], async (_, ann) => {
    await expect(createPruned(ann, set)).rejects.toThrow("not the hook idsInState");
  }));

/** Layout 1 has the names of counters in capitals. */
const oldCounter: StoreType = {
  ...counter,
  apply: (tx, op) =>
    counter.apply(tx, { ...op, payload: { ...op.payload, name: op.payload.name.toUpperCase() } }),
};

async function updateAfterCheckpoint(mesh: Mesh, newCounter: StoreType): Promise<void> {
  const ann = mesh.device("ann");
  const ben = mesh.device("ben");
  await createPruned(ann, counter);
  await ben.stop();
  await methods(ann, CountersClient).add({ name, amount: 5n });
  await pruneAll(mesh, ann, "pruned");
  await methods(ann, CountersClient).add({ name, amount: 1n });
  await ann.stop();
  for (const member of [ann, ben]) await member.start({ types: [kvstore, newCounter] });
  await mesh.pass(5_000);
}

it("convertRow reads the snapshot of an older layout, from the disk and from a peer", () => {
  const convertRow: StoreType["convertRow"] = (tx, old, layout) =>
    tx.table(old.table).put(layout === 1 ? old.key.with(0, old.key[0]! | 0x20) : old.key, old.value);
  return withTeam([kvstore, oldCounter], async (mesh, ann, ben) => {
    await updateAfterCheckpoint(mesh, { ...counter, layout: 2, convertRow });
    const values = () =>
      Promise.all([ann, ben].map(async (each) => (await methods(each, CountersClient).get({ name })).value));
    expect(await values()).toEqual([6n, 6n]);
    await pruneAll(mesh, ann, "pruned");
    await mesh.pass(3_000);
    expect(await values()).toEqual([6n, 6n]);
    await methods(ben, CountersClient).reset({ name });
    await mesh.pass(1_000);
    expect(await values()).toEqual([0n, 0n]);
  });
});

it("a new layout without convertRow names the hook", () =>
  withTeam([kvstore, oldCounter], async (mesh, ann) => {
    await updateAfterCheckpoint(mesh, { ...counter, layout: 2 });
    await expect(methods(ann, CountersClient).get({ name })).rejects.toThrow("it needs the hook convertRow");
  }));
