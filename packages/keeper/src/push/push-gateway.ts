/** What the teams of a keeper share if push is on: the poster, the bounds on posts, the counts and the log. Service. */
import type { Clock, Log } from "@lattice/model";
import { FAILURE_LOG_PAUSE_MS } from "./limits.ts";
import { PostSlots } from "./post-slots.ts";
import type { PushOutcome } from "./web-push/push-outcome.ts";
import { PushPoster, type PushPosterOptions } from "./web-push/push-poster.ts";

export type KeeperPushOptions = Omit<PushPosterOptions, "clock">;

/** How the pushes of this process have ended since its start. */
export interface PushCounts {
  /** The service has taken it. */
  sent: number;
  /** The service has ended the subscription, at this push or while it waited. */
  gone: number;
  /** The service has refused it for good. */
  refused: number;
  /** The notice became a day old first. */
  expired: number;
  /** A daily limit was reached, or too many pushes waited for its device. */
  dropped: number;
  /** Its sender or its target lost the right, the target has unsubscribed, or its service is no longer allowed. */
  cancelled: number;
}

export interface PushFigures {
  readonly ended: Readonly<PushCounts>;
  /** Posts that have failed, and were to be repeated. */
  readonly retryCount: number;
  /** The pushes that open teams have yet to deliver. */
  readonly owedCount: number;
}

const LOG_MESSAGES = {
  retry: "a push has failed, and is tried again",
  refused: "a push was refused",
  gone: "a push service has ended a subscription",
  cancelled: "a push was cancelled",
  expired: "a push has expired",
} as const;

export class PushGateway {
  readonly #clock: Clock;
  readonly #log: Log | undefined;
  /** By cause. A cause has no text that a member or a service has chosen, so this stays small. */
  readonly #warnedMs = new Map<string, number>();

  readonly poster: PushPoster;
  readonly slots = new PostSlots();
  readonly ended: PushCounts = { sent: 0, gone: 0, refused: 0, expired: 0, dropped: 0, cancelled: 0 };
  retryCount = 0;

  /** Throws `invalid-argument` for a wrong setting. */
  constructor(options: KeeperPushOptions, { clock, log }: { clock: Clock; log?: Log | undefined }) {
    this.#clock = clock;
    this.#log = log;
    this.poster = new PushPoster({ ...options, clock });
  }

  noteOutcome(outcome: PushOutcome, team: string): void {
    if (outcome.kind === "retry") this.retryCount += 1;
    else this.ended[outcome.kind] += 1;
    if (outcome.kind === "sent") return;
    const nowMs = this.#clock.now();
    if (Math.abs(nowMs - (this.#warnedMs.get(outcome.cause) ?? -Infinity)) < FAILURE_LOG_PAUSE_MS) return;
    this.#warnedMs.set(outcome.cause, nowMs);
    const { kind, cause, reason } = outcome;
    this.#log?.("warn", LOG_MESSAGES[kind], {
      team,
      text: reason === undefined ? cause : `${cause} (${reason})`,
    });
  }
}
