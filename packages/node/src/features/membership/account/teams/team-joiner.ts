/**
 * Brings the teams that an account lists to a device that lacks them (accounts.md). Service.
 *
 * A *listing* is the account's note of a team. It has a link to some members, and to the team's keepers. Both ways join
 * through those links:
 *
 *   fetchAll   runs in the background. It succeeds once another device of the person has admitted this one to the team.
 *   enterAll   runs when the user has given the recovery phrase, with which this device admits itself.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, coded, codeIn, LatticeError, reasonOf, storeIdOf, type Reason } from "@lattice/model";
import { encodeStoreLink } from "@lattice/systemstore";
import { RETIRED_NOTICE_MS } from "../../../../limits.ts";
import { awaitsFirstSync } from "../../../../stores/store-catalog.ts";
import { Turns } from "../../../../turns.ts";
import { startJoin, type JoinChoices } from "../../joining/joining.ts";
import { isFormerMemberRefusal } from "../../admitting/refusals.ts";
import { lastStepOf } from "../last-step.ts";
import { phrasesToJoinWith } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { type ListedTeam, linksTo } from "../own/notes.ts";
import { sourcesOfTeam } from "../sources/whom-to-ask.ts";
import { listTeam } from "./team-listing.ts";
import {
  absenceFrom,
  isPersonOut,
  keptInvite,
  noteLossyKeeper,
  setAbsence,
  setKeptInvite,
} from "./team-settings.ts";

export interface TeamFailure {
  readonly team: string;
  readonly error: LatticeError;
}

/** One call of `fetchAll`. */
interface Round {
  readonly signal: AbortSignal;
  /** By the `bytesKey` of a genesis hash. None of them rejects. */
  readonly attemptByTeam: Map<string, Promise<unknown>>;
}

type ChoicesWithPhrase = JoinChoices & { readonly phrase: string };

const NOT_ADMITTED = "no device has admitted this one yet";

export class TeamJoiner {
  readonly #own: OwnAccount;
  /** Only one attempt runs for a team at a time. */
  readonly #turns = new Turns();
  /** By the `bytesKey` of a genesis hash. */
  readonly #lastFailureByTeam = new Map<string, Reason>();
  #round: Round | undefined;
  #runningRecoveryCount = 0;
  #lastRecovery: { readonly lines: readonly Reason[]; readonly untilMs: number } | undefined;

  constructor(own: OwnAccount) {
    this.#own = own;
  }

  /** Why this node's copy of a team is not open, or else why the last attempt to get one has failed. */
  whyMissing({ genesisHash }: ListedTeam): Reason | undefined {
    const problem = this.#own.ports.catalog.byGenesis(genesisHash)?.problem;
    return problem || this.#lastFailureByTeam.get(bytesKey(genesisHash));
  }

  /**
   * Whether this device has left a team that the account still lists, and the members refuse to take it back. The
   * status then reports the team as absent, even if an old copy is here.
   */
  isLeftBehind({ genesisHash, isGone }: ListedTeam): boolean {
    const hasLeft = absenceFrom(this.#own.ports.inventory, genesisHash) === "left";
    return hasLeft && !isGone && this.#lastFailureByTeam.get(bytesKey(genesisHash)) === NOT_ADMITTED;
  }

  /** A recovery enters all teams itself, so `fetchAll` fetches nothing while it runs. */
  async duringRecovery<T>(recover: () => Promise<T>): Promise<T> {
    this.#runningRecoveryCount += 1;
    try {
      return await recover();
    } finally {
      this.#runningRecoveryCount -= 1;
    }
  }

  /** Keeps what a recovery has said about lost writes and removed devices, so that the status shows it for a while. */
  noteRecoveryWarnings(lines: readonly Reason[]): void {
    this.#lastRecovery = { lines, untilMs: this.#own.ports.clock.now() + RETIRED_NOTICE_MS };
  }

  recoveryWarnings(): readonly Reason[] {
    const last = this.#lastRecovery;
    return last !== undefined && this.#own.ports.clock.now() < last.untilMs ? last.lines : [];
  }

  /** Resolves with whether no team is left to fetch. */
  async fetchAll(signal: AbortSignal): Promise<boolean> {
    const own = this.#own;
    const due = this.#dueTeams();
    // A recovery enters the teams itself, but may fail. So the caller must try again later if any are due.
    if (this.#runningRecoveryCount > 0) return due.length === 0;

    const round: Round = { signal, attemptByTeam: new Map() };
    this.#round = round;
    this.fetchNewTeams();
    // The loop also visits the attempts that begin while it waits.
    for (const attempt of round.attemptByTeam.values()) await attempt;
    this.#round = undefined;

    // This device may have missed a change of keepers that another one has listed. `follow` tries the keepers in the
    // link if the known ones do not answer. The best listing comes first. It is not followed if it is *cut*: its author
    // was removed as of an earlier time, so a thief may have written it.
    for (const root of own.teams()) {
      const best = own.listed(root)?.listings[0];
      if (best?.isCut === false && !signal.aborted)
        await own.encryption.keepers.follow(best.link, { skipsFormer: true });
    }
    return !due.some((team) => this.#isFetchDue(team));
  }

  /**
   * Lets a running `fetchAll` also fetch the teams that were listed since it began. They would otherwise wait for a team
   * whose members do not answer.
   */
  fetchNewTeams(): void {
    if (this.#round === undefined || this.#runningRecoveryCount > 0) return;
    const { signal, attemptByTeam } = this.#round;
    for (const team of this.#dueTeams()) {
      const key = bytesKey(team.genesisHash);
      if (attemptByTeam.has(key)) continue;
      const attempt = this.#turns.take(team.genesisHash, () => this.#fetch(team, signal));
      // `whyMissing` reports the error.
      attemptByTeam.set(key, Promise.allSettled([attempt]));
    }
  }

  #dueTeams(): ListedTeam[] {
    // An account that has ended, or that this node may not write to for now, brings no teams.
    if (this.#own.writableRoot === undefined) return [];
    return [...this.#own.notes.teams.values()].filter((team) => this.#isFetchDue(team));
  }

  #isFetchDue(team: ListedTeam): boolean {
    const { catalog, inventory, departures } = this.#own.ports;
    // An *absence* says that this device has left the team, was refused, or has asked an admin to let the person back
    // in. A team is *gone* while the account says that the person has left it. Only the device that has asked back
    // tries such a team.
    const absence = absenceFrom(inventory, team.genesisHash);
    if (team.isGone && absence !== "asked-back") return false;
    // A copy that the user has deleted is not fetched again.
    if (absence === undefined) return this.#hasNeverHad(team);

    // The person was out of the team and may be back in, so this device tries until it is a member again. It leaves
    // alone a copy that is there but not open.
    const entry = catalog.byGenesis(team.genesisHash);
    return entry === undefined || (entry.store !== undefined && departures.isOutside(entry.store));
  }

  #hasNeverHad({ genesisHash }: ListedTeam): boolean {
    const { catalog, connector, inventory } = this.#own.ports;
    const entry = catalog.byGenesis(genesisHash);
    if (entry === undefined) return !inventory.wasDeleted(storeIdOf(genesisHash));
    // A copy whose first sync has broken off waits for the one peer that it came from. Without a session with that
    // peer, it counts as never fetched, because a new join also asks the other peers.
    return awaitsFirstSync(entry) && connector.session(entry.store!, entry.row.inviter!) === undefined;
  }

  async #fetch(team: ListedTeam, signal: AbortSignal): Promise<void> {
    // An attempt that had its turn before this one may have brought the team.
    if (!this.#isFetchDue(team)) return;
    // A device that has been in the team must fetch its earlier writes before it writes again. A new one need not.
    const choices = { isNewToStore: this.#hasNeverHad(team), signal };
    await this.#joinByLinks(team, choices).catch(() => this.#repeatReadmissionRequest(team, signal));
  }

  /**
   * If this device has kept the invite with which it has asked to come back, shows that invite again, because an admin
   * may be reachable now. A failure is not thrown: `whyMissing` keeps the error of the links, and the caller tries
   * again.
   */
  async #repeatReadmissionRequest({ genesisHash }: ListedTeam, signal: AbortSignal): Promise<void> {
    const { ports } = this.#own;
    const invite = keptInvite(ports.inventory, genesisHash);
    if (invite === undefined || signal.aborted) return;
    try {
      // `sparesInvite` leaves the invite unused if the person is back in already. This device is not new, so a
      // member that has never heard of it must not admit it as a second person.
      const choices = { sparesInvite: true, isNewToStore: false, signal };
      const { entry } = await lastStepOf(startJoin(invite, choices, ports));
      this.#lastFailureByTeam.delete(bytesKey(genesisHash));
      await ports.adoption.adoptChildren(entry!.store!);
    } catch (error) {
      // The user may have given a new invite meanwhile, which must stay.
      if (isFinalRefusal(error) && keptInvite(ports.inventory, genesisHash) === invite)
        await setKeptInvite(ports.inventory, genesisHash, undefined);
    }
  }

  /**
   * Enters teams with the phrase, and returns those that have failed. It also tries the teams that are noted as gone,
   * because a thief may have written that note. Their failures are expected, and not returned.
   */
  async enterAll(
    choices: ChoicesWithPhrase,
    teams: Iterable<ListedTeam> = this.#own.notes.teams.values(),
  ): Promise<TeamFailure[]> {
    const failures: TeamFailure[] = [];
    const attempts = [...teams].map((team) =>
      this.#turns
        .take(team.genesisHash, () => this.#enter(team, choices))
        .catch((error: unknown) => {
          if (!team.isGone) failures.push({ team: team.name, error: LatticeError.from(error) });
        }),
    );
    await Promise.all(attempts);
    choices.signal?.throwIfAborted();
    // The attempts end in any order, so the failures are sorted by name.
    return failures.sort((a, b) => (a.team < b.team ? -1 : 1));
  }

  async #enter(team: ListedTeam, choices: ChoicesWithPhrase): Promise<void> {
    const own = this.#own;
    const sync = (root: Store): Promise<boolean> =>
      own.ports.custody.catchUp(root, choices.signal ?? new AbortController().signal);
    const copyBeforeSync = own.storeOf(team.genesisHash);
    // This sync may be the first to show that the team has removed this device.
    if (copyBeforeSync !== undefined && this.#isMemberWithKeys(copyBeforeSync)) await sync(copyBeforeSync);
    const copy = own.storeOf(team.genesisHash);
    const isMember = copy !== undefined && this.#isMemberWithKeys(copy);
    // This device's own copy agrees with the note that the person has left.
    if (copy !== undefined && team.isGone && !isMember) return;

    const losses: Reason[] = [];
    const onLoss = (loss: Reason): void => {
      losses.push(loss);
      choices.onLoss?.(loss);
    };
    const root = isMember ? copy : await this.#joinWithAnyPhrase(team, { ...choices, onLoss });
    // A keeper that reports lost writes may have lost a change of this person's role too, so it cannot confirm that
    // role.
    if (losses.length > 0) await noteLossyKeeper(own.ports.inventory, team.genesisHash);
    if (!isMember) await sync(root);
    // The account says that the person has left, but they are in the team, so it goes back on the list. A listing that
    // names no device only renews a link, so this one names this node.
    if (team.isGone && own.writableRoot && own.isActive(root)) await listTeam(own, root, [own.ports.self]);
  }

  /** A member whose copy is `locked` lacks encryption keys. It joins again, because the phrase brings those too. */
  #isMemberWithKeys(copy: Store): boolean {
    const { departures } = this.#own.ports;
    return copy.system.isMember(copy.author) && !departures.isOutside(copy) && !copy.gate.find("locked");
  }

  /**
   * Tries the account's phrase, and then those of the person's earlier accounts. A key can remove only the younger keys
   * of its person. So if Ann's laptop has added her new phrase to a team, a thief of the laptop can remove that phrase,
   * but not her old one. If all fail, this prefers the answer that the person is a former member to the first error.
   */
  async #joinWithAnyPhrase(team: ListedTeam, choices: ChoicesWithPhrase): Promise<Store> {
    const errors: unknown[] = [];
    for (const phrase of phrasesToJoinWith(this.#own.notes, choices.phrase)) {
      try {
        return await this.#joinByLinks(team, { ...choices, phrase });
      } catch (error) {
        errors.push(error);
      }
    }
    const formerMemberRefusal = errors.find(isFormerMemberRefusal);
    const { inventory } = this.#own.ports;
    // The team gives this answer only to a phrase, which the device does not keep. It cannot ask again, so it saves the
    // answer.
    if (formerMemberRefusal !== undefined && !team.isGone && !isPersonOut(inventory, team.genesisHash))
      await setAbsence(inventory, team.genesisHash, "refused");
    throw formerMemberRefusal ?? errors[0];
  }

  /** Tries the team's links from the best to the worst. If all fail, it throws the error of the best. */
  async #joinByLinks(team: ListedTeam, choices: JoinChoices): Promise<Store> {
    const { ports } = this.#own;
    const errors: unknown[] = [];
    for (const link of linksTo(team)) {
      const members = sourcesOfTeam(this.#own, link);
      try {
        const token = encodeStoreLink({ ...link, members });
        // A person can have only so many devices, so a join with the phrase may remove an unused one.
        // `keepsUnusedDevices` prevents that: a recovery does it afterwards, in all teams together.
        const { entry } = await lastStepOf(startJoin(token, { ...choices, keepsUnusedDevices: true }, ports));
        this.#lastFailureByTeam.delete(bytesKey(team.genesisHash));
        // A join brings only the root, and a team's data is in a child.
        await ports.adoption.adoptChildren(entry!.store!);
        return entry!.store!;
      } catch (error) {
        choices.signal?.throwIfAborted();
        errors.push(error);
      }
    }

    const [error] = errors;
    // A join's own error would tell the user to ask for an invite, while this device only has to wait.
    const isNotAdmitted =
      choices.phrase === undefined && LatticeError.from(error).code === "permission-denied";
    const why = isNotAdmitted ? NOT_ADMITTED : whyNotEntered(error);
    this.#lastFailureByTeam.set(bytesKey(team.genesisHash), why);
    throw error;
  }
}

/**
 * Says why a team was not entered, for all calls except a recovery. The join's text for an outdated peer is replaced,
 * because only a recovery can be forced to accept such a peer.
 */
export function whyNotEntered(error: unknown): Reason {
  const why = reasonOf(error);
  if (codeIn(why)?.code !== "member-behind") return why;
  return coded("member-behind", {}, "no reachable copy has the latest changes of its members");
}

/**
 * Whether showing the same invite again cannot help: it is invalid, used or expired, this device was removed, or only
 * the phrase lets it back in. The code of the error's reason is more specific than the error's own, so it comes first.
 */
function isFinalRefusal(error: unknown): boolean {
  const { code } = codeIn(reasonOf(error)) ?? LatticeError.from(error);
  return code.startsWith("invite-") || code === "removed" || code === "phrase-needed";
}
