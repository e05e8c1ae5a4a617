/**
 * Exchanges presence values in one session (weaver.md §12).
 *
 * A node sends its own notes to all peers, and passes on those of others along the spanning tree. For a slow peer, only the
 * latest note of each author and key waits.
 */
import { bytesKey, equalBytes, SIGNATURE_BYTES } from "@lattice/model";
import type { Posted, PresenceBoard } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import type { SessionExtension, SharedPort } from "../extension.ts";
import { checkShape, type Frame } from "../frames.ts";
import { PRESENCE_COUNT_MAX, PRESENCE_NOTE_BYTES_MAX } from "../limits.ts";

export class PresenceExtension implements SessionExtension {
  readonly flag = "presence";
  readonly isIndependent = true;
  readonly #session: SharedPort;
  readonly #board: PresenceBoard;
  readonly #unsent = new Map<string, Posted>();
  #pruneAbove = PRESENCE_COUNT_MAX;
  #stopListening: (() => void) | undefined;

  constructor(session: SharedPort) {
    this.#session = session;
    this.#board = session.store.presence;
  }

  readonly receive: SessionExtension["receive"] = {
    presence: ({ notes }) => {
      checkShape("presence", notes.length <= PRESENCE_COUNT_MAX && notes.every(isNote));
      for (const note of notes) this.#board.receive(note, this.#session.peer);
    },
  };

  open(): void {
    this.#stopListening = this.#board.listen((posted) => {
      if (posted.from === undefined || !this.#session.isLazy) this.#queue(posted);
    });
    for (const posted of this.#board.all()) this.#queue(posted);
  }

  close(): void {
    this.#stopListening?.();
    this.#board.part(this.#session.peer);
  }

  #queue(posted: Posted): void {
    const { peer } = this.#session;
    const { author, key } = posted.note;
    if (equalBytes(author, peer) || (posted.from !== undefined && equalBytes(posted.from, peer))) return;
    if (this.#unsent.size === 0) this.#session.send(this.#take);
    this.#unsent.set(bytesKey(author) + key, posted);
    if (this.#unsent.size > this.#pruneAbove) this.#prune();
  }

  readonly #take = (): Frame | undefined => {
    const notes: sync.SignedPresence[] = [];
    for (const [name, posted] of this.#unsent) {
      if (notes.length === PRESENCE_COUNT_MAX) break;
      this.#unsent.delete(name);
      notes.push(this.#board.toSigned(posted));
    }
    if (this.#unsent.size > 0) this.#session.send(this.#take);
    return this.#session.mayRead() ? { oneofKind: "presence", presence: { notes } } : undefined;
  };

  /** The board bounds what each member can post, so this keeps only what the board still has. */
  #prune(): void {
    const current = new Set(this.#board.all());
    for (const [name, posted] of this.#unsent) if (!current.has(posted)) this.#unsent.delete(name);
    this.#pruneAbove = 2 * this.#unsent.size + PRESENCE_COUNT_MAX;
  }
}

function isNote({ body, signature }: sync.SignedPresence): boolean {
  return body.length <= PRESENCE_NOTE_BYTES_MAX && signature.length === SIGNATURE_BYTES;
}
