/**
 * Which store types the other members know. Members tell each other when they connect (`about` of raft-node).
 *
 *   about  [type, schema, layout, type, schema, layout, …]
 *
 * Nothing is known about disconnected members.
 */
import { LatticeError, utf8 } from "@lattice/model";
import { PackReader, PackWriter, type MemberId } from "@lattice/raft";
import type { MemberVersion } from "@lattice/raft-node";
import type { StoreType } from "@lattice/store";
import { type StoreRow, FIRST_LAYOUT } from "./store-rows.ts";

/** From this cluster version on, ops raise the schema of their store, and new stores record their layout. */
export const RAISING_VERSION = 2;

/** A store type as a member's module defines it. */
interface KnownType {
  readonly type: string;
  readonly schema: number;
  readonly layout: number;
}

const FIELDS = 3;

export function encodeKnownTypes(types: Iterable<StoreType>): Uint8Array {
  const known = [...types];
  const to = new PackWriter();
  to.array(FIELDS * known.length);
  for (const { type, schema, layout = FIRST_LAYOUT } of known) {
    to.bin(utf8(type));
    to.uint(schema);
    to.uint(layout);
  }
  return to.written;
}

function decodeKnownTypes(about: Uint8Array): KnownType[] {
  const from = new PackReader(about);
  return Array.from({ length: from.array() / FIELDS }, () => ({
    type: Buffer.from(from.bin()).toString("utf8"),
    schema: from.uint(),
    layout: from.uint(),
  }));
}

export interface OtherMembers {
  readonly others: readonly { readonly id: MemberId; readonly name: string }[];
  /** Only connected members. */
  readonly versions: ReadonlyMap<MemberId, MemberVersion>;
}

/**
 * To be called before a store is created. Throws `failed-precondition` if a member reports that it could not
 * apply the store's ops.
 */
export function requireCreatable(
  { type, schema, layout = FIRST_LAYOUT }: StoreType,
  { others, versions }: OtherMembers,
): void {
  const what = `a new store of type ${type} needs`;
  for (const { id, name } of others) {
    const known = knownBy(versions.get(id), type);
    if (known === undefined) continue;
    if (known.schema < schema) throw knowsLess({ what: `${what} version ${schema}`, name, known });
    if (known.layout === layout) continue;
    throw refusal(
      `${what} layout ${layout}, and member "${name}" has a module with layout ${known.layout}: use the same module everywhere`,
    );
  }
}

/** Returns the highest schema that this member and all others know. It is 0 while one of them is not connected. */
export function commonSchema(
  { type, schema }: Pick<KnownType, "type" | "schema">,
  { others, versions }: OtherMembers,
): number {
  return Math.min(schema, ...others.map(({ id }) => knownBy(versions.get(id), type)?.schema ?? 0));
}

/**
 * To be called before an op that needs a higher schema than all before it. Throws `failed-precondition`
 * unless all members report that they know it, because an older module could misread the op.
 */
export function requireSchema(
  { type, schema }: Pick<KnownType, "type" | "schema">,
  { others, versions }: OtherMembers,
): void {
  const what = `this write needs version ${schema} of ${type}`;
  for (const { id, name } of others) {
    const known = knownBy(versions.get(id), type);
    if (known !== undefined && known.schema < schema) throw knowsLess({ what, name, known });
  }
  const silent = others.find(({ id }) => knownBy(versions.get(id), type) === undefined);
  if (silent !== undefined) {
    throw refusal(
      `${what}, and member "${silent.name}" does not say whether it knows that: start it, then try again`,
    );
  }
}

/** Throws `failed-precondition` if this module uses another layout than the rows of the store. */
export function requireLayout(
  { name, layout }: Pick<StoreRow, "name" | "layout">,
  { type, layout: own = FIRST_LAYOUT }: StoreType,
): void {
  if (own === layout) return;
  throw refusal(
    `the store "${name}" has rows in layout ${layout} of ${type}, and this member's module has layout ${own}, which a cluster cannot ` +
      `change: start it with a module of layout ${layout} (--types)`,
  );
}

/** Returns schema 0 if the member does not know the type, and undefined if it is not connected. */
function knownBy(version: MemberVersion | undefined, type: string): KnownType | undefined {
  if (version === undefined) return undefined;
  const known = decodeKnownTypes(version.about).find((each) => each.type === type);
  return known ?? { type, schema: 0, layout: FIRST_LAYOUT };
}

function knowsLess(less: {
  readonly what: string;
  readonly name: string;
  readonly known: KnownType;
}): LatticeError {
  const { what, name, known } = less;
  const knows = known.schema === 0 ? "does not know that type" : `knows version ${known.schema}`;
  return refusal(`${what}, and member "${name}" ${knows}: update its module, then try again`);
}

function refusal(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}
