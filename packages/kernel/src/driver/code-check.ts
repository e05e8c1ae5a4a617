/**
 * Checks whether the code of a user's type gives earlier writes the results that the state has, and acts on the verdict.
 * `CodeGuard` says when a check is due at the opening. Driver.
 */
import type { Clock } from "@lattice/model";
import { Pacer } from "../base/pacer.ts";
import type { CodeVerdict } from "../state/code/code-guard.ts";
import type { Projected } from "../state/projection.ts";
import { CodeReplay, type CodeReplayOptions } from "./code-replay.ts";

interface CodeCheckOptions extends CodeReplayOptions {
  readonly clock: Clock;
  /** Runs one step of the store. Throws if the store is closed or has failed. */
  readonly guard: <T>(body: () => T) => T;
  /** Saves a change of the state, and tells the listeners. */
  readonly commit: (projected: Projected) => Promise<void>;
}

export class CodeCheck {
  readonly #options: CodeCheckOptions;
  #running: Promise<void> | undefined;
  /** The code cannot change while the store is open, so one replay is enough. */
  #hasVerdict = false;
  /** Whether the state was rebuilt, because release 0.6 had written it with mixed code. */
  wasMixed = false;

  constructor(options: CodeCheckOptions) {
    this.#options = options;
  }

  /** Joins the current check if there is one. Does nothing if this code has been checked. */
  run(): Promise<void> {
    this.#running ??= this.#run().finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Resolves when no check is in progress. */
  async idle(): Promise<void> {
    // The caller that started the check gets its error.
    await this.#running?.catch(() => undefined);
  }

  async #run(): Promise<void> {
    const { replica, clock, guard, commit } = this.#options;
    const { code } = replica.projection;
    const pacer = new Pacer(clock);
    const pause = async (): Promise<void> => {
      await pacer.pause();
      guard(() => undefined);
    };
    if (this.#hasVerdict || !(code.isChecking || guard(() => code.isComparable))) return;
    const isOpening = code.isChecking;
    let verdict: CodeVerdict | undefined;
    while (verdict === undefined) {
      const replay = guard(() => (code.isComparable ? new CodeReplay(this.#options, pause) : undefined));
      verdict = replay === undefined ? "unknown" : await replay.run();
    }
    // An admin's acceptance may have ended the hold meanwhile, or a late write may have begun a replay in the state.
    if (isOpening ? !code.isChecking : !guard(() => code.isComparable)) return;
    this.#hasVerdict = true;
    const projected = guard(() => this.#conclude(verdict));
    // After the opening's check, the store catches up and reports that.
    if (!isOpening) await commit(projected);
  }

  #conclude(verdict: CodeVerdict): Projected {
    const { replica, type } = this.#options;
    const { projection, roster } = replica;
    if (verdict !== "different") return projection.adoptCode({ isSame: verdict === "same" });
    this.wasMixed = projection.code.mayBeMixed;
    const isDraft = type.build?.isInDevelopment === true && roster.isSolePerson;
    return this.wasMixed || isDraft ? projection.acceptCode() : projection.pauseCode();
  }
}
