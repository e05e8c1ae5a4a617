/**
 * Moves this device, with its teams and private tables, into another account of its user (accounts.md). Service.
 *
 * A user needs that if they have two accounts, or have lost their phrase. The device keeps its key, and so its roles in
 * the teams. The old account keeps working for its other devices. It gains the new phrase, so that deleting the new
 * account can reach it too.
 *
 * A move has four parts. `prepareMove` checks it, `#begin` switches the node's settings, the caller enters the new
 * account, and `#finish` transfers what the old one has. If it fails before the device is in the new account, `goBack`
 * restores the settings.
 */
import { LatticeError, reason, reasonOf, toHex, withOutcome, type Reason } from "@lattice/model";
import { loadRareSteps } from "#rare-account-steps";
import { Turns } from "../../../../turns.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { accountHexIn, setAccountHex, setUnsavedPhrase } from "../account-settings.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import type { OwnAccount } from "../own-account.ts";
import { discardAccount } from "../own/discard-account.ts";
import { openFormerPhrase, sealFormerPhrase } from "./former-phrases.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { pendingMove, setPendingMove, type PendingMove } from "./pending-move.ts";
import { stepsToGoBack, stepsToSwitch, type SwitchStep, type SwitchFacts } from "./switch-steps.ts";

export class Move {
  readonly #tasks: AccountTasks;
  readonly #own: OwnAccount;
  /** Whole moves take turns here. They cannot use `own.inTurn` for that, because their steps take such turns. */
  readonly #turns = new Turns();

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
    this.#own = tasks.parts.own;
  }

  /** `enter` joins, recovers or creates the new account, and its result is passed on. Repeating a move finishes it. */
  run<Result>(
    request: MoveOrRenewal,
    enter: () => Promise<Result>,
  ): Promise<{ result: Result; warnings: Reason[] }> {
    return this.#turns.take("move", async () => {
      // A web page loads these rare steps on demand. They include `#finish`'s, so a failed load comes before any
      // change.
      const { prepareMove } = await loadRareSteps();
      const own = this.#own;
      // The request names the new account by the hash from a link, or else by its phrase.
      const newAccountHex = toHex(request.linked ?? own.genesisOf(request.phrase!).hash);
      // An unused account has nothing to take along, so `enter` simply replaces it. If the settings name the new
      // account already, this call repeats a move, and only finishes it.
      const mustSwitch = !own.isUnused && accountHexIn(own.ports.inventory) !== newAccountHex;
      const earlyWarnings = mustSwitch ? await prepareMove(this.#tasks, request) : [];
      try {
        if (mustSwitch) await own.inTurn(() => this.#begin(newAccountHex, request));
        const result = await enter();
        const lateWarnings = await this.#finish(request);
        return { result, warnings: [...earlyWarnings, ...lateWarnings] };
      } catch (cause) {
        // This undoes a move that has failed before this device was admitted. Otherwise it does nothing.
        await this.goBack();
        if (!own.isMoving) throw cause;
        const text = reason`this device is in the new account, but its move is not finished; repeat it to finish: ${reasonOf(cause)}`;
        throw withOutcome(cause, "written", text);
      }
    });
  }

  /** Saves the settings of the old account, and then replaces them with those of the new one. */
  async #begin(accountHex: string, request: MoveOrRenewal): Promise<void> {
    const { inventory, people, random } = this.#own.ports;
    const unsavedPhrase = this.#own.phrase.unsaved;
    const { phrase, oldPhrase = unsavedPhrase, isRenewal } = request;
    const phraseKey = phrase === undefined ? undefined : keysOfPhrase(phrase).publicKey;

    // The new phrase enters the teams after this device, so only the old one can remove the device after a theft. It is
    // saved encrypted for the new one, because a user who finishes the move after a crash types only that.
    const canSeal = oldPhrase !== undefined && phraseKey !== undefined;
    const move = {
      accountHex: accountHexIn(inventory),
      phraseKey: people.phraseKey,
      unsavedPhrase,
      sealedPhrase: canSeal ? sealFormerPhrase(oldPhrase, phraseKey, random) : undefined,
    };
    // A user who has typed the new phrase has it elsewhere. In a *renewal*, this device has generated it, so it keeps
    // the words as `unsavedPhrase` until the user has saved them.
    await this.#apply(
      stepsToSwitch(move, { accountHex, phraseKey, unsavedPhrase: isRenewal ? phrase : undefined }),
    );
  }

  /** Transfers what the old account has, and ends the move. Returns warnings. */
  async #finish({ phrase, force, signal }: MoveOrRenewal): Promise<Reason[]> {
    const { transferAccount } = await loadRareSteps();
    const own = this.#own;
    const { inventory, people } = own.ports;
    const move = pendingMove(inventory);
    // No move has begun if the old account was unused, or if the device was in the new one already.
    if (move === undefined) return [];
    // The new account must not have ended, because the transfer writes to it, and then deletes the old copy.
    own.activeRootOrThrow();
    // The transfer adds the node's phrase to the teams, so the node must use the new one. A crash in `#begin` can leave
    // the old one in the settings. `goBack` leaves it there if the new account had admitted this device before.
    const phraseKey = phrase === undefined ? own.notes.phraseKey : keysOfPhrase(phrase).publicKey;
    if (phraseKey === undefined) throw new LatticeError("unavailable", "it lacks the keys of that account");
    await people.usePhrase(phraseKey);

    // An old account that is there but not open has yet to be transferred, so the move must not end. If it is gone, an
    // earlier attempt has transferred and deleted it.
    const { formerEntry } = own;
    const former = formerEntry?.store;
    if (formerEntry !== undefined && former === undefined) {
      const text = reason`the old account is not open: ${formerEntry.problem}`;
      throw new LatticeError("failed-precondition", text);
    }
    const oldPhrase = oldPhraseOf(move, phrase);
    const warnings = former ? await transferAccount(own, former, { phrase, oldPhrase, force, signal }) : [];

    await setPendingMove(inventory, undefined);
    this.#tasks.noteChange();
    // The process may end next, so the background work runs now, and sends the account and the teams to their keepers.
    await this.#tasks.settle(...own.teams());
    return warnings;
  }

  /** Returns to the old account, unless this device has entered the new one. The node also calls this at its start. */
  async goBack(): Promise<void> {
    const own = this.#own;
    const { inventory } = own.ports;
    const move = pendingMove(inventory);
    if (move === undefined) return;
    await own.inTurn(() => {
      const copy = stateOfCopy(own);
      return this.#apply(stepsToGoBack(move, { accountHex: accountHexIn(inventory), copy }));
    });
    this.#tasks.noteChange();
  }

  async #apply(steps: readonly SwitchStep[]): Promise<void> {
    const { inventory, people } = this.#own.ports;
    for (const step of steps) {
      if (step.kind === "set-move") await setPendingMove(inventory, step.move);
      if (step.kind === "set-account") await setAccountHex(inventory, step.accountHex);
      if (step.kind === "set-unsaved-phrase") await setUnsavedPhrase(inventory, step.phrase);
      if (step.kind === "set-phrase-key") await people.usePhrase(step.phraseKey);
      if (step.kind === "discard-account") await discardAccount(this.#own);
    }
  }
}

/** Decrypts the old phrase that `#begin` has saved, or else returns the one that was still on the device, if any. */
function oldPhraseOf(move: PendingMove, newPhrase: string | undefined): string | undefined {
  const { phraseKey, sealedPhrase, unsavedPhrase } = move;
  if (phraseKey === undefined || sealedPhrase === undefined || newPhrase === undefined) return unsavedPhrase;
  return openFormerPhrase({ phraseKey, sealed: sealedPhrase }, keysOfPhrase(newPhrase));
}

function stateOfCopy(own: OwnAccount): SwitchFacts["copy"] {
  if (own.root) return "admitted";
  return own.whyClosed ? "not-open" : "unadmitted";
}
