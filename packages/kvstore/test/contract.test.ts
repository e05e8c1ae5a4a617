import { effort } from "../../../test/harness/effort.ts";
import { readHeads } from "../src/registers/read-registers.ts";
import { readRegisters } from "../src/registers/register-tables.ts";
import { idHash, toHex, utf8, type IntentionId } from "@lattice/model";
import { describeStore, PHANTOM_IDS } from "@lattice/testkit";
import fc from "fast-check";
import { KEY_BYTES_MAX, kvstore, VALUE_BYTES_MAX, type KvStoreClient } from "@lattice/kvstore";
import type { KvReplica } from "./replica.ts";

const key = fc.constantFrom("a", "b", "c").map(utf8);

function headsOf(on: KvReplica, at: Uint8Array): readonly IntentionId[] {
  return readHeads(readRegisters(on.state, "keys"), at, 1024).map((head) => head.id);
}

/** An honest author names all heads that it has seen. The others name arbitrary writes. */
const anyNamed = fc.option(fc.array(fc.nat(), { maxLength: 4 }), { nil: undefined, freq: 3 });
const value = fc.option(fc.nat(99), { nil: undefined, freq: 3 });

/** Every third value is one of a few files. */
function contentOf(number: number) {
  const file = { size: BigInt(number % 2), hash: new Uint8Array(32) };
  return number % 3 === 0 ? { value: new Uint8Array(), file } : { value: utf8(`${number}`) };
}

const writes = (named: fc.Arbitrary<number[] | undefined>) =>
  fc
    .array(fc.record({ key, value, named }), { minLength: 1, maxLength: 3 })
    .map((all) => (on: KvReplica, world: readonly IntentionId[]) => ({
      writes: all.map((each) => {
        const pool = [...world, ...PHANTOM_IDS];
        const picked = each.named?.map((pick) => pool[pick % pool.length]!);
        const content = each.value === undefined ? {} : contentOf(each.value);
        return { key: each.key, ...content, supersedes: picked ?? headsOf(on, each.key) };
      }),
    }));

const outOfBounds = fc.constantFrom(
  { writes: [] },
  { writes: [{ key: utf8("a"), value: new Uint8Array(), file: { size: 1n, hash: utf8("short") } }] },
  { writes: [{ key: new Uint8Array(KEY_BYTES_MAX + 1) }] },
  { writes: [{ key: utf8("a"), value: new Uint8Array(VALUE_BYTES_MAX + 1) }] },
  {
    writes: [
      { key: utf8("a"), value: utf8("1") },
      { key: utf8("b"), supersedes: [new Uint8Array(40).fill(0xff)] },
    ],
  },
);

const resolution = fc.record({ key, head: fc.boolean() }).map((request) => (on: KvReplica) => {
  const [winner] = headsOf(on, request.key);
  if (winner === undefined || !request.head) return { key: request.key, value: utf8("agreed") };
  return { key: request.key, head: toHex(idHash(winner)) };
});

const version = key.map((at) => (on: KvReplica) => {
  const oldest = headsOf(on, at).at(-1);
  return { key: at, version: oldest === undefined ? "0" : toHex(idHash(oldest)) };
});

const batch = fc
  .array(fc.record({ key, value: fc.constant(utf8("v")) }), { minLength: 1, maxLength: 3 })
  .map((all) => () => ({ writes: all }));

/** Everything except the removals among the heads, and the conflicts that only they cause. */
async function valuesOf(on: KvReplica) {
  const { entries } = await on.methods.list({});
  const registers = readRegisters(on.state, "keys");
  return {
    count: await on.methods.count({}),
    entries: entries.map((entry) => ({
      ...entry,
      conflicted: undefined,
      heads: readHeads(registers, entry.key, 1024).filter((head) => head.value !== undefined),
    })),
    files: [...kvstore.files!.inState(on.state)],
  };
}

describeStore<KvStoreClient>(kvstore, {
  runs: effort(25, 60),
  ops: fc.oneof({ weight: 9, arbitrary: writes(anyNamed) }, { weight: 1, arbitrary: outOfBounds }),
  requests: { batch, resolve: resolution, getVersion: version, restore: version },
  pruning: { ops: writes(fc.constant(undefined)), contentOf: valuesOf },
});
