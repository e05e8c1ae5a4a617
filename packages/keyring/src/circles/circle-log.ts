/** Finds the notes of circles and the ops about members in a root's log. It decodes each op only once. Core. */
import { bytesKey, PUBKEY_BYTES, type IntentionId, type PubKey } from "@lattice/model";
import type { keys } from "@lattice/proto";
import { circleIdOf, type CircleAddress } from "@lattice/store/internal/circles";
import type { SystemOpAt, SystemState } from "@lattice/systemstore";
import { isAboutMembers } from "../audience.ts";
import type { Keyring } from "../keyring.ts";
import { KEY_BYTES } from "../limits.ts";
import type { Offer } from "../offer.ts";
import { keyIdIn } from "../store-key.ts";
import { openNote, sealedNoteIn, type Note } from "./circle-note.ts";

/** A note that adds a person to a named circle, or removes them. */
export interface PersonChange {
  readonly id: IntentionId;
  readonly author: PubKey;
  readonly person: PubKey;
  readonly isIn: boolean;
}

/** All notes of one circle, whether or not they count, oldest first. */
export interface CircleNotes {
  readonly address: CircleAddress;
  readonly changes: PersonChange[];
  readonly offers: Offer[];
}

export interface LogContent {
  /** By the `bytesKey` of the circle's id. */
  readonly circles: ReadonlyMap<string, CircleNotes>;
  /** In the order of their ids. */
  readonly memberOps: readonly SystemOpAt[];
  /** Whether the log lacks an op that it had at the last call, as after a restore. */
  readonly hasLost: boolean;
}

interface NoteEntry {
  readonly kind: "note";
  readonly circle: string;
  readonly address: CircleAddress;
  readonly item: PersonChange | Offer;
}

/** A `locked` note is under a key of the root that this device lacks. */
type Entry =
  | NoteEntry
  | { readonly kind: "member"; readonly at: SystemOpAt }
  | { readonly kind: "locked"; readonly keyId: Uint8Array }
  | { readonly kind: "other" };

const OTHER: Entry = { kind: "other" };

export class CircleLog {
  readonly #rootKeys: Pick<Keyring, "get" | "source">;
  /** By the id of each op. */
  #entries: ReadonlyMap<string, Entry> = new Map();

  constructor(rootKeys: Pick<Keyring, "get" | "source">) {
    this.#rootKeys = rootKeys;
  }

  read(): LogContent {
    const entries = new Map<string, Entry>();
    for (const id of this.#system.opIds()) {
      const name = bytesKey(id);
      const known = this.#entries.get(name);
      const isCurrent = known !== undefined && !this.#hasBecomeOpenable(known);
      entries.set(name, isCurrent ? known : this.#entryOf(id.slice() as IntentionId));
    }
    const hasLost = this.#entries.keys().some((name) => !entries.has(name));
    this.#entries = entries;
    return { ...grouped(entries.values()), hasLost };
  }

  get #system(): SystemState {
    return this.#rootKeys.source.system;
  }

  #hasBecomeOpenable(entry: Entry): boolean {
    return entry.kind === "locked" && this.#rootKeys.get(entry.keyId) !== undefined;
  }

  #entryOf(id: IntentionId): Entry {
    const row = this.#system.op(id);
    if (row?.op === undefined) return OTHER;
    const author = new Uint8Array(row.author) as PubKey;
    if (isAboutMembers(row.op)) return { kind: "member", at: { id, author, op: row.op } };

    const sealed = sealedNoteIn(row.op);
    const keyId = sealed && keyIdIn(sealed);
    if (keyId === undefined) return OTHER;
    const key = this.#rootKeys.get(keyId);
    if (key === undefined) return { kind: "locked", keyId: new Uint8Array(keyId) };

    const note = openNote(sealed!, { key, author });
    const readAgain = (): Note => openNote(sealedNoteIn(this.#system.op(id)!.op!)!, { key, author })!;
    const item = note && itemOf(note, { id, author }, readAgain);
    if (note === undefined || item === undefined) return OTHER;
    return { kind: "note", circle: bytesKey(circleIdOf(note.address)), address: note.address, item };
  }
}

/** Undefined if the note is malformed, or of a later release. */
function itemOf(
  { address, content }: Note,
  { id, author }: Pick<SystemOpAt, "id" | "author">,
  readAgain: () => Note,
): PersonChange | Offer | undefined {
  if (content.oneofKind === "key") {
    const keyId = new Uint8Array(content.key.id);
    const basis = new Uint8Array(content.key.basis);
    const offer = { opId: id, author, keyId, basis, cutoffMs: undefined, read: keyReader(readAgain) };
    return keyId.length === KEY_BYTES && basis.length === KEY_BYTES ? offer : undefined;
  }
  if (content.oneofKind === undefined || !("name" in address)) return undefined;
  const isIn = content.oneofKind === "added";
  const person = isIn ? content.added : content.removed;
  return person.length === PUBKEY_BYTES
    ? { id, author, person: new Uint8Array(person) as PubKey, isIn }
    : undefined;
}

/** Any member can write large keys, so their wraps do not stay in memory. */
function keyReader(readAgain: () => Note): () => keys.Key {
  return () => (readAgain().content as { key: keys.Key }).key;
}

function grouped(entries: Iterable<Entry>): Pick<LogContent, "circles" | "memberOps"> {
  const circles = new Map<string, CircleNotes>();
  const memberOps: SystemOpAt[] = [];
  for (const entry of entries) {
    if (entry.kind === "member") memberOps.push(entry.at);
    if (entry.kind !== "note") continue;
    const { circle, address, item } = entry;
    if (!circles.has(circle)) circles.set(circle, { address, changes: [], offers: [] });
    const { changes, offers } = circles.get(circle)!;
    if ("person" in item) changes.push(item);
    else offers.push(item);
  }
  return { circles, memberOps };
}
