/**
 * Removes a new account again if the creation of the team that it came with has failed. A device gets its account with
 * its first team (accounts.md), and a failed call must not leave the user with a phrase that protects nothing.
 */
import { Turns } from "../../../../turns.ts";
import type { AccountTasks } from "../background/account-tasks.ts";
import { discardAccount } from "../own/discard-account.ts";

const TURN = "first team";

export class AccountRollback {
  readonly #tasks: AccountTasks;
  /** Other creations wait for the first one, because they would use an account that may go away. */
  readonly #turns = new Turns();

  constructor(tasks: AccountTasks) {
    this.#tasks = tasks;
  }

  /** Runs `create`, which creates any team, and asks for an account at most once. */
  async attempt<Team>(create: () => Promise<Team>): Promise<Team> {
    const { own } = this.#tasks.parts;
    while (this.#turns.isTaken(TURN)) await this.#turns.idle();
    // The account was there before this call, or a move is bringing one. So there is nothing to roll back.
    if (own.entry !== undefined || own.isMoving) return await create();
    return await this.#turns.take(TURN, async () => {
      // `create` asks for the account once. A higher count later shows that another call uses it too.
      const countIfAlone = own.requestCount + 1;
      try {
        return await create();
      } catch (error) {
        // The caller needs the first error, so that of the rollback is dropped. An empty account that stays does not
        // block another.
        await this.#rollBack(countIfAlone).catch(() => undefined);
        throw error;
      }
    });
  }

  /** The account stays if anything else has asked for it since, such as a join or a link for another device. */
  async #rollBack(countIfAlone: number): Promise<void> {
    const { own } = this.#tasks.parts;
    await own.inTurn(async () => {
      if (own.requestCount === countIfAlone && own.isUnused) await discardAccount(own);
    });
    this.#tasks.noteChange();
  }
}
