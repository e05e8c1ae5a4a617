/** Reads and writes notes and sealed values with the primitives alone, as circles.md describes them. */
import type { Origin } from "@lattice/kernel/internal";
import type { StoreKey } from "@lattice/keyring";
import { sha256, sha256Parts, utf8, type Hash, type PubKey, type Random } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { CircleNote, CircleOp } from "@lattice/proto/circle";
import { sortedPeople, type ValuePlace } from "@lattice/store/internal/circles";
import type { KnownCircle } from "./known-circle.ts";

interface Sealing {
  /** The first key of the root. */
  readonly key: StoreKey;
  readonly author: PubKey;
}

export function scopeOf(genesisHash: Hash, { id }: KnownCircle): Hash {
  return sha256Parts(utf8("lattice/circle/scope/1"), genesisHash, id);
}

export function noteIn(op: weaver.SystemOp, { key, author }: Sealing): CircleNote | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  const plain = key.open(CircleOp.fromBinary(weaver.SystemOp.toBinary(op)).sealedNote, noteOrigin(author));
  return plain && CircleNote.fromBinary(plain);
}

export function opWith(
  note: CircleNote["note"],
  { address }: KnownCircle,
  { key, author, random }: Sealing & { readonly random: Random },
): weaver.SystemOp {
  const fields = "name" in address ? address : { people: sortedPeople(address.people) };
  const sealedNote = key.seal(
    CircleNote.toBinary(CircleNote.create({ ...fields, note })),
    noteOrigin(author),
    random,
  );
  return { ...weaver.SystemOp.fromBinary(CircleOp.toBinary({ sealedNote })), schema: 1 };
}

export function valueOrigin({ table, id, field }: ValuePlace, author?: Uint8Array): Origin {
  return { storeId: sha256(utf8(`${table}\0${id}\0${field}`)), ...(author && { author }) };
}

export function sealedJson(sealed: Uint8Array): string {
  return JSON.stringify({ $sealed: Buffer.from(sealed).toString("base64url") });
}

/** Undefined if the value is not sealed. */
export function sealedIn(json: string): Uint8Array | undefined {
  const [, text] = /^\{"\$sealed":"([\w-]+)"\}$/.exec(json) ?? [];
  return text === undefined ? undefined : Buffer.from(text, "base64url");
}

function noteOrigin(author: PubKey): Origin {
  return { storeId: new Uint8Array(0), author, purpose: "circle" };
}
