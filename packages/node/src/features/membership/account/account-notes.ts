/**
 * Encrypts and decrypts the *notes* of an account: the records that list the person's teams, and let their devices
 * admit each other (accounts.md). `foldNotes` says what the notes mean together.
 *
 * A note is stored among the *system ops*, the writes that change a store's members, as a kind that the table of
 * members ignores. The node reads the notes after every change, so each is decrypted only once, and the result is
 * cached.
 *
 * A note is *cut* if its author was removed as of an earlier time, as after a theft. It is then kept, but distrusted.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf, keySourceOf, type KeySource, type Origin } from "@lattice/kernel/internal";
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import { account, weaver } from "@lattice/proto";
import { decodeStoreLink, type SystemOpAt } from "@lattice/systemstore";
import { type Note, type Notes, type Decrypted, foldNotes } from "./own/notes.ts";

const NOT_A_NOTE: Decrypted = { note: { oneofKind: undefined } };

export class AccountNotes {
  readonly #root: Store;
  readonly #source: KeySource;
  /** By `bytesKey`. An op whose key this node lacks is left out, so that the next read tries it again. */
  readonly #decryptedByOpId = new Map<string, Decrypted>();
  /** The last result, which holds until the version of the system ops changes. */
  #cached: { version: number; notes: Notes } | undefined;

  constructor(root: Store) {
    this.#root = root;
    this.#source = keySourceOf(root);
  }

  async write(note: Note): Promise<void> {
    const root = this.#root;
    const plain = account.AccountNote.toBinary({ note });
    const sealedNote = await cipherOf(root)!.sealWhenReady(plain, this.#originOf(root.author));
    // Read as a `SystemOp`, the note is an unknown field, which protobuf keeps.
    const op = weaver.SystemOp.fromBinary(account.AccountOp.toBinary({ sealedNote }));
    // Every system op has the schema 1.
    await root.submitNote({ ...op, schema: 1 });
  }

  read(): Notes {
    // The version is undefined if the storage cannot tell when the ops change. Nothing is cached then.
    const version = this.#source.version();
    if (version !== undefined && version === this.#cached?.version) return this.#cached.notes;

    const unknownOps = [...this.#root.system.ops()].filter(({ op }) => op.op.oneofKind === undefined);
    const written = unknownOps.flatMap((at) => {
      const decrypted = this.#decryptOnce(at);
      if (decrypted === undefined) return [];
      // `at.author` is a view of a stored row, so the cached result gets a copy.
      return { ...decrypted, author: at.author.slice() as PubKey, isCut: !this.#isTrusted(at) };
    });
    const notes = foldNotes(this.#root, written);

    // A missing key may arrive without a new op, so an incomplete result is not cached.
    const isComplete = written.length === unknownOps.length;
    if (version !== undefined && isComplete) this.#cached = { version, notes };
    return notes;
  }

  /** A thief can admit another person to the root. That person's notes are treated like cut ones. */
  #isTrusted(at: SystemOpAt): boolean {
    const { system, history } = this.#root;
    const accountPerson = history.genesis.intention.author;
    return this.#source.isUncut(at) && equalBytes(system.personOf(at.author), accountPerson);
  }

  #decryptOnce(at: SystemOpAt): Decrypted | undefined {
    const id = bytesKey(at.id);
    const known = this.#decryptedByOpId.get(id);
    if (known !== undefined) return known;
    const decrypted = this.#decrypt(at);
    if (decrypted !== undefined) this.#decryptedByOpId.set(id, decrypted);
    return decrypted;
  }

  /** Undefined while this node lacks the key. */
  #decrypt({ author, op }: SystemOpAt): Decrypted | undefined {
    const cipher = cipherOf(this.#root)!;
    try {
      const { sealedNote } = account.AccountOp.fromBinary(weaver.SystemOp.toBinary(op));
      if (cipher.isLocked(sealedNote)) return undefined;
      // `open` returns undefined for bytes that do not decrypt. The decoder then throws, which is handled below.
      const { note } = account.AccountNote.fromBinary(cipher.open(sealedNote, this.#originOf(author))!);
      if (note.oneofKind !== "listing") return { note };
      const link = decodeStoreLink(note.listing.link);
      return link === undefined ? NOT_A_NOTE : { note, link };
    } catch {
      // The op is malformed, or of another unknown kind, such as a key or a keeper.
      return NOT_A_NOTE;
    }
  }

  /** A note decrypts only with this origin, so no other author can copy it, and no other text passes for a note. */
  #originOf(author: PubKey): Origin {
    return { storeId: this.#root.id, author, purpose: "account" };
  }
}
