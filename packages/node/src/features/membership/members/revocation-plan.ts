/** Works out which keys a removal or a lower role concerns, and the ops for it (people.md §5). Without people, that is one key. */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut, revocationOp } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  defined,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  keyInviteId,
  KeyKind,
  mayAdminister,
  NONCE_BYTES,
  revocationName,
  roleOfSystemOp,
  Role,
  type SystemState,
} from "@lattice/systemstore";
import { grantStep, isUnconfirmed, lastingKeys } from "../people/grants.ts";
import { systemStep, type Step } from "../people/key-chain.ts";
import { closingsOf, closingSteps, mayCloseLater, needsClosing, withdrawalOf } from "../people/closings.ts";
import { grantsAfterCut } from "./grants-after-cut.ts";

export interface RevocationRequest {
  /** The key that writes the revocations. */
  readonly actor: PubKey;
  readonly targets: readonly PubKey[];
  /** None removes them. */
  readonly role: Role;
  /** Also cuts their writes from this time on. */
  readonly sinceMs?: number | undefined;
  /** Admits again the other people that they have admitted since then. */
  readonly keepsAdmitted?: boolean | undefined;
  /** See `syncBeforeCut`. */
  readonly isSynced: boolean;
  readonly force?: boolean | undefined;
  /** The rest of their person stays. */
  readonly isOfDevice?: boolean;
  /** Devices that stay, although they may have joined with an invite of a target. */
  readonly spared?: readonly PubKey[];
}

/** A present key that has its role from one of the targets. With `isCut`, it loses it. */
export interface Dependent {
  readonly key: PubKey;
  readonly isCut: boolean;
  /** Otherwise its role comes from another dependent that is cut. */
  readonly isDirect: boolean;
}

/** A device, and all that it has added in turn. A thief could have dated those back, so their dates do not matter. */
export function deviceAndOffspring(system: SystemState, device: PubKey, kept: readonly PubKey[]): PubKey[] {
  const found = new Set([bytesKey(device)]);
  const spared = new Set(kept.map(bytesKey));
  const peopleOf = (key: PubKey): string[] =>
    system.standingOf(key)?.terms.map(({ person = key }) => bytesKey(person)) ?? [];
  const people = new Set(peopleOf(device));
  // A thief can make a key show in another person, so this follows the first grant of each key in each person of the device.
  const admissions = system
    .allKeys()
    .flatMap((key) =>
      peopleOf(key).flatMap((person, at, all) =>
        people.has(person) && all.indexOf(person) === at
          ? { ...system.standingOf(key)!.terms[at]!, key }
          : [],
      ),
    );
  const added: PubKey[] = [];
  // An admission is later than that of its author.
  for (const { key, by } of admissions.sort((a, b) => compareBytes(a.id, b.id))) {
    if (!found.has(bytesKey(by)) || found.has(bytesKey(key)) || spared.has(bytesKey(key))) continue;
    found.add(bytesKey(key));
    added.push(key);
  }
  return [device, ...added.filter((key) => system.kindOf(key) !== KeyKind.INVITE)];
}

export class RevocationPlan {
  readonly #root: Store;
  readonly #request: RevocationRequest;
  /** By `bytesKey` of each target. */
  readonly #tips: ReadonlyMap<string, IntentionId[]>;
  #grantsLeft: ((key: PubKey) => weaver.Term[]) | undefined;

  constructor(root: Store, request: RevocationRequest) {
    this.#root = root;
    this.#request = request;
    const tipsOf = (key: PubKey): IntentionId[] =>
      cutTips(root, key, request.sinceMs).map(({ intention }) => intention.id);
    this.#tips = new Map(request.targets.map((key) => [bytesKey(key), tipsOf(key)]));
  }

  /** Oldest first within each person. */
  dependents(): Dependent[] {
    const { system, roster } = this.#root;
    const people = new Map(system.allKeys().map((key) => [bytesKey(system.personOf(key)), key]));
    const present = [...people.values()]
      .flatMap((key) => lastingKeys(system, key))
      .filter((key) => roster.can(key, "read") && !this.#tips.has(bytesKey(key)))
      .map((key) => ({ key, sponsors: this.#lastingGrants(key).map((term) => this.#sponsorOf(key, term)) }));
    // A key whose admission is cut has admitted nobody, even if it is admitted again.
    const lost = new Set<string>();
    const isLost = (term: weaver.Term): boolean => this.#isCut(term) || lost.has(bytesKey(term.by));
    for (let count = -1; count < lost.size;) {
      count = lost.size;
      for (const { key, sponsors } of present) if (sponsors.every(isLost)) lost.add(bytesKey(key));
    }
    return present.flatMap(({ key, sponsors }) => {
      const isDirect = sponsors.every(({ by }) => this.#tips.has(bytesKey(by)));
      const isCut = lost.has(bytesKey(key));
      return isDirect || isCut ? { key, isCut, isDirect } : [];
    });
  }

  /**
   * `names` and `revocations` follow the order of the targets. `childrenOf` returns the ids of the child stores in which the
   * caller writes a target's cut, and what it has seen in the others, and the time.
   */
  steps(
    random: Random,
    childrenOf: (target: PubKey) => Pick<weaver.Revoke, "children" | "seen" | "atMs">,
  ): { confirmations: Step[]; revocations: Step[]; closings: Step[]; names: Uint8Array[] } {
    const root = this.#root;
    const { actor, targets, role, sinceMs, isOfDevice } = this.#request;
    const nonces = targets.map(() => random.bytes(NONCE_BYTES));
    const revocations = targets.map((member, at) => {
      const tips = defined(this.#tips.get(bytesKey(member)), "a plan has a cut for each target");
      const revocation = { member, role, sinceMs, nonce: nonces[at]!, ...childrenOf(member) };
      return systemStep(revocationOp(root, { ...revocation, ...(isOfDevice && { isOfDevice }) }, tips), tips);
    });
    return {
      confirmations: [
        ...this.#confirmations(),
        ...this.formerDevices().map((key) =>
          grantStep(root.system, key, { role: Role.WRITER, liftsNothing: true }),
        ),
      ],
      revocations,
      closings: this.closings(random),
      names: nonces.map((nonce) => revocationName(actor, nonce)),
    };
  }

  /** The former devices of people who are kept. A new grant keeps their writes, and ends as the old one has: by their phrase, or their own step down. */
  formerDevices(): PubKey[] {
    const { system, roster } = this.#root;
    if (this.#request.keepsAdmitted !== true || !roster.can(this.#request.actor, "admin")) return [];
    const phrases = this.dependents().filter(
      ({ key, isCut }) => isCut && roster.can(key, "write") && equalBytes(system.personOf(key), key),
    );
    return phrases.flatMap(({ key: first }) =>
      system.keysOf(first).filter((key) => {
        const isEnd = ({ by, role }: weaver.Revocation): boolean =>
          role === Role.UNSPECIFIED && [first, key].some((each) => equalBytes(each, by));
        const { terms } = system.standingOf(key)!;
        const isDevice =
          system.kindOf(key) === KeyKind.UNSPECIFIED &&
          !isUnconfirmed(system, key) &&
          !this.#tips.has(bytesKey(key));
        return (
          isDevice &&
          terms.some(({ role }) => role >= Role.WRITER) &&
          terms.every(({ revocations }) => revocations.some(isEnd))
        );
      }),
    );
  }

  /** Whether this op counts as that of an admin now, and no longer after the revocations. A new grant for its author comes too late for it. */
  cutsAdminOp(op: { readonly id: IntentionId; readonly author: PubKey }): boolean {
    const root = this.#root;
    const standing = root.system.standingOf(op.author);
    if (standing === undefined || mayAdminister(this.#request.role)) return false;
    const isWithin = (tips: readonly Uint8Array[]) => isWithinCut(root, op.id, tips as IntentionId[]);
    const countsUnder = (terms: weaver.Term[]): boolean =>
      mayAdminister(roleOfSystemOp({ ...standing, terms }, { id: op.id, isWithin }));
    return (
      countsUnder(standing.terms) &&
      (this.#isCut({ id: op.id, by: op.author }) || !countsUnder(this.grantsLeft(op.author)))
    );
  }

  /** Without those that this plan writes. */
  grantsLeft(key: PubKey): weaver.Term[] {
    this.#grantsLeft ??= grantsAfterCut(this.#root.system, (op) => this.#isCut(op));
    return this.#grantsLeft(key);
  }

  closings(random: Random): Step[] {
    return this.invitesToClose().flatMap((key) =>
      closingSteps(this.#root, key, random, this.#request.spared),
    );
  }

  invitesToClose(): PubKey[] {
    return this.#invitesToEnd().filter((key) => !this.#closesLater(key));
  }

  /** This node writes them, and not the actor. */
  withdrawals(): weaver.SystemOp["op"][] {
    return this.#invitesToEnd()
      .filter((key) => this.#closesLater(key) && !this.#root.system.invite(keyInviteId(key))!.revoked)
      .map(withdrawalOf);
  }

  /** Offline, closing somebody else's invite for a group would evict its newest users. After a theft, that is the lesser harm. */
  #closesLater(key: PubKey): boolean {
    const { system, author } = this.#root;
    const { isSynced, force, sinceMs } = this.#request;
    if (isSynced || force === true || sinceMs !== undefined || !mayCloseLater(this.#root, key)) return false;
    const { uses = 1, inviter } = system.invite(keyInviteId(key))!;
    return uses > 1 && ![inviter, author].some((each) => this.#tips.has(bytesKey(each)));
  }

  /** Devices that stay in the targets' own person are always admitted again. */
  #confirmations(): Step[] {
    const { system } = this.#root;
    const { actor, targets, keepsAdmitted } = this.#request;
    const isKept = ({ key, isDirect }: Dependent): boolean =>
      keepsAdmitted === true ||
      (isDirect && targets.length > 0 && equalBytes(system.personOf(key), system.personOf(targets[0]!)));
    return this.dependents()
      .filter((each) => each.isCut && isKept(each))
      .flatMap(({ key }) => {
        const grant = { role: Math.min(system.roleNow(key), system.roleNow(actor)), liftsNothing: true };
        const lifted = keepsAdmitted === true ? this.#liftedBy(key) : undefined;
        // Only a grant that lifts nothing lets earlier writes count.
        return [grant, ...(lifted ? [{ ...grant, ...lifted }] : [])].map((each) =>
          grantStep(system, key, each),
        );
      });
  }

  /** If the cut grant was a readmission, a new one must lift the same revocations, unless those are cut too. */
  #liftedBy(key: PubKey): Pick<weaver.Admit, "after"> | undefined {
    const { terms } = this.#root.system.standingOf(key)!;
    if (terms.every(({ revocations }) => revocations.every((each) => this.#isCut(each)))) return undefined;
    const grant = this.#lastingGrants(key).at(-1);
    const op = grant && this.#root.system.op(grant.id as IntentionId)?.op?.op;
    return op?.oneofKind === "admit" && op.admit.after ? { after: op.admit.after } : undefined;
  }

  /** The targets know the seeds of the invites that they have made or used, and their own closings may be cut. */
  #invitesToEnd(): PubKey[] {
    const { system } = this.#root;
    const { actor, targets, isOfDevice } = this.#request;
    // The first admission need not count: a second use of an invite may have been readmitted.
    const admittersOf = (key: PubKey): Uint8Array[] => {
      const first = system.admissionOf(key);
      const author = first && system.op(first)?.author;
      return [...(system.standingOf(key)?.terms.map(({ by }) => by) ?? []), ...(author ? [author] : [])];
    };
    const known = targets.flatMap((key) => [
      key,
      ...admittersOf(key),
      ...(isOfDevice === true ? [] : system.keysOf(key)),
    ]);
    const own = new Set(known.map(bytesKey));
    return system.allKeys().filter((key) => {
      if (system.inviteTermOf(key) === undefined) return false;
      // A removed member could return under new keys with any ticket for a group.
      const isForGroup =
        this.#request.role === Role.UNSPECIFIED && (system.invite(keyInviteId(key))?.uses ?? 1) > 1;
      const isKnown =
        isForGroup || own.has(bytesKey(key)) || admittersOf(key).some((by) => this.#tips.has(bytesKey(by)));
      const isConcerned = isKnown || closingsOf(system, key).some((each) => this.#isCut(each));
      return isConcerned && needsClosing(system, { key, closer: actor }, (each) => !this.#isCut(each));
    });
  }

  /** Those that would give a key its present role if they counted. A readmitted key also has grants that have ended. */
  #lastingGrants(key: PubKey): weaver.Term[] {
    const { roster } = this.#root;
    const leavesRole = (each: weaver.Revocation): boolean =>
      each.role >= roster.roleOf(key) || this.#isCut(each);
    return roster.grantsOf(key).filter(({ revocations }) => revocations.every(leavesRole));
  }

  /** Follows a grant up through the keys of its own person, to the one that a target or another person has made. */
  #sponsorOf(key: PubKey, term: weaver.Term): weaver.Term {
    const { system } = this.#root;
    const by = term.by as PubKey;
    const isOwn =
      !equalBytes(by, key) && (system.isTicket(by) || equalBytes(system.personOf(by), system.personOf(key)));
    const above = isOwn && !this.#tips.has(bytesKey(by)) ? system.standingOf(by)?.terms[0] : undefined;
    return above === undefined || compareBytes(above.id, term.id) >= 0 ? term : this.#sponsorOf(by, above);
  }

  #isCut({ id, by }: { readonly id: Uint8Array; readonly by: Uint8Array }): boolean {
    const tips = this.#tips.get(bytesKey(by));
    return tips !== undefined && !isWithinCut(this.#root, id as IntentionId, tips);
  }
}
