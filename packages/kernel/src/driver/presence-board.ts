/**
 * The presence values of all members of one store, in memory (weaver.md §12).
 *
 * Each value travels as a signed *note*. A note replaces those of its author and key with lower serials. It is remembered
 * for a while after its end, so that a late copy cannot bring it back.
 */
import {
  Broadcast,
  bytesKey,
  concatBytes,
  equalBytes,
  isIdentityKey,
  LatticeError,
  sha256Parts,
  steadyNow,
  utf8,
  verifySignature,
  type Clock,
  type Hash,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { sync } from "@lattice/proto";
import {
  checkPresence,
  PRESENCE_KEYS_MAX,
  PRESENCE_LIFE_MS,
  type Presence,
  type PresenceEntry,
} from "@lattice/store";

const CONTEXT = utf8("lattice/presence/1");

export interface PresenceBoardOptions {
  readonly clock: Clock;
  readonly signer: Signer;
  readonly genesisHash: Hash;
  readonly isMember: (key: PubKey) => boolean;
}

/** A note, and what this node knows about it. */
export interface Posted {
  readonly note: sync.PresenceNote;
  readonly body: Uint8Array;
  /** On the steady clock. */
  readonly untilMs: number;
  /** The peer that has sent it; undefined for a note of this node. */
  readonly from?: PubKey;
  /** This node signs its own notes when it first sends them. */
  signature?: Uint8Array;
}

export class PresenceBoard implements Presence {
  readonly #options: PresenceBoardOptions;
  /** By author, then by key. */
  readonly #posted = new Map<string, Map<string, Posted>>();
  readonly #changes = new Broadcast<undefined>({ pendingMax: 1, gap: () => undefined });
  readonly #listeners = new Set<(posted: Posted) => void>();
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #serial = 0;
  #isClosed = false;

  constructor(options: PresenceBoardOptions) {
    this.#options = options;
  }

  readonly set = (key: string, value: Uint8Array | undefined): void => {
    checkPresence(key, value);
    const author = this.#options.signer.publicKey;
    if (value === undefined && !this.#isLive(this.#get(author, key))) return;
    const note = { author, key, ...(value && { value: value.slice() }) };
    if (this.#postOwn(note, this.#nowMs() + PRESENCE_LIFE_MS)) return;
    throw new LatticeError(
      "too-large",
      `this node has ${PRESENCE_KEYS_MAX} presence values already: end one first`,
    );
  };

  readonly list = (): PresenceEntry[] =>
    this.all()
      .filter((posted) => this.#isLive(posted) && this.#isSelfOrMember(posted.note.author as PubKey))
      .map(({ note: { author, key, value } }) => ({ author: author as PubKey, key, value: value! }));

  readonly changes = (signal: AbortSignal): AsyncIterable<unknown> => this.#changes.subscribe(signal);

  all(): Posted[] {
    return [...this.#posted.values()].flatMap((byKey) => [...byKey.values()]);
  }

  /** Calls the listener for each new note. Returns a function that removes it. */
  listen(listener: (posted: Posted) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Ends the notes of a peer whose session has ended, because a closed tab or a killed node cannot do that itself. The peer
   * does the same, so this node's notes get new serials, which bring them back through other sessions or the next one.
   */
  part(peer: PubKey): void {
    for (const posted of this.all()) {
      if (!this.#isLive(posted)) continue;
      if (posted.from === undefined) this.#postOwn(posted.note, posted.untilMs);
      // Only notes that came straight from the peer end. One that came through another member may already be a renewed one.
      else if (equalBytes(posted.note.author, peer) && equalBytes(posted.from, peer))
        this.#post({ ...posted, untilMs: this.#nowMs() });
    }
  }

  toSigned(posted: Posted): sync.SignedPresence {
    const lifeMs = Math.max(0, Math.floor(posted.untilMs - this.#nowMs()));
    posted.signature ??= this.#options.signer.sign(this.#signedBytes(posted.body));
    return { body: posted.body, signature: posted.signature, lifeMs };
  }

  /** Ignores old notes and those of non-members. Throws `invalid-argument` for one that no honest node passes on. */
  receive({ body, signature, lifeMs }: sync.SignedPresence, from: PubKey): void {
    // Copies, since a view would keep the whole frame in memory.
    const own = { body: body.slice(), signature: signature.slice() };
    const note = decodeNote(own.body);
    const author = note.author as PubKey;
    if (equalBytes(author, this.#options.signer.publicKey) || !this.#options.isMember(author)) return;
    const known = this.#get(author, note.key);
    const lead = note.serial - (known?.note.serial ?? 0);
    // A note with no time left can only end a live one. Otherwise members would pass it around forever.
    if (lifeMs > 0 ? lead <= 0 : lead < 0 || !this.#isLive(known)) return;
    if (!verifySignature(author, this.#signedBytes(body), signature))
      throw new LatticeError("invalid-argument", "the peer sent a presence value with a wrong signature");
    const untilMs = this.#nowMs() + Math.min(lifeMs, PRESENCE_LIFE_MS);
    this.#post({ ...own, note, untilMs, from });
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#changes.close();
  }

  #postOwn(content: Omit<sync.PresenceNote, "serial">, untilMs: number): boolean {
    this.#serial = Math.max(this.#serial + 1, Math.floor(this.#options.clock.now()));
    const note = { ...content, serial: this.#serial };
    return this.#post({ note, body: sync.PresenceNote.toBinary(note), untilMs });
  }

  /** Returns false if the author has too many values. */
  #post(posted: Posted): boolean {
    const { author, key } = posted.note;
    const byKey = this.#posted.get(bytesKey(author)) ?? new Map<string, Posted>();
    if (!byKey.has(key) && byKey.size >= PRESENCE_KEYS_MAX) {
      const ended = [...byKey.values()].find((each) => !this.#isLive(each));
      if (ended === undefined) return false;
      byKey.delete(ended.note.key);
    }
    this.#posted.set(bytesKey(author), byKey.set(key, posted));
    this.#sweepAt(posted.untilMs);
    this.#changes.publish(undefined);
    for (const listener of this.#listeners) listener(posted);
    return true;
  }

  #sweepAt(atMs: number): void {
    if (this.#isClosed || (this.#timer !== undefined && this.#timer.atMs <= atMs)) return;
    this.#timer?.cancel();
    const cancel = this.#options.clock.after(Math.max(1, atMs - this.#nowMs()), () => this.#sweep());
    this.#timer = { atMs, cancel };
  }

  #sweep(): void {
    this.#timer = undefined;
    const nowMs = this.#nowMs();
    for (const [author, byKey] of this.#posted) {
      for (const [key, { untilMs }] of byKey) {
        if (untilMs + PRESENCE_LIFE_MS <= nowMs) byKey.delete(key);
        else this.#sweepAt(untilMs > nowMs ? untilMs : untilMs + PRESENCE_LIFE_MS);
      }
      if (byKey.size === 0) this.#posted.delete(author);
    }
    this.#changes.publish(undefined);
  }

  #get(author: PubKey, key: string): Posted | undefined {
    return this.#posted.get(bytesKey(author))?.get(key);
  }

  #isLive(posted: Posted | undefined): boolean {
    return posted?.note.value !== undefined && posted.untilMs > this.#nowMs();
  }

  #nowMs(): number {
    return steadyNow(this.#options.clock);
  }

  #isSelfOrMember(author: PubKey): boolean {
    return equalBytes(author, this.#options.signer.publicKey) || this.#options.isMember(author);
  }

  #signedBytes(body: Uint8Array): Uint8Array {
    return concatBytes(CONTEXT, sha256Parts(this.#options.genesisHash, body));
  }
}

function decodeNote(body: Uint8Array): sync.PresenceNote {
  try {
    const note = sync.PresenceNote.fromBinary(body, { readUnknownField: false });
    checkPresence(note.key, note.value);
    if (isIdentityKey(note.author)) return note;
  } catch {
    // The error below covers all kinds of damage.
  }
  throw new LatticeError("invalid-argument", "the peer sent a malformed presence value");
}
