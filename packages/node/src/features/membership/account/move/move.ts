/**
 * Moves this device, with its teams and private tables, into another account of its user (accounts.md). Service.
 *
 *   in the old account --(prepare)--> entering --(enter)--> entered --(finish)--> in the new account
 *           ^-------------(go back)------┘
 *
 * `PendingMove` is saved in the two middle states. The old account is never written to, so its other devices work on.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, fromHex, LatticeError, reason, toHex, type Hash, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { Turns } from "../../../../turns.ts";
import { isOwnPerson } from "../../members/role-steps.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isCovered } from "../../people/phrases.ts";
import { missingTeams } from "../account-findings.ts";
import { isAddedByRemovedDevice } from "../account-notes.ts";
import type { OwnAccount } from "../own-account.ts";
import { removeCopy } from "../leaving/leave-team.ts";
import { listTeam } from "../team-listing.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { noteFormerPhrase, sealPhrase, seniorPhrase, withFormerPhrases } from "./former-phrases.ts";
import { actorsOf, mayMerge, mergePersons, twoMembers } from "./merge-persons.ts";
import { MOVE_UNFINISHED, moveWarnings } from "./move-findings.ts";
import { pendingMove, setPendingMove } from "./pending-move.ts";
import { copyPrivateTables, fetchPrivateFiles, hasOnlyTables } from "./private-tables.ts";

export interface MoveRequest {
  /** That of the new account. It proves that this is the user's own, whose devices may get the old phrase. */
  readonly phrase: string;
  /** Default: the one that is still on this device. */
  readonly oldPhrase?: string | undefined;
  /** Goes on without the old phrase, and with private tables that may be incomplete. */
  readonly force?: boolean | undefined;
  readonly signal: AbortSignal;
}

/** With `isFresh`, this device has just drawn the phrase, because the old one is lost. */
type Request = MoveRequest & { readonly isFresh?: boolean };

export class Move {
  readonly #tasks: AccountTasks;
  readonly #own: OwnAccount;
  readonly #turns = new Turns();

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
    this.#own = tasks.parts.own;
  }

  /** `enter` joins, recovers or founds the new account. Repeating a move finishes it. */
  run<Result>(
    request: Request,
    enter: () => Promise<Result>,
  ): Promise<{ result: Result; warnings: Reason[] }> {
    return this.#turns.take("", async () => {
      const own = this.#own;
      const account = toHex(own.genesisOf(request.phrase).hash);
      const isDue = !own.isUnused && own.ports.inventory.setting("account") !== account;
      const warnings = isDue ? await this.#prepare(request) : [];
      try {
        if (isDue) await own.inTurn(() => this.#begin(account, request));
        const result = await enter();
        return { result, warnings: [...warnings, ...(await this.#finish(request))] };
      } finally {
        await this.goBack();
      }
    });
  }

  /** Returns to the old account, unless this device has entered the new one. */
  async goBack(): Promise<void> {
    const own = this.#own;
    const { inventory, people } = own.ports;
    const move = pendingMove(inventory);
    if (move === undefined) return;
    await own.inTurn(async () => {
      const hasSwitched = inventory.setting("account") !== move.account;
      if (hasSwitched && (own.root !== undefined || (own.entry && !own.entry.store))) return;
      if (hasSwitched) await own.discard();
      await people.usePhrase(move.phraseKey ? fromHex(move.phraseKey) : undefined);
      await inventory.putSetting("account-phrase", move.unsavedPhrase);
      await inventory.putSetting("account", move.account);
      await setPendingMove(inventory, undefined);
    });
    this.#tasks.noteChange();
  }

  /** Fetches what the old account has, and refuses while the move would lose something. Returns warnings. */
  async #prepare({ phrase, force, isFresh, signal, ...request }: Request): Promise<Reason[]> {
    const own = this.#own;
    const { custody, membership } = own.ports;
    if (own.isMoving) throw new LatticeError("failed-precondition", MOVE_UNFINISHED);
    const account = own.open();
    const oldPhrase = request.oldPhrase ?? own.unsavedPhrase;
    if (oldPhrase !== undefined) own.assertPhrase(oldPhrase);
    const [isSynced] = await Promise.all(
      [account, ...own.teams()].map((root) => custody.catchUp(root, signal)),
    );
    await this.#tasks.writes.run();
    await this.#tasks.fetches.runAfresh();
    if (oldPhrase !== undefined)
      await this.#tasks.parts.entry.enterAll({ phrase: oldPhrase, signal }, missingTeams(own));
    const isAlone = account.system.allKeys().length === 2;
    const isCurrent =
      isSynced || isAlone || own.ending !== undefined || membership.keepersOf(account).length === 0;
    if (!((await fetchPrivateFiles(own, account, signal)) && isCurrent) && force !== true) {
      const text = reason`this device may lack teams, private rows or files of its present account: ${advice("retry", "try again")} when its keeper or its other devices are online, or ${advice("force", "force it")}`;
      throw new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
    }
    const { publicKey } = keysOfPhrase(phrase);
    if (
      oldPhrase === undefined &&
      !isFresh &&
      !force &&
      !own.teams().every((root) => isCovered(root, publicKey))
    ) {
      const text = reason`only the phrase of its present account can remove this device from its teams: ${advice("give-former-phrase", "give that phrase too")}, or ${advice("force", "force it")} if it is lost`;
      throw new LatticeError("permission-denied", coded("old-phrase-needed", {}, text));
    }
    return missingTeams(own).map(({ listings }) => {
      const team = listings[0]!.name;
      return coded(
        "team-missing",
        { team },
        `"${team}" is not on this device, so it stays in the old account until a device that has it moves too`,
      );
    });
  }

  async #begin(account: string, { phrase, oldPhrase, isFresh }: Request): Promise<void> {
    const { ports, unsavedPhrase = "" } = this.#own;
    const { inventory, people } = ports;
    const phraseKey = toHex(people.newcomer.phraseKey ?? new Uint8Array(0));
    const { publicKey } = keysOfPhrase(phrase);
    const sealed = toHex(sealPhrase(oldPhrase ?? (unsavedPhrase || undefined), publicKey, ports.random));
    await setPendingMove(inventory, {
      account: inventory.setting("account")!,
      phraseKey,
      unsavedPhrase,
      sealed,
    });
    await inventory.putSetting("account", account);
    await inventory.putSetting("account-phrase", isFresh ? phrase : "");
    await people.usePhrase(publicKey);
  }

  async #finish({ phrase, signal }: Request): Promise<Reason[]> {
    const own = this.#own;
    const { inventory, people } = own.ports;
    const move = pendingMove(inventory);
    const { former } = own;
    if (move === undefined) return [];
    own.active();
    await people.usePhrase(keysOfPhrase(phrase).publicKey);
    const entry = own.ports.catalog.byGenesis(fromHex(move.account) as Hash);
    if (entry !== undefined && former === undefined)
      throw new LatticeError("failed-precondition", reason`the old account is not open: ${entry.problem}`);
    const formerPhrases = [
      { phraseKey: fromHex(move.phraseKey)!, sealed: fromHex(move.sealed) ?? new Uint8Array(0) },
    ];
    const [, oldPhrase] = withFormerPhrases({ formerPhrases }, phrase);
    const warnings = former ? await this.#takeOver(former, { phrase, oldPhrase, signal }) : [];
    await setPendingMove(inventory, undefined);
    this.#tasks.noteChange();
    await this.#tasks.settle(...own.teams());
    return warnings;
  }

  async #takeOver(former: Store, { phrase, oldPhrase, signal }: MoveRequest): Promise<Reason[]> {
    const own = this.#own;
    const notes = own.notesOf(former);
    await Promise.all(own.otherRoots().map((root) => own.ports.custody.catchUp(root, signal)));
    for (const words of oldPhrase === undefined ? [] : withFormerPhrases(notes, oldPhrase))
      await noteFormerPhrase(own, keysOfPhrase(words).publicKey, words);
    for (const { phraseKey } of [notes, ...notes.formerPhrases])
      if (phraseKey) await noteFormerPhrase(own, phraseKey);
    const warnings: Reason[] = [];
    for (const listed of notes.teams.values()) {
      const root = own.ports.catalog.byGenesis(listed.genesisHash)?.store;
      if (root && own.isActive(root) && !listed.isGone && !isAddedByRemovedDevice(listed))
        warnings.push(...(await this.#takeTeam(root, phrase)));
    }
    warnings.push(...(await copyPrivateTables(own, former, signal)), ...moveWarnings(own, former));
    if (hasOnlyTables(own, former)) await removeCopy(own, former);
    else
      warnings.push(
        `the old account has data that cannot be merged, so it stays on this device as the store ${shortForm(former.id)}`,
      );
    return warnings;
  }

  async #takeTeam(root: Store, phrase: string): Promise<Reason[]> {
    const own = this.#own;
    const { ports } = own;
    const warnings: Reason[] = [];
    const [first] = actorsOf(root, phrase, ports);
    if (first === undefined) await ports.people.cover(root);
    else if (!isOwnPerson(root, first.key)) {
      const second = actorsOf(root, seniorPhrase(own.notes, root, phrase), ports)[0]!;
      const isPossible = mayMerge(root, { first, second });
      warnings.push(
        ...(isPossible
          ? await mergePersons(root, { first, second }, ports)
          : [twoMembers(root, root.author)]),
      );
      if (!isPossible) await ports.people.cover(root);
    }
    await listTeam(own, root, own.devices);
    return warnings;
  }
}
