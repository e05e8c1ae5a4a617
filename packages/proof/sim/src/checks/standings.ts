/**
 * Compares what a node believes about members with what its own logs say, by the naive implementation.
 *
 *  1. Everybody has the same role in both, and somebody is an owner.
 *  2. Exactly the writes that do not count are marked as cut.
 *  3. A parent lists a child if an admin has added it.
 *  4. A store refuses calls exactly if it or a store above it is archived, or was added beyond a cut.
 *  5. The node has no session with a former member.
 */
import { bytesKey, equalBytes, isIdentityKey, type Intention, type PubKey } from "@lattice/model";
import { decodeOps, type Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import { weaver } from "@lattice/proto";
import { isLevel, Role } from "@lattice/systemstore";
import type { Machine } from "../machine.ts";
import { Violation } from "../violation.ts";
import { NaiveHistory } from "./naive-history.ts";
import { NaiveRoles, type Cuts } from "./naive-roles.ts";

export class Standings {
  readonly #machine: Machine;
  readonly #root: Store;
  readonly #roles: NaiveRoles;
  readonly #cuts = new Map<Store, Cuts>();

  constructor(machine: Machine, root: Store) {
    this.#machine = machine;
    this.#root = root;
    this.#roles = new NaiveRoles(new NaiveHistory([root]));
    this.#cuts.set(root, this.#roles.rootCuts);
  }

  /** The intentions of a store whose authors could write them, in the order of the log. */
  counting(store: Store): Intention[] {
    const cuts = this.#cutsOf(store);
    return cuts.history.all().filter((at) => this.#counts(at, cuts));
  }

  /** Whether the author's admission may have been cut at some time. `isDemoted` names the targets of revocations. */
  mayHaveLostGrant(author: Uint8Array, isDemoted: (key: Uint8Array) => boolean): boolean {
    const possiblyCut = new Set<string>();
    for (const { at, member } of this.#roles.admissions)
      if (isDemoted(at.author) || possiblyCut.has(bytesKey(at.author))) possiblyCut.add(member);
    return possiblyCut.has(bytesKey(author));
  }

  check(store: Store, number: number): void {
    const fault =
      (store === this.#root ? this.#wrongRole() : this.#wrongListing(store)) ||
      this.#wrongCut(store) ||
      this.#wrongStatus(store) ||
      this.#wrongSession(store);
    if (fault !== "") throw new Violation("standing", `${this.#machine.name}, store ${number}: ${fault}`);
  }

  #wrongRole(): string {
    const { system } = this.#root;
    if (!system.members().some(({ role }) => role === Role.OWNER)) return "there is no owner";
    const { history } = this.#roles.rootCuts;
    const admitted = [
      ...history.ops("admit").map(({ admit }) => admit),
      ...history.ops("redeem").map(({ redeem }) => redeem),
    ];
    const keys = [
      history.genesis.author,
      ...system.memberKeys(),
      ...admitted.map(({ member }) => member as PubKey),
    ];
    for (const key of keys.filter(isIdentityKey)) {
      const found = system.roleNow(key);
      const wanted = this.#roles.roleOf(bytesKey(key));
      if (found !== wanted) return `${shortForm(key)} has the role ${Role[found]} instead of ${Role[wanted]}`;
    }
    return "";
  }

  #wrongCut(store: Store): string {
    const { projection } = store.replica;
    const cuts = this.#cutsOf(store);
    for (const at of projection.paused === "" ? cuts.history.all() : []) {
      const op = decodeOps(at)?.op;
      const reason = projection.poisonReason(at.id) ?? "";
      if (op?.oneofKind !== "app" || isLevel(op.app.schema) || (reason !== "" && reason !== "cut")) continue;
      if (this.#counts(at, cuts) === (reason === "")) continue;
      return `${shortForm(at.hash)} by ${shortForm(at.author)} ${reason === "" ? "counts but is beyond a cut" : "is cut but should count"}`;
    }
    return "";
  }

  #wrongListing(child: Store): string {
    const isListed = this.#parentOf(child)!.system.child(child.genesisHash) !== undefined;
    if (isListed === (this.#additionOf(child) === "counts")) return "";
    return isListed ? "its parent lists it, but no admin has added it" : "its parent does not list it";
  }

  #wrongStatus(store: Store): string {
    let isClosed = false;
    for (let each: Store | undefined = store; each !== undefined; each = this.#parentOf(each))
      isClosed ||= this.#isArchived(each) || this.#additionOf(each) === "cut";
    const block = store.gate.find("archived");
    if (isClosed === (block !== undefined)) return "";
    return isClosed
      ? "it should be closed but is in use"
      : `it should be in use, but is blocked as ${block?.cause}`;
  }

  /** A node closes sessions when the removal is on its disk. Until then, it only sends nothing. */
  #wrongSession(store: Store): string {
    if (this.#root.durableWseq < this.#root.log.head.wseq) return "";
    const former = this.#machine
      .node!.livePeers(store)
      .find((peer) => this.#root.system.isFormerMember(peer));
    return former === undefined ? "" : `it has a session with the former member ${shortForm(former)}`;
  }

  /** The admission of an author can be lost with a disk. Its writes in child stores then keep their effect. */
  #counts(at: Intention, cuts: Cuts): boolean {
    const wasAdmitted =
      equalBytes(at.author, this.#root.history.genesis.intention.author) ||
      this.#roles.admissions.some(({ member }) => member === bytesKey(at.author));
    return !wasAdmitted || this.#roles.counts(at, cuts);
  }

  #isArchived({ genesisHash }: Store): boolean {
    const { rootCuts } = this.#roles;
    const last = rootCuts.history
      .ops("setStatus")
      .findLast(
        ({ at, setStatus }) => equalBytes(setStatus.genesisHash, genesisHash) && this.#roles.isByAdmin(at),
      );
    return last?.setStatus.status === weaver.Status.ARCHIVED;
  }

  /** `lost`: the op, or the promotion of its author, was lost with a disk. */
  #additionOf(child: Store): "counts" | "cut" | "lost" {
    const parent = this.#parentOf(child);
    if (parent === undefined) return "counts";
    const cuts = this.#cutsOf(parent);
    const additions = cuts.history
      .ops("childAdd")
      .filter(({ childAdd }) => equalBytes(childAdd.genesisBody, child.log.at(1).intention.body));
    if (additions.some(({ at }) => this.#roles.isByAdmin(at, cuts))) return "counts";
    return additions.some(({ at }) => this.#root.system.roleAt(at.author, at.id) >= Role.ADMIN)
      ? "cut"
      : "lost";
  }

  #parentOf({ parent }: Store): Store | undefined {
    return parent && this.#machine.storeOf(parent);
  }

  #cutsOf(store: Store): Cuts {
    if (!this.#cuts.has(store)) this.#cuts.set(store, this.#roles.cutsIn(new NaiveHistory([store])));
    return this.#cuts.get(store)!;
  }
}
