/** Each built-in type in a store with a window, between whole nodes. Through the API, in simulated time. */
import { inProcessClient, methodsOfStore, nodeHandlers, type LatticeClient } from "@lattice/api";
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
import { allOf } from "../../src/life/step.ts";
import { Team } from "../../src/life/team.ts";
import { Machine } from "../../src/machine.ts";

const WINDOW_MS = 20_000;
const HALF_YEAR_MS = 183 * 86_400_000;
const PRUNED = { store: "pruned" };
const [name, key] = ["n", utf8("k")];
const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

class Member {
  readonly machine: Machine;
  client!: LatticeClient;

  /** It runs the first types until `machine.isUpdated` is set. */
  constructor(team: Team, who: string, [olderTypes, types = olderTypes]: [StoreType[], StoreType[]?]) {
    const { queue: scheduler, network } = team;
    const ignore = (): void => undefined;
    const options = { name: who, scheduler, network, random: team.random.fork(who), olderTypes, types };
    this.machine = new Machine({ ...options, isUpdated: false, onDeleted: ignore, onChannel: ignore });
  }

  async start(): Promise<void> {
    const node = await this.machine.start();
    this.client = inProcessClient(nodeHandlers(node!, { dataDirectory: "", version: "", pid: 0 }));
  }

  methods<Client>(service: ServiceClass<Client>, store = "pruned"): Methods<Client> {
    return methodsOfStore(this.client, { store, service });
  }
}

/** Ann owns the root `team`, and Ben is a writer. */
async function withTeam(
  types: [StoreType[], StoreType[]?],
  play: (team: Team, ann: Member, ben: Member) => Promise<void>,
): Promise<void> {
  const team = new Team({ seed: "1", roles: [], actions: [], untilMs: 0 }, { keepsTimeline: false });
  const [ann, ben] = [new Member(team, "ann", types), new Member(team, "ben", types)];
  const found = async (): Promise<void> => {
    for (const member of [ann, ben]) await member.start();
    await ann.client.store.create({ name: "team" });
    await allOf(ben.client.node.join(await ann.client.store.invite({ store: "team" })));
  };
  await team.finish(found());
  await team.finish(play(team, ann, ben));
}

function createPruned({ client }: Member, { type }: StoreType): Promise<unknown> {
  return client.store.create({ name: "pruned", parent: "team", type, windowMs: BigInt(WINDOW_MS) });
}

async function prune(team: Team, { client }: Member): Promise<void> {
  await team.pause(WINDOW_MS + 1_000);
  await client.store.prune({ ...PRUNED, force: true });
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
  const inBoth = async <T>(member: Member, step: (on: Methods<Client>) => Promise<T>): Promise<T[]> => [
    await step(member.methods(service, "pruned")),
    await step(member.methods(service, "whole")),
  ];
  it(`${type.type}: ${title}`, () =>
    withTeam([[...new Set([kvstore, type])]], async (team, ann, ben) => {
      await createPruned(ann, type);
      await ann.client.store.create({ name: "whole", parent: "team", type: type.type });
      await inBoth(ann, steps.shared);
      await team.pause(3_000);
      await ann.machine.stop();
      await inBoth(ben, steps.late);
      await ben.machine.stop();
      for (const round of [1, 2]) {
        for (const { machine } of [ann, ben]) machine.clockError.skippedMs += HALF_YEAR_MS;
        await ann.start();
        await inBoth(ann, (on) => steps.meanwhile(on, round));
        await prune(team, ann);
        expect(ann.machine.node!.open("pruned").log.head.wseq).toBe(1);
        await ann.machine.stop();
      }
      for (const member of [ann, ben]) await member.start();
      // The second time, a checkpoint covers the late writes too.
      for (const settle of [() => Promise.resolve(), () => prune(team, ann)]) {
        await settle();
        await team.pause(5_000);
        for (const member of [ann, ben]) {
          expect(await inBoth(member, steps.shown)).toEqual([steps.expected, steps.expected]);
          expect((await member.client.store.verify(PRUNED)).problems).toEqual([]);
        }
        const [ofAnn, ofBen] = [ann, ben].map(({ machine }) =>
          toHex(machine.node!.open("pruned").state!.digest()),
        );
        expect(ofBen).toBe(ofAnn);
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

async function textOnDisk({ machine }: Member): Promise<string> {
  await machine.stop();
  const all = [...machine.disk.image().values()].flatMap((file) => file.rows);
  return Buffer.concat(all.flatMap(([, at, value]) => [at, value])).toString("latin1");
}

/** `leak` writes "kept" and secrets, and deletes the secrets. */
function erasure<Client>(
  type: StoreType,
  service: ServiceClass<Client>,
  steps: Record<"leak" | "shown", (on: Methods<Client>) => Promise<unknown>> & { expected: unknown },
): void {
  it(`${type.type}: an erasure takes what was deleted`, () =>
    withTeam([[...new Set([kvstore, type])]], async (team, ann, ben) => {
      await createPruned(ann, type);
      await team.pause(3_000);
      await steps.leak(ben.methods(service));
      await team.pause(3_000);
      await ann.client.store.erase(PRUNED);
      await team.pause(2 * WINDOW_MS);
      const { intentionCount, window } = await ann.client.store.status(PRUNED);
      await ann.client.store.erase(PRUNED);
      expect(await ann.client.store.status(PRUNED), "a second one writes nothing").toMatchObject({
        intentionCount,
        window: { coveredCount: window!.coveredCount },
      });
      await team.pause(2 * WINDOW_MS);
      for (const member of [ann, ben]) {
        expect(await steps.shown(member.methods(service))).toEqual(steps.expected);
        expect((await member.client.store.verify(PRUNED)).problems).toEqual([]);
      }
      for (const member of [ann, ben]) {
        const bytes = await textOnDisk(member);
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
  const [doc, updates] = [new Y.Doc(), [] as Uint8Array[]];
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
    const [gone, reborn] = [
      { ...row, id: "gone" },
      { ...row, id: "reborn" },
    ];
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
  withTeam([[kvstore, rows]], async (team, ann, ben) => {
    await createPruned(ann, rows);
    const [ofAnn, gone] = [ann.methods(RowsClient), { ...row, id: "gone" }];
    const [typed, deleted] = edits("secret-late") as [Uint8Array, Uint8Array];
    await tagged(ofAnn, "{}", { add: ['"secret-tag"'] });
    for (const id of ["late", "gone"]) {
      await ofAnn.write({
        changes: [rowsV1.Change.create({ ...row, id, kind: rowsV1.Change_Kind.INSERT, fields: "{}" })],
      });
      for (const update of [typed, deleted]) await ofAnn.pushText({ ...row, id, field: "body", update });
    }
    await team.pause(3_000);
    await ann.machine.stop();
    await tagged(ben.methods(RowsClient), "{}", { remove: ['"secret-tag"'] });
    await ben.methods(RowsClient).delete({ ...row, id: "late" });
    await ben.methods(RowsClient).update({ ...gone, fields: '{"body":"kept secret-words"}' });
    await ben.machine.stop();
    await ann.start();
    await tagged(ann.methods(RowsClient), "{}", { remove: ['"secret-tag"'] });
    await ann.methods(RowsClient).delete(gone);
    await ann.client.store.erase({ ...PRUNED, force: true });
    await ben.start();
    await team.pause(5_000);
    await ann.client.store.erase(PRUNED);
    await team.pause(2 * WINDOW_MS);
    const listed = await ben.methods(RowsClient).list({ table: "t" });
    expect(listed.rows.map(({ id, conflicts }) => [id, conflicts])).toEqual([
      ["a", []],
      ["gone", []],
    ]);
    expect((await ben.methods(RowsClient).conflicts({})).conflicts).toEqual([]);
    expect((await textOnDisk(ann)).match(/secret-\w+/g)).toBeNull();
  }));

it("a watch that resumes from before a checkpoint gets a gap, because a deletion may be gone", () =>
  withTeam([[kvstore]], async (team, ann) => {
    const { WatchEvent_Kind: Kind } = kvstoreV1;
    await createPruned(ann, kvstore);
    const keys = ann.methods(KvStoreClient);
    const watch = async (resume?: Uint8Array): Promise<kvstoreV1.WatchEvent[]> => {
      const events: kvstoreV1.WatchEvent[] = [];
      for await (const event of keys.watch(resume ? { resume } : {}))
        if (events.push(event) && event.kind === Kind.READY) break;
      return events;
    };
    const { hash } = await keys.put({ key, value: utf8("v") });
    await prune(team, ann);
    const { resume } = (await watch()).at(-1)!;
    await keys.delete({ key });
    await prune(team, ann);
    expect((await watch(resume)).map(({ kind }) => kind)).toEqual([Kind.GAP, Kind.READY]);
    await expect(keys.getVersion({ key, version: toHex(hash) })).rejects.toThrow(
      "a checkpoint has pruned it",
    );
  }));

it("a log keeps only its last entries on every node, once a checkpoint covers the rule", () =>
  withTeam([[kvstore, logstore]], async (team, ann, ben) => {
    await createPruned(ann, logstore);
    await team.pause(3_000);
    const contents = async (member: Member): Promise<string> =>
      (await member.methods(LogStoreClient).read({})).entries.map(({ content }) => text(content)).join("");
    for (const letter of "abcd") await ben.methods(LogStoreClient).append({ content: utf8(letter) });
    await team.pause(WINDOW_MS + 1_000);
    const retain = (member: Member): Promise<unknown> => member.methods(LogStoreClient).retain({ last: 2 });
    await expect(retain(ben)).rejects.toMatchObject({ code: "permission-denied" });
    await expect(retain(ann)).rejects.toThrow("upgrade");
    await ann.client.store.upgrade(PRUNED);
    await retain(ann);
    await ann.client.store.prune(PRUNED);
    expect(await contents(ann)).toBe("abcd");
    await prune(team, ann);
    await team.pause(3_000);
    expect([await contents(ann), await contents(ben)]).toEqual(["cd", "cd"]);
  }));

it("a type with tracksSeen cannot have a window without idsInState", () =>
  withTeam([[kvstore, { ...set, idsInState: undefined }]], async (_team, ann) => {
    await expect(createPruned(ann, set)).rejects.toThrow("not the hook idsInState");
  }));

/** Layout 1 has the names of counters in capitals. */
const oldCounter: StoreType = {
  ...counter,
  apply: (tx, op) =>
    counter.apply(tx, { ...op, payload: { ...op.payload, name: op.payload.name.toUpperCase() } }),
};

async function updateAfterCheckpoint(team: Team, ann: Member, ben: Member): Promise<void> {
  await createPruned(ann, counter);
  await ben.machine.stop();
  await ann.methods(CountersClient).add({ name, amount: 5n });
  await prune(team, ann);
  await ann.methods(CountersClient).add({ name, amount: 1n });
  await ann.machine.stop();
  for (const member of [ann, ben]) {
    member.machine.isUpdated = true;
    await member.start();
  }
  await team.pause(5_000);
}

it("convertRow reads the snapshot of an older layout, from the disk and from a peer", () => {
  const convertRow: StoreType["convertRow"] = (tx, old, layout) =>
    tx.table(old.table).put(layout === 1 ? old.key.with(0, old.key[0]! | 0x20) : old.key, old.value);
  return withTeam(
    [
      [kvstore, oldCounter],
      [kvstore, { ...counter, layout: 2, convertRow }],
    ],
    async (team, ann, ben) => {
      await updateAfterCheckpoint(team, ann, ben);
      const values = () =>
        Promise.all([ann, ben].map(async (each) => (await each.methods(CountersClient).get({ name })).value));
      expect(await values()).toEqual([6n, 6n]);
      await prune(team, ann);
      await team.pause(3_000);
      expect(await values()).toEqual([6n, 6n]);
      await ben.methods(CountersClient).reset({ name });
      await team.pause(1_000);
      expect(await values()).toEqual([0n, 0n]);
    },
  );
});

it("a new layout without convertRow names the hook", () =>
  withTeam(
    [
      [kvstore, oldCounter],
      [kvstore, { ...counter, layout: 2 }],
    ],
    async (team, ann, ben) => {
      await updateAfterCheckpoint(team, ann, ben);
      await expect(ann.methods(CountersClient).get({ name })).rejects.toThrow("it needs the hook convertRow");
    },
  ));
