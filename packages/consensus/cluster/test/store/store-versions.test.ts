/**
 * Stores on members with different releases or different modules. Members must either have the same rows or
 * refuse to continue.
 */
import { toHex, utf8, type Hlc, type PubKey } from "@lattice/model";
import { memberId } from "@lattice/raft";
import { MemoryStorage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { describe, expect, it } from "vitest";
import { applyStoreRequest } from "../../src/store/apply-store-request.ts";
import {
  encodeKnownTypes,
  requireCreatable,
  requireSchema,
  type OtherMembers,
} from "../../src/store/known-types.ts";
import { readStore, STORE_TABLES, STORES_TABLE } from "../../src/store/store-rows.ts";
import type { StoreRequest } from "../../src/store/store-request.ts";
import { tallyOf } from "./versioned-tally.ts";

const earlier = tallyOf(1);
const later = tallyOf(2);
const relaid = tallyOf(2, { layout: 2 });

describe("the row of a store", () => {
  /** Creates a store and applies an op that needs schema 2. */
  function rowIn(version: number, type: StoreType, known: StoreType[] = [type]): MemoryStorage {
    const storage = new MemoryStorage({ tables: STORE_TABLES });
    const { layout = 1 } = type;
    const create: StoreRequest = {
      ...{ kind: "create", name: "s", type: type.type, id: new Uint8Array(16).fill(7), schema: 1, layout },
    };
    const op: StoreRequest = {
      ...{ kind: "op", store: "s", seq: 1, author: new Uint8Array(32) as PubKey, timestamp: 5n as Hlc },
      ...{ schema: 2, payload: type.payload.toBinary({ name: "a*2" }) },
    };
    const types = new Map(known.map((each) => [each.type, each]));
    for (const request of [create, op])
      storage.transaction((table) => applyStoreRequest({ table, types, changes: [], version }, request));
    return storage;
  }

  it("is the same as in release 0.1 until cluster version 2 is in force", () => {
    const row = rowIn(1, later).table(STORES_TABLE).get(utf8("s"))!;
    expect(toHex(row)).toBe(
      "c41007070707070707070707070707070707c40a746573743a74616c6c7901010101c4080000000000000005",
    );
  });

  it("keeps the highest schema and the layout from then on", () => {
    const row = readStore(rowIn(2, relaid).table(STORES_TABLE), "s");
    expect(row).toMatchObject({ schema: 2, layout: 2 });
  });

  it("stops a member that lacks the type or its schema, and names the flag that helps", () => {
    expect(() => rowIn(2, later, [])).toThrow("start it with --store test:tally, and with --types if");
    expect(() => rowIn(2, later, [earlier])).toThrow("start it with a later module (--types)");
  });

  it("stops a member whose module has another layout", () => {
    expect(() => rowIn(1, relaid)).toThrow(
      `the store "s" has rows in layout 1 of test:tally, and this member's module has layout 2`,
    );
  });
});

describe("before a proposal", () => {
  const a = memberId(1);
  const b = memberId(2);
  const others = [
    { id: a, name: "a" },
    { id: b, name: "b" },
  ];

  /** The types that each connected member reports. */
  function members(types: readonly (readonly StoreType[])[]): OtherMembers {
    const versions = types.map((known, at) => {
      const version = { supported: 4, inForce: 4, about: encodeKnownTypes(known), promiseMs: 0, release: "" };
      return [others[at]!.id, version] as const;
    });
    return { others, versions: new Map(versions) };
  }
  const write = { type: later.type, schema: 2 };

  it.each([
    [members([[later], [earlier]]), 'member "b" knows version 1: update its module'],
    [members([[], [later]]), 'member "a" does not know that type: update its module'],
    [members([[later]]), 'member "b" does not say whether it knows that'],
  ])("an op that some member could misread is refused (%#)", (known, why) => {
    expect(() => requireSchema(write, known)).toThrow(why);
  });

  it("an op that all members know is accepted", () => {
    expect(() => requireSchema(write, members([[later], [relaid]]))).not.toThrow();
  });

  it.each([
    [later, members([[later], [earlier]]), 'member "b" knows version 1: update its module'],
    [later, members([[relaid], [later]]), 'member "a" has a module with layout 2'],
  ])("a store that some member could not apply is refused (%#)", (type, known, why) => {
    expect(() => requireCreatable(type, known)).toThrow(why);
  });

  it("a store can be created with unreachable members", () => {
    expect(() => requireCreatable(later, members([]))).not.toThrow();
  });
});
