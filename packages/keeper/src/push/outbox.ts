/**
 * Delivers the pushes that one team owes, at least once each. Service.
 *
 * Each device has a queue, with one post at a time. After a failure the whole queue pauses, because the next post to that
 * endpoint would fail too. A push leaves the ledger only when it has ended, so a crash repeats it.
 */
import { decodeNotice, parcelFor } from "@lattice/keyring/notices";
import { noticeIn } from "@lattice/kernel/internal";
import { fromHex, steadyNow, type Clock, type Hash, type IntentionId, type PubKey } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { MEMBERS_WAIT_MS, OWED_PER_DEVICE_MAX, RETRY_MS_MAX, RETRY_MS_MIN, SETTLE_MS } from "./limits.ts";
import { serviceOf } from "./post-slots.ts";
import type { PushGateway } from "./push-gateway.ts";
import type { OwedPush, PushLedger } from "./push-ledger.ts";
import { maySend, type TeamView } from "./push-rules.ts";
import type { Subscriptions } from "./subscriptions.ts";
import type { PushSubscription } from "./web-push/push-subscription.ts";

export interface OutboxPorts {
  /** The genesis hash of the root, in hex. */
  readonly id: string;
  /** The account that pays for the team now. */
  readonly account: () => string;
  readonly team: TeamView;
  readonly gateway: PushGateway;
  readonly ledger: PushLedger;
  readonly subscriptions: Subscriptions;
  readonly clock: Clock;
  /** Aborted when the team closes. */
  readonly signal: AbortSignal;
  /** A push has ended, and its subscription may have too. The rows need a flush. */
  readonly onEnded: (isGone: boolean) => void;
  readonly onError: (error: unknown) => void;
}

interface Queue {
  readonly pushes: Waiting[];
  /** The push whose post is in flight. */
  posted?: Waiting | undefined;
  failureCount: number;
  /** Ends the present pause. */
  wake: AbortController;
}

interface Waiting extends OwedPush {
  /** The steady time before which it must not be posted. */
  readonly dueMs: number;
}

export class Outbox {
  readonly #ports: OutboxPorts;
  readonly #queues = new Map<string, Queue>();

  constructor(ports: OutboxPorts) {
    this.#ports = ports;
    ports.signal.addEventListener("abort", () => {
      for (const { wake } of this.#queues.values()) wake.abort();
    });
  }

  get owedCount(): number {
    return this.#queues.values().reduce((sum, { pushes }) => sum + pushes.length, 0);
  }

  /** The push must be in the ledger. Returns the number of pushes that were dropped to make room. */
  add(push: OwedPush): number {
    const { ledger, clock } = this.#ports;
    const known = this.#queues.get(push.device);
    const queue = known ?? { pushes: [], failureCount: 0, wake: new AbortController() };
    queue.pushes.push({ ...push, dueMs: steadyNow(clock) + SETTLE_MS });
    if (known === undefined) {
      this.#queues.set(push.device, queue);
      void this.#drain(push.device, queue);
    }
    if (queue.pushes.length <= OWED_PER_DEVICE_MAX) return 0;
    const dropped = oldestOfBusiestAuthor(queue);
    ledger.drop(dropped);
    this.#forget(dropped, queue);
    return 1;
  }

  /** The device has another endpoint or none, so its queue need not pause any longer. */
  noteEndpoint(device: string): void {
    const queue = this.#queues.get(device);
    if (queue === undefined) return;
    queue.failureCount = 0;
    queue.wake.abort();
  }

  /** Never rejects. */
  async #drain(device: string, queue: Queue): Promise<void> {
    const { clock, signal, onError } = this.#ports;
    while (queue.pushes.length > 0 && !signal.aborted) {
      queue.wake = new AbortController();
      const afterMs = await this.#sendNext(device, queue).catch((error: unknown) => {
        if (!signal.aborted) onError(error);
        return backOffMs(++queue.failureCount);
      });
      queue.posted = undefined;
      if (afterMs > 0) await pause(clock, afterMs, queue.wake.signal);
    }
    if (queue.pushes.length === 0) this.#queues.delete(device);
  }

  /** Resolves with the pause before the next post. */
  #sendNext(device: string, queue: Queue): Promise<number> {
    const { id: team, account, gateway, signal } = this.#ports;
    const service = this.#serviceOf(device);
    // All checks come after the wait for a slot, which can be long. A slot is valid only for its service.
    return gateway.slots.run({ account: account(), team, service }, async () =>
      signal.aborted || this.#serviceOf(device) !== service ? 0 : await this.#attempt(device, queue),
    );
  }

  /** Ends or posts the first push that can be judged, so that a closed store holds back only its own pushes. */
  async #attempt(device: string, queue: Queue): Promise<number> {
    const { team, subscriptions, clock } = this.#ports;
    const subscription = subscriptions.get(device);
    for (const push of queue.pushes) {
      if (clock.now() >= push.expiresMs) return this.#endUnsent(push, queue, "expired");
      if (subscription === undefined)
        return this.#endUnsent(push, queue, subscriptions.isGone(device) ? "gone" : "cancelled");
      const settlingMs = push.dueMs - steadyNow(clock);
      if (settlingMs > 0) return settlingMs;
      const verdict = maySend(team, push);
      if (verdict === "later") continue;
      if (verdict === "no" || !team.serves(fromHex(device) as PubKey))
        return this.#endUnsent(push, queue, "cancelled");
      return await this.#post(push, queue, subscription);
    }
    return MEMBERS_WAIT_MS;
  }

  async #post(push: Waiting, queue: Queue, subscription: PushSubscription): Promise<number> {
    const { id, gateway, subscriptions, signal } = this.#ports;
    const { noticeId, device, expiresMs } = push;
    const parcel = this.#parcelInLog(push);
    queue.posted = push;
    const outcome = await gateway.poster.post(subscription, { noticeId, parcel, expiresMs }, signal);
    if (signal.aborted) return 0;
    gateway.noteOutcome(outcome, id);
    if (outcome.kind === "retry") return Math.max(outcome.afterMs ?? 0, backOffMs(++queue.failureCount));
    queue.failureCount = 0;
    const isGone = outcome.kind === "gone";
    if (isGone) subscriptions.noteGone(device, subscription.endpoint);
    if (outcome.kind === "sent" || outcome.kind === "refused")
      subscriptions.noteAnswer(device, subscription.endpoint, { isRefused: outcome.kind === "refused" });
    // The device may have subscribed again during the post.
    if (!isGone || subscriptions.get(device) === undefined) this.#end(push, queue, { isGone });
    return 0;
  }

  #endUnsent(push: Waiting, queue: Queue, how: "expired" | "gone" | "cancelled"): 0 {
    this.#end(push, queue, { isGone: false });
    this.#ports.gateway.ended[how] += 1;
    return 0;
  }

  #end(push: Waiting, queue: Queue, { isGone }: { isGone: boolean }): void {
    this.#ports.ledger.settle(push);
    this.#forget(push, queue);
    this.#ports.onEnded(isGone);
  }

  #forget(push: Waiting, { pushes }: Queue): void {
    pushes.splice(pushes.indexOf(push), 1);
  }

  #serviceOf(device: string): string {
    const endpoint = this.#ports.subscriptions.get(device)?.endpoint;
    return endpoint === undefined ? "" : serviceOf(endpoint);
  }

  /**
   * Undefined if the notice has no wrap for the device, or the log no longer has it. The device then shows its fallback.
   * Each post reads the log again, because a copy would outlast an erasure.
   */
  #parcelInLog({ store, write, device }: OwedPush): Uint8Array | undefined {
    const { id, team } = this.#ports;
    const intention = team.store(store)?.history.local.get(fromHex(write) as IntentionId)?.intention;
    const bytes = intention && noticeIn(intention);
    const notice = bytes && decodeNotice(bytes);
    const root = fromHex(id) as Hash;
    return notice && parcelFor(notice, { root, author: intention.author, device: fromHex(device) as PubKey });
  }
}

/** A flood then displaces its own pushes, and not those of others. */
function oldestOfBusiestAuthor({ pushes, posted }: Queue): Waiting {
  const waiting = pushes.filter((push) => push !== posted);
  const byAuthor = Map.groupBy(waiting, ({ author }) => author);
  return byAuthor.values().reduce((most, each) => (each.length > most.length ? each : most))[0]!;
}

function backOffMs(failureCount: number): number {
  return Math.min(RETRY_MS_MIN * 2 ** (failureCount - 1), RETRY_MS_MAX);
}
