/**
 * Decides whether to believe a peer that refuses this node as removed (weaver.md §7). Service.
 *
 * Members send a removed node nothing more, not even its revocation. So it learns of its removal only from a refusal,
 * which is a *claim* without proof. The refuser is its *source*. A peer that still syncs with this node *disputes* the
 * claim, unless it is trusted less than the source.
 *
 * Say Ann removes Ben. His laptop and phone both lack the revocation, and go on syncing with each other. That must not
 * dispute Ann's refusal. So admins and *keepers*, the team's servers, are trusted most, then other members, and this
 * node's own person least. `root` is the store that lists the members.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type PubKey } from "@lattice/model";
import { REMOVED, type SyncSession } from "@lattice/sync";
import type { RemovalSource } from "../../../stores/inventory.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";
import { grantCountOf } from "../people/readmissions.ts";
import { isSamePerson } from "./key-checks.ts";

interface RemovalClaimsOptions extends Pick<MemberPorts, "catalog" | "connector" | "membership"> {
  readonly stores: Stores;
}

interface RemovalClaim {
  /** The reason that the source has given, for the user. */
  readonly text: string;
  /** Undefined if a release before 0.6 has saved the claim. */
  readonly source: RemovalSource | undefined;
}

export class RemovalClaims {
  readonly #options: RemovalClaimsOptions;

  constructor(options: RemovalClaimsOptions) {
    this.#options = options;
  }

  /** The claim whose source is trusted most, among the present ones and the saved one. */
  strongest(root: Store): RemovalClaim | undefined {
    const trustOf = ({ source }: RemovalClaim): number =>
      this.#options.membership.trustIn(root, source?.peer);
    return this.#all(root).sort((a, b) => trustOf(b) - trustOf(a))[0];
  }

  /** Whether the last answer of any peer was a refusal, even a disputed one. */
  isRefused(root: Store): boolean {
    return this.#present(root).length > 0;
  }

  /** Whether the last answer of a peer was a refusal that no other peer disputes. */
  isShutOut(root: Store): boolean {
    return this.#present(root).some((claim) => !this.isDisputed(root, claim));
  }

  /**
   * Like `isShutOut`, but without this node's own person, because a thief with one of its devices can cause those
   * refusals.
   */
  isShutOutByOthers(root: Store): boolean {
    const { system, author } = root;
    const isOther = (peer: PubKey): boolean => !isSamePerson(system, peer, author);
    return this.#present(root).some((claim) => isOther(claim.source.peer) && !this.isDisputed(root, claim));
  }

  /**
   * A node that believes a claim refuses its user's changes, so a single liar could lock all owners out. An owner may
   * therefore still remove a `target` that is the source of a claim, unless that is its own person.
   */
  mayContest(root: Store, target: PubKey): boolean {
    const { system, roster, author } = root;
    if (!roster.can(author, "own") || isSamePerson(system, target, author)) return false;
    return this.#all(root).some(({ source }) => source && isSamePerson(system, source.peer, target));
  }

  /** A session is *live* once it has caught up, which shows that its peer accepts this node. */
  isDisputed(root: Store, { source }: RemovalClaim): boolean {
    const { connector, membership } = this.#options;
    return connector
      .sessions(root)
      .some(({ peer, isLive }) => isLive && membership.outweighs(root, { peer, refuser: source?.peer }));
  }

  /** Saves the claim that this node believes, so that it lasts while its source is unreachable, and over a restart. */
  async save(root: Store, session?: SyncSession): Promise<void> {
    const { catalog, stores } = this.#options;
    const row = catalog.entryOf(root)?.row;
    if (row === undefined || root.parent !== undefined) return;

    const claim = this.strongest(root);
    const isBelieved =
      claim && !this.isDisputed(root, claim) && !(session && this.#hasDisputed(session, claim));
    const { text, source } = isBelieved === true ? claim : {};
    // `grantCount` is how often this node had been given a role at the refusal. A higher count shows a readmission.
    if (text !== row.removal || source?.grantCount !== row.removalSource?.grantCount)
      await stores.putRow(root, { ...row, removal: text, removalSource: source });
  }

  /**
   * `isDisputed` sees only running sessions, and this one may have just ended. One that had caught up shows that its
   * peer has accepted this node, unless it has ended with a refusal.
   */
  #hasDisputed({ store, peer, isLive }: SyncSession, { source }: RemovalClaim): boolean {
    const hasRefused = this.#present(store).some((claim) => equalBytes(claim.source.peer, peer));
    return (
      isLive && !hasRefused && this.#options.membership.outweighs(store, { peer, refuser: source?.peer })
    );
  }

  #all(root: Store): RemovalClaim[] {
    return [...this.#present(root), ...this.#saved(root)];
  }

  /** The claims of the peers whose last answer was that this node no longer belongs to the store. */
  #present(root: Store): (RemovalClaim & { source: RemovalSource })[] {
    const { connector, membership } = this.#options;
    const refusals = connector.refusals(root, REMOVED).filter(({ peer }) => !this.#isVoid(root, peer));
    return refusals.map(({ peer, message, grantCount }) => ({
      text: quote(membership.labelOf(root, peer), message),
      source: { peer, grantCount },
    }));
  }

  /**
   * The saved claim ends if it is disputed or void, or if this node has been admitted again since. It also ends if no
   * peer is left, because no session could then dispute it.
   */
  #saved(root: Store): RemovalClaim[] {
    const { catalog, membership } = this.#options;
    const { removal: text, removalSource: source } = catalog.entryOf(root)?.row ?? {};
    if (text === undefined || (source && this.#isVoid(root, source.peer))) return [];
    const claim = { text, source };
    const isReadmitted = source && root.isOpen && grantCountOf(root.system, root.author) > source.grantCount;
    const hasEnded = isReadmitted || this.isDisputed(root, claim) || membership.peersOf(root).length === 0;
    return hasEnded ? [] : [claim];
  }

  /** A claim ends with the membership of its source, which may have been removed for that very lie. */
  #isVoid(root: Store, source: PubKey): boolean {
    return root.isOpen && this.#options.membership.isFormer(root, source);
  }
}

/** Names the source of a claim, unless the claim starts with that name. */
function quote(source: string, claim: string): string {
  return claim.startsWith(`${source} `) ? claim : `${source} says that ${claim}`;
}
