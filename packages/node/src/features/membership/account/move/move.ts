/**
 * Moves this device, with its teams and private tables, into another account of its user (accounts.md). Service.
 *
 * A user needs that if they have two accounts, or have lost their phrase. The device keeps its key, and so its roles in
 * the teams. The old account only gains the new phrase, so its other devices keep working.
 *
 *   no move --#begin--> begun --#begin--> entering --enter--> entered --#finish--> no move, in the new account
 *      ^------goBack------┴------------------┘
 *
 * A `PendingMove` is saved in the three middle stages. The stage itself is not saved; `stageOf` derives it, also after
 * a crash.
 */
import { LatticeError, reason, reasonOf, toHex, withOutcome, type Reason } from "@lattice/model";
import { loadRareSteps } from "#rare-account-steps";
import { Turns } from "../../../../turns.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { accountHexIn, setAccountHex, setUnsavedPhrase } from "../account-settings.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import type { OwnAccount } from "../own-account.ts";
import { openFormerPhrase, sealFormerPhrase } from "./former-phrases.ts";
import type { MoveOrRenewal } from "./move-request.ts";
import { pendingMove, setPendingMove, type PendingMove } from "./pending-move.ts";

type Stage =
  /** The move is saved, but the node's settings still name the old account. */
  | "begun"
  /** The settings name the new account, which has not admitted this device yet. */
  | "entering"
  /** The device is in the new account, so the move can only be finished. */
  | "entered";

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
      // This also loads what `#finish` needs, so a page that cannot load it has changed nothing.
      const { prepareMove } = await loadRareSteps();
      const own = this.#own;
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
  async #begin(newAccountHex: string, request: MoveOrRenewal): Promise<void> {
    const { ports } = this.#own;
    const unsavedPhrase = this.#own.phrase.unsaved;
    const { inventory, people, random } = ports;
    const { phrase, oldPhrase = unsavedPhrase, isRenewal } = request;
    const newPhraseKey = phrase === undefined ? undefined : keysOfPhrase(phrase).publicKey;

    await setPendingMove(inventory, {
      accountHex: accountHexIn(inventory),
      phraseKey: people.newcomer.phraseKey,
      unsavedPhrase,
      sealedPhrase:
        oldPhrase === undefined
          ? undefined
          : newPhraseKey && sealFormerPhrase(oldPhrase, newPhraseKey, random),
    });
    await setAccountHex(inventory, newAccountHex);
    // A user who has typed the new phrase has it elsewhere. In a renewal, this device has the only copy so far.
    await setUnsavedPhrase(inventory, isRenewal ? phrase : undefined);
    await people.usePhrase(newPhraseKey);
  }

  /** Transfers what the old account has, and ends the move. Returns warnings. */
  async #finish({ phrase, force, signal }: MoveOrRenewal): Promise<Reason[]> {
    const { transferAccount } = await loadRareSteps();
    const own = this.#own;
    const { inventory, people } = own.ports;
    const move = pendingMove(inventory);
    const former = own.formerEntry?.store;
    // No move has begun if the old account was unused, or if the device was in the new one already.
    if (move === undefined) return [];
    // The new account must not have ended, because the transfer writes to it, and then deletes the old copy.
    own.activeRootOrThrow();
    // The transfer gives the node's phrase key to the teams, so that must be the new one. A crash in `#begin` can leave
    // the old one, and `goBack` does not undo such a move if the device was a member of the new account already.
    const phraseKey = phrase === undefined ? own.notes.phraseKey : keysOfPhrase(phrase).publicKey;
    if (phraseKey === undefined) throw new LatticeError("unavailable", "it lacks the keys of that account");
    await people.usePhrase(phraseKey);

    // An old account that is there but not open has yet to be transferred, so the move must not end. If it is gone, an
    // earlier attempt has transferred and deleted it. `former` is this entry's store, read earlier for no special
    // reason.
    const { formerEntry } = own;
    if (formerEntry !== undefined && former === undefined) {
      const text = reason`the old account is not open: ${formerEntry.problem}`;
      throw new LatticeError("failed-precondition", text);
    }
    const oldPhrase = oldPhraseOf(move, phrase);
    const warnings = former ? await transferAccount(own, former, { phrase, oldPhrase, force, signal }) : [];

    await setPendingMove(inventory, undefined);
    this.#tasks.noteChange();
    // The process may end next, so the background work runs now, and the keepers get the account and the teams.
    await this.#tasks.settle(...own.teams());
    return warnings;
  }

  /**
   * Returns to the old account, unless this device has entered the new one. The node also calls this when it starts.
   */
  async goBack(): Promise<void> {
    const own = this.#own;
    const { inventory, people } = own.ports;
    const move = pendingMove(inventory);
    if (move === undefined) return;
    await own.inTurn(async () => {
      const stage = stageOf(own, move);
      if (stage === "entered") return;
      // The settings name the new account here, so this discards what the failed attempt has fetched of that one.
      if (stage === "entering") await own.discard();
      // The saved move is deleted last, so that the next start repeats these steps after a crash.
      await people.usePhrase(move.phraseKey);
      await setUnsavedPhrase(inventory, move.unsavedPhrase);
      await setAccountHex(inventory, move.accountHex);
      await setPendingMove(inventory, undefined);
    });
    this.#tasks.noteChange();
  }
}

function stageOf(own: OwnAccount, move: PendingMove): Stage {
  if (accountHexIn(own.ports.inventory) === move.accountHex) return "begun";
  // A copy that is not open may have admitted this device, so it must not be discarded.
  const mayBeAdmitted = own.root !== undefined || own.whyClosed !== undefined;
  return mayBeAdmitted ? "entered" : "entering";
}

/** Undefined if the move began without the old phrase. */
function oldPhraseOf(move: PendingMove, newPhrase: string | undefined): string | undefined {
  const { phraseKey, sealedPhrase, unsavedPhrase } = move;
  if (phraseKey === undefined || sealedPhrase === undefined || newPhrase === undefined) return unsavedPhrase;
  return openFormerPhrase({ phraseKey, sealed: sealedPhrase }, keysOfPhrase(newPhrase));
}
