/**
 * The rows that an ordered type keeps beside its state. Core. They depend only on the writes and their rights, so they are
 * part of the digest.
 *
 *   ops      id          → role u8 ‖ author ‖ person ‖ schema u32? ‖ the operation as JSON
 *   before   id ‖ n u64  → key length u16 ‖ key ‖ the value before this write; none if the key was absent
 *   refused  id          → person ‖ reason
 *   refusers person ‖ id → nothing; an index of `refused`
 *   replay   name        → a position of an unfinished replay; see `replay.ts`
 *
 * Only a write of a later version has a schema, and the high bit of its role says so. The rows of the first version thus
 * stay the same when a type gets a second one.
 */
import { concatBytes, u64be, utf8 } from "@lattice/model";
import { damagedState } from "../../damaged-state.ts";
import type { AuthorRole, Op } from "../../state.ts";
import type { EngineOptions } from "../engine-options.ts";
import type { Payload } from "../engine.ts";
import { schemaOf } from "../versions.ts";

export const OPS = "ops";
export const BEFORE = "before";
export const REFUSED = "refused";
export const BY_PERSON = "refusers";
export const REPLAY = "replay";

/** A write, as far as the reducer needs it. */
export interface Entry {
  readonly id: Uint8Array;
  readonly author: Uint8Array;
  readonly person: Uint8Array;
  readonly role: AuthorRole;
  /** 0 for a write of the first version. */
  readonly schema: number;
  readonly payload: Payload;
}

/** A row of the state before a write changed it. */
export type Image = readonly [key: Uint8Array, value: Uint8Array | undefined];

const ROLES: readonly AuthorRole[] = ["writer", "admin", "owner"];
export const KEY_BYTES = 32;
const PERSON_END = 1 + 2 * KEY_BYTES;
const HAS_SCHEMA = 0x80;
const SCHEMA_BYTES = 4;
const decoder = /* @__PURE__ */ new TextDecoder();

/** `rules` is the version that judges the write. */
export function entryOf(op: Op<Payload>, rules: EngineOptions): Entry {
  const { id, author, person = author, role = "writer", payload } = op;
  const schema = rules.earlier === undefined ? 0 : schemaOf(rules);
  return { id, author, person, role, schema, payload };
}

export function encodeEntry({ role, author, person, schema, payload }: Entry): Uint8Array {
  const first = ROLES.indexOf(role) | (schema === 0 ? 0 : HAS_SCHEMA);
  const version = schema === 0 ? [] : [u64be(schema).subarray(-SCHEMA_BYTES)];
  return concatBytes(Uint8Array.of(first), author, person, ...version, utf8(payload.op));
}

export function decodeEntry(id: Uint8Array, row: Uint8Array | undefined): Entry {
  const first = row?.[0] ?? 0;
  const role = ROLES[first & ~HAS_SCHEMA];
  const opOffset = first < HAS_SCHEMA ? PERSON_END : PERSON_END + SCHEMA_BYTES;
  if (row === undefined || role === undefined || row.length < opOffset)
    throw damagedState("a recorded operation is invalid");
  return {
    id,
    role,
    author: row.subarray(1, 1 + KEY_BYTES),
    person: row.subarray(1 + KEY_BYTES, PERSON_END),
    schema: first < HAS_SCHEMA ? 0 : new DataView(row.buffer, row.byteOffset).getUint32(PERSON_END),
    payload: { op: decoder.decode(row.subarray(opOffset)) },
  };
}

/** JSON is never empty, so no bytes can stand for no value. */
export function encodeImage([key, value = new Uint8Array(0)]: Image): Uint8Array {
  return concatBytes(Uint8Array.of(key.length >> 8, key.length & 0xff), key, value);
}

export function decodeImage(row: Uint8Array): Image {
  const end = 2 + ((row[0]! << 8) | row[1]!);
  if (end === 2 || row.length < end) throw damagedState("an earlier value is invalid");
  return [row.subarray(2, end), row.length === end ? undefined : row.subarray(end)];
}
