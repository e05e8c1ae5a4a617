/**
 * Shares the one thread between teams. Service.
 *
 * A batch cannot be interrupted. So while others are at work, a team pauses after each batch. After a slow one, it pauses much longer,
 * so that such waits stay rare. But it has some credit, because a large team has a slow batch whenever its members change.
 */
import { steadyNow, type Clock } from "@lattice/model";
import type { SessionExtension, SessionPort } from "@lattice/sync";
import { AT_WORK_MS, PAUSE_CREDIT_MS, PAUSE_FACTOR_MAX, SHORT_BATCH_MS, SLOW_BATCH_MS } from "./limits.ts";

export type Pacer = (session: SessionPort) => SessionExtension;

interface Debt {
  resumeMs: number;
  /** When the pauses for all slow batches would end. */
  paidMs: number;
}

export class Pacing {
  readonly #clock: Clock;
  /** The team of the last batch, and when that and the last one of another team were taken. */
  #last = { team: "", atMs: -Infinity, otherMs: -Infinity };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The admins of a team pause apart from the others, so that nobody can delay its own removal. */
  pacerOf(team: string, onSlow: (tookMs: number) => void): Pacer {
    const [ofAdmins, ofOthers] = [newDebt(), newDebt()];
    return ({ store, peer }) => {
      const clock = this.#clock;
      const debtNow = (): Debt => (store.roster.can(peer, "admin") ? ofAdmins : ofOthers);
      let [startMs, debt] = [0, ofOthers];
      let end: (() => void) | undefined;
      const screen = (): true | Promise<boolean> => {
        [startMs, debt] = [steadyNow(clock), debtNow()];
        const waitMs = Math.min(debt.resumeMs, this.#lastOfOthersMs(team) + AT_WORK_MS) - startMs;
        if (waitMs <= 0) return true;
        return new Promise<boolean>((resolve) => {
          const cancel = clock.after(waitMs, () => resolve(screen()));
          end = () => {
            cancel();
            resolve(false);
          };
        });
      };
      const onTaken = (): void => {
        const nowMs = steadyNow(clock);
        this.#last = { team, atMs: nowMs, otherMs: this.#lastOfOthersMs(team) };
        charge(debt, { nowMs, tookMs: nowMs - startMs });
        if (nowMs - startMs > SLOW_BATCH_MS) onSlow(nowMs - startMs);
      };
      return { receive: {}, screen, onTaken, close: () => end?.() };
    };
  }

  #lastOfOthersMs(team: string): number {
    return this.#last.team === team ? this.#last.otherMs : this.#last.atMs;
  }
}

function newDebt(): Debt {
  return { resumeMs: -Infinity, paidMs: -Infinity };
}

function charge(debt: Debt, { nowMs, tookMs }: { nowMs: number; tookMs: number }): void {
  const factor =
    tookMs > SHORT_BATCH_MS ? Math.min(PAUSE_FACTOR_MAX, ((2 * tookMs) / SHORT_BATCH_MS) ** 2) : 0;
  debt.paidMs = Math.min(nowMs, Math.max(debt.paidMs, nowMs - PAUSE_CREDIT_MS)) + factor * tookMs;
  debt.resumeMs = Math.max(debt.paidMs, nowMs + 2 * tookMs);
}
