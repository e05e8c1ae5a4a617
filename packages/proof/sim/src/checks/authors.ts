/** Records who really wrote what. No node can know that. */
import { bytesKey, type Intention, type PubKey } from "@lattice/model";
import { decodeOps, type Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import type { weaver } from "@lattice/proto";
import { KeyKind } from "@lattice/systemstore";
import { Violation } from "../violation.ts";

export class Authors {
  readonly #couldBeTold: (storeKey: string, id: string) => boolean;
  readonly #written = new Set<string>();
  readonly #flushed = new Set<string>();
  /**
   * The intentions seen at each position of a chain. There are several only if the author could not know of
   * the first.
   */
  readonly #places = new Map<string, Set<string>>();
  readonly #placed = new Set<string>();
  /** Authors that may write twice at one position, because their disk was copied or restored. */
  readonly #forkers = new Set<string>();
  readonly #liars = new Set<string>();
  /** The keys of invites. They have no disk, and a newcomer that tries again signs another enrolment. */
  readonly #invites = new Set<string>();
  /** Everything that the logs of each machine ever contained. */
  readonly #readBy = new Map<string, Set<string>>();
  readonly #losers = new Set<string>();
  readonly #cut = new Set<string>();
  readonly #demoted = new Set<string>();
  readonly #forgotten = new Set<string>();
  readonly #admissions: { readonly storeKey: string; readonly intention: Intention }[] = [];

  /**
   * `couldBeTold`: whether a reachable node has an intention, so that an author that lost it learns of it in
   * time.
   */
  constructor(couldBeTold: (storeKey: string, id: string) => boolean) {
    this.#couldBeTold = couldBeTold;
  }

  /** The author's log was damaged. It waits for others to return what it lost, as long as one of them can. */
  mayHaveLost(author: PubKey): void {
    this.#losers.add(bytesKey(author));
  }

  mayFork(author: PubKey): void {
    this.#forkers.add(bytesKey(author));
  }

  /** Takes the key of an author. */
  mayWriteTwice(author: string): boolean {
    return this.#forkers.has(author);
  }

  /** Some nodes may take writes of this author for cut, at least for a while. */
  mayBeCut(author: PubKey): void {
    this.#cut.add(bytesKey(author));
    this.mayBeDemoted(author);
  }

  /** The same can happen to those that this author has admitted. */
  mayBeDemoted(author: PubKey): void {
    this.#demoted.add(bytesKey(author));
  }

  wasCut(author: Uint8Array): boolean {
    return this.#cut.has(bytesKey(author));
  }

  wasDemoted(author: Uint8Array): boolean {
    return this.#demoted.has(bytesKey(author));
  }

  isLiar(author: PubKey): void {
    this.#liars.add(bytesKey(author));
  }

  /**
   * No log contains these intentions any more, so their positions may be used again. They can still return
   * from a buffer.
   */
  forget(ids: ReadonlySet<string>): void {
    for (const id of ids) this.#forgotten.add(id);
  }

  /** All admissions to this store that anybody could see. */
  admissions(storeKey: string): Intention[] {
    return this.#admissions.filter((each) => each.storeKey === storeKey).map(({ intention }) => intention);
  }

  /** Admissions to this store that no log contains any more. What was written under them remains. */
  forgottenAdmissions(storeKey: string): Intention[] {
    return this.admissions(storeKey).filter(({ id }) => this.#forgotten.has(bytesKey(id)));
  }

  lies(author: PubKey): boolean {
    return this.#liars.has(bytesKey(author));
  }

  /** The log of `reader` contains the intention. */
  read(reader: string, { id }: Intention): void {
    const known = this.#readBy.get(reader) ?? new Set();
    this.#readBy.set(reader, known.add(bytesKey(id)));
  }

  hasRead(reader: string, { id }: Intention): boolean {
    return this.#readBy.get(reader)?.has(bytesKey(id)) === true;
  }

  /** The intention is on its author's disk, so others may have it from now on. */
  flushed({ id }: Intention): void {
    this.#flushed.add(bytesKey(id));
  }

  mayBeSent({ id, author }: Intention): boolean {
    return this.#flushed.has(bytesKey(id)) || this.#isUnwatched(author);
  }

  wrote(intention: Intention): void {
    this.#written.add(bytesKey(intention.id));
    const admit = admissionIn(intention);
    if (admit?.consent?.kind === KeyKind.INVITE) this.#invites.add(bytesKey(admit.member));
  }

  knows({ id, author }: Intention): boolean {
    return this.#written.has(bytesKey(id)) || this.#isUnwatched(author);
  }

  /** Others can see the intention, so its position is taken. */
  place(store: Store, intention: Intention): void {
    const { id, author, seq } = intention;
    const storeKey = bytesKey(store.genesisHash);
    const place = storeKey + bytesKey(author) + String(seq);
    const known = this.#places.get(place) ?? new Set();
    this.#places.set(place, known);
    if (
      !known.has(bytesKey(id)) &&
      [...known].some((before) => !this.#mayWriteAgain(author, storeKey, before))
    )
      throw new Violation("fork", `${shortForm(author)} used sequence number ${seq} twice`);
    if (!known.has(bytesKey(id)) && admissionIn(intention) !== undefined)
      this.#admissions.push({ storeKey, intention });
    known.add(bytesKey(id));
    this.#placed.add(bytesKey(id));
  }

  /** Whether others may have it. */
  isPlaced(id: string): boolean {
    return this.#placed.has(id);
  }

  #isUnwatched(author: PubKey): boolean {
    return this.#liars.has(bytesKey(author)) || this.#invites.has(bytesKey(author));
  }

  #mayWriteAgain(author: PubKey, storeKey: string, before: string): boolean {
    const key = bytesKey(author);
    if (this.#forkers.has(key) || this.#isUnwatched(author) || this.#forgotten.has(before)) return true;
    return this.#losers.has(key) && !this.#couldBeTold(storeKey, before);
  }
}

function admissionIn(intention: Intention): weaver.Admit | undefined {
  const op = decodeOps(intention)?.op;
  return op?.oneofKind === "system" && op.system.op.oneofKind === "admit" ? op.system.op.admit : undefined;
}
