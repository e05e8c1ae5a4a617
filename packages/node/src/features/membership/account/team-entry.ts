/** Brings the listed teams to a device that lacks them: as a member that another device has admitted, or with the phrase. */
import type { Store } from "@lattice/kernel";
import { bytesKey, codeIn, LatticeError, reasonOf, storeIdOf, type Reason } from "@lattice/model";
import { encodeStoreLink } from "@lattice/systemstore";
import { Turns } from "../../../turns.ts";
import { startJoin, type JoinChoices, type JoinStep } from "../joining/joining.ts";
import { linksTo, type ListedTeam } from "./account-notes.ts";
import { withFormerPhrases } from "./move/former-phrases.ts";
import type { OwnAccount } from "./own-account.ts";
import { absenceOf, keepInvite, keptInvite, listTeam } from "./team-listing.ts";
import { sourcesOfTeam } from "./sources/whom-to-ask.ts";

export interface TeamFailure {
  readonly team: string;
  readonly error: LatticeError;
}

export class TeamEntry {
  readonly #own: OwnAccount;
  readonly #turns = new Turns();
  /** Why the last attempt has failed, by the `bytesKey` of a genesis hash. */
  readonly #failures = new Map<string, Reason>();
  /** A recovery enters all teams itself. */
  recoveryCount = 0;
  /** What the last recovery has said about lost writes, and about the devices that it has removed. */
  notices: { readonly lines: readonly Reason[]; readonly untilMs: number } = { lines: [], untilMs: 0 };

  constructor(own: OwnAccount) {
    this.#own = own;
  }

  whyMissing({ genesisHash }: ListedTeam): Reason | undefined {
    return (
      this.#own.ports.catalog.byGenesis(genesisHash)?.problem || this.#failures.get(bytesKey(genesisHash))
    );
  }

  /** Resolves with whether no team is left to fetch. A copy that the user has deleted stays away, unless the person comes back. */
  async fetchAll(signal: AbortSignal): Promise<boolean> {
    const own = this.#own;
    const { catalog, inventory, departures } = own.ports;
    const isNew = ({ genesisHash }: ListedTeam): boolean =>
      !catalog.byGenesis(genesisHash) && !inventory.wasDeleted(storeIdOf(genesisHash));
    const isDue = (team: ListedTeam): boolean => {
      const absence = absenceOf(own, team.genesisHash);
      const entry = catalog.byGenesis(team.genesisHash);
      if (team.isGone && absence !== "asked-back") return false;
      if (absence === "") return isNew(team);
      return entry === undefined || (entry.store !== undefined && departures.isOutside(entry.store));
    };
    const due = own.writable === undefined ? [] : [...own.notes.teams.values()].filter(isDue);
    if (this.recoveryCount > 0) return due.length === 0;
    const fetch = (team: ListedTeam): Promise<unknown> =>
      this.#turns.take(
        team.genesisHash,
        async () =>
          isDue(team) &&
          (await this.#enter(team, { isNew: isNew(team), signal }).catch(() => this.#askBack(team, signal))),
      );
    // `whyMissing` has the errors.
    await Promise.allSettled(due.map(fetch));
    // This device may have missed a change of keepers that another one has listed.
    for (const root of own.teams()) {
      const [best] = own.listed(root)?.listings ?? [];
      if (best?.isCut === false && !signal.aborted) await own.encryption.keepers.follow(best.link);
    }
    return !due.some(isDue);
  }

  /** Tries the teams that the person has left too, because a thief may have written that. Only those fail in silence. */
  async enterAll(
    choices: JoinChoices & { readonly phrase: string },
    teams: Iterable<ListedTeam> = this.#own.notes.teams.values(),
  ): Promise<TeamFailure[]> {
    const own = this.#own;
    const failures: TeamFailure[] = [];
    const enter = async (team: ListedTeam): Promise<void> => {
      const copy = own.ports.catalog.byGenesis(team.genesisHash)?.store;
      const isIn =
        copy?.system.isMember(copy.author) === true &&
        !own.ports.departures.isOutside(copy) &&
        !copy.gate.find("locked");
      if (copy !== undefined && team.isGone && !isIn) return;
      const root = isIn ? copy : await this.#recover(team, choices);
      await own.ports.custody.catchUp(root, choices.signal ?? new AbortController().signal);
      if (team.isGone && own.writable && own.isActive(root)) await listTeam(own, root, [own.ports.self]);
    };
    await Promise.all(
      [...teams].map((team) =>
        this.#turns
          .take(team.genesisHash, () => enter(team))
          .catch((error: unknown) => {
            if (!team.isGone)
              failures.push({ team: team.listings[0]!.name, error: LatticeError.from(error) });
          }),
      ),
    );
    choices.signal?.throwIfAborted();
    return failures.sort((a, b) => (a.team < b.team ? -1 : 1));
  }

  /** A stolen device can remove a phrase that it has added in a move, but not the one before. */
  async #recover(team: ListedTeam, choices: JoinChoices & { readonly phrase: string }): Promise<Store> {
    const errors: unknown[] = [];
    for (const phrase of withFormerPhrases(this.#own.notes, choices.phrase)) {
      const root = await this.#enter(team, { ...choices, phrase }).catch(
        (error: unknown) => void errors.push(error),
      );
      if (root !== undefined) return root;
    }
    throw errors[0];
  }

  /** Shows the kept invite again, because an admin may be reachable now. */
  async #askBack({ genesisHash }: ListedTeam, signal: AbortSignal): Promise<void> {
    const own = this.#own;
    const invite = keptInvite(own, genesisHash);
    if (invite === "" || signal.aborted) return;
    try {
      const { entry } = await lastOf(
        startJoin(invite, { sparesInvite: true, isNew: false, signal }, own.ports),
      );
      this.#failures.delete(bytesKey(genesisHash));
      await own.ports.adoption.adoptChildren(entry!.store!);
    } catch (error) {
      const { code } = codeIn(reasonOf(error)) ?? LatticeError.from(error);
      const isOver = code.startsWith("invite-") || code === "removed" || code === "phrase-needed";
      if (isOver && keptInvite(own, genesisHash) === invite) await keepInvite(own, genesisHash, "");
    }
  }

  async #enter(team: ListedTeam, choices: JoinChoices): Promise<Store> {
    const errors: unknown[] = [];
    for (const link of linksTo(team)) {
      const members = sourcesOfTeam(this.#own, link);
      try {
        const { entry } = await lastOf(
          startJoin(
            encodeStoreLink({ ...link, members }),
            { ...choices, sparesDevices: true },
            this.#own.ports,
          ),
        );
        this.#failures.delete(bytesKey(team.genesisHash));
        await this.#own.ports.adoption.adoptChildren(entry!.store!);
        return entry!.store!;
      } catch (error) {
        choices.signal?.throwIfAborted();
        errors.push(error);
      }
    }
    const isUnknown =
      choices.phrase === undefined && LatticeError.from(errors[0]).code === "permission-denied";
    this.#failures.set(
      bytesKey(team.genesisHash),
      isUnknown ? "no device has admitted this one yet" : reasonOf(errors[0]),
    );
    throw errors[0];
  }
}

export async function lastOf(steps: AsyncIterable<JoinStep>): Promise<JoinStep> {
  let last: JoinStep | undefined;
  for await (last of steps);
  return last!;
}
