import { utf8 } from "@lattice/model";
import { kvstore, type kvstoreV1 } from "@lattice/kvstore";
import type { QueryContext, StateTable, StoreType } from "@lattice/store";
import { signerNamed } from "@lattice/testkit";
import { expect, it } from "vitest";
import { Role } from "@lattice/systemstore";
import { app, kvPayload } from "../../../../test/harness/stores/ops.ts";
import { picture } from "../../../../test/harness/stores/picture.ts";
import { memoryLog, memoryState, World, type Forged } from "../../../../test/harness/stores/world.ts";
import { type Replica, WitnessLog } from "../../src/index.ts";
import { Projection } from "../../src/state/projection.ts";

const world = new World();
const { first } = world;
const alice = signerNamed("alice");
const bob = signerNamed("bob");
const admissions = [world.admit(alice), world.admit(bob)];
const indexes = kvstore.indexes!;

/** The same store type in an older program that does not know the indexes. */
const older: StoreType = {
  ...kvstore,
  indexes: undefined,
  apply: (tx, op) =>
    kvstore.apply({ table: (name) => (indexes.tables.includes(name) ? noTable : tx.table(name)) }, op),
};

const noTable: StateTable = {
  get: () => undefined,
  has: () => false,
  range: () => [],
  count: () => 0,
  put: () => {},
  delete: () => false,
};

/** Returns conflicting writes of both authors to all of these keys. */
function written(names: readonly string[]): readonly Forged[] {
  return [alice, bob].map((author, at) => {
    const writes = names.map((name) => ({ key: utf8(name), value: utf8(`${at}`), supersedes: [] }));
    return world.forge(author, first, { ops: app(kvPayload(writes)) });
  });
}

function conflictsOf({ projection }: Pick<Replica, "projection">): readonly string[] {
  const query = kvstore.methods.get("conflicts")!;
  const context = { read: projection.app } as QueryContext<object>;
  if (query.kind !== "query") return [];
  const reply = query.run(context, { prefix: utf8(""), cursor: utf8(""), limit: 10_000 });
  return (reply as kvstoreV1.ConflictsReply).conflicts.map(({ key }) => new TextDecoder().decode(key));
}

const names = [...Array(1200).keys()].map((index) => `key ${index}`).toSorted();

it("indexes do not change the digest of a state", () => {
  const items = written(["a", "b"]);
  const [newer, other] = [kvstore, older].map((type) => world.replica({ type }));
  for (const each of [newer!, other!]) each.ingest([...admissions, ...items]);
  expect(picture(other!)).toEqual(picture(newer!));
});

it("indexes are built again whenever a program without them has written the state", () => {
  const log = memoryLog(world);
  const state = memoryState(kvstore);
  const open = (type: StoreType): Replica => world.replica({ type, log, state });
  open(older).ingest([...admissions, ...written(names)]);
  const newer = open(kvstore);
  expect(conflictsOf(newer)).toEqual(names);
  newer.ingest(written(["a"]));
  expect(conflictsOf(newer)).toEqual(["a", ...names]);
  open(older).ingest(written(["b"]));
  expect(conflictsOf(open(kvstore))).toEqual(["a", "b", ...names]);
});

it("an interrupted build of indexes starts again from the beginning", () => {
  const log = memoryLog(world);
  const state = memoryState(kvstore);
  world.replica({ type: older, log, state }).ingest([...admissions, ...written(names)]);
  const projection = new Projection({ storage: state, log: new WitnessLog(log), type: kvstore });
  projection.advance();
  expect(projection.isBehind).toBe(true);
  expect(conflictsOf({ projection })).toHaveLength(500);
  expect(conflictsOf(world.replica({ log, state }))).toEqual(names);
});

it("intentions are accepted while indexes are not built yet", () => {
  const log = memoryLog(world);
  const state = memoryState(kvstore);
  world.replica({ type: older, log, state }).ingest([...admissions, ...written(names)]);
  const newer = world.replicaBeforeCatchUp({ log, state, type: kvstore, signer: alice });
  const late = signerNamed("late");
  newer.ingest([world.admit(late), ...written(["a"])]);
  expect([newer.projection.isRebuilding, newer.system.roleNow(late.publicKey)]).toEqual([true, Role.WRITER]);
  while (newer.catchUp().more);
  expect(newer.projection.isRebuilding).toBe(false);
  expect(conflictsOf(newer)).toEqual(["a", ...names]);
});
