/** Turns a circle's note into a system op, and back (circles.md §1). Core. */
import { decodeMessage, type Origin } from "@lattice/kernel/internal";
import type { PubKey, Random } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { CircleNote, CircleOp } from "@lattice/proto/circle";
import { sortedPeople, type CircleAddress } from "@lattice/store/internal/circles";
import type { StoreKey } from "../store-key.ts";
import { addressProblem } from "./address.ts";

export interface Note {
  readonly address: CircleAddress;
  readonly content: CircleNote["note"];
}

interface Sealing {
  /** A key of the root. */
  readonly key: StoreKey;
  readonly author: PubKey;
}

export function toCircleOp({ address, content }: Note, sealing: Sealing, random: Random): weaver.SystemOp {
  const fields =
    "name" in address ? { ...address, people: [] } : { name: "", people: sortedPeople(address.people) };
  const plain = CircleNote.toBinary({ ...fields, note: content });
  const sealedNote = sealing.key.seal(plain, originOf(sealing.author), random);
  return { ...weaver.SystemOp.fromBinary(CircleOp.toBinary({ sealedNote })), schema: 1 };
}

/** Undefined if the op is of another kind, or malformed. */
export function sealedNoteIn(op: weaver.SystemOp): Uint8Array | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  const sealed = decodeMessage(CircleOp, weaver.SystemOp.toBinary(op))?.sealedNote;
  return sealed?.length === 0 ? undefined : sealed;
}

/** Undefined if the note is not from this author, or is malformed. */
export function openNote(sealed: Uint8Array, { key, author }: Sealing): Note | undefined {
  const plain = key.open(sealed, originOf(author));
  const note = plain && decodeMessage(CircleNote, plain);
  if (note === undefined || (note.name !== "" && note.people.length > 0)) return undefined;
  // The people are copied, because a view would keep the whole note in memory.
  const people = note.people.map((person) => new Uint8Array(person) as PubKey);
  const address = note.name === "" ? { people } : { name: note.name };
  return addressProblem(address) === undefined ? { address, content: note.note } : undefined;
}

function originOf(author: PubKey): Origin {
  return { storeId: new Uint8Array(0), author, purpose: "circle" };
}
