/**
 * Reads the notices of one open store as they become durable, and queues a push for each subscribed device of their
 * recipients. Service.
 *
 * It remembers its place as a time of arrival, which outlasts a switch to a checkpoint, a repair and a move to another process.
 * A notice that it reads twice is recognized by its id.
 */
import type { Store } from "@lattice/kernel";
import { NoticeReader, type NoticeWrite } from "@lattice/kernel/internal";
import { decodeNotice, NOTICE_LIFE_MS, noticeIdOf, type SealedNotice } from "@lattice/keyring/notices";
import { fromHex, hlcToMs, toHex, type Clock, type PubKey } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { Pacer } from "../pacing.ts";
import { MEMBERS_WAIT_MS, SETTLE_MS } from "./limits.ts";
import type { Outbox } from "./outbox.ts";
import type { PushLedger, QueuedNotice } from "./push-ledger.ts";
import { maySend, targetsOf, type TeamView, type Verdict } from "./push-rules.ts";
import type { Subscriptions } from "./subscriptions.ts";

export interface FollowerPorts {
  readonly team: TeamView;
  readonly ledger: PushLedger;
  readonly subscriptions: Subscriptions;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly pace: Pacer["step"];
  /** The rows need a flush. A limit has dropped so many pushes. */
  readonly onQueued: (droppedCount: number) => void;
  readonly onError: (error: unknown) => void;
}

export class NoticeFollower {
  readonly #store: Store;
  readonly #ports: FollowerPorts;
  readonly #stopping = new AbortController();
  readonly #stopListening: () => void;
  /** Undefined after an error. The next one begins at the saved place. */
  #reader: NoticeReader | undefined;
  #isReading = false;
  #hasNews = false;
  /** When the last notice that was judged had arrived. */
  #judgedMs: number | undefined;

  constructor(store: Store, ports: FollowerPorts) {
    this.#store = store;
    this.#ports = ports;
    this.#stopListening = store.listen({ witnessed: () => this.wake() });
    this.wake();
  }

  /** Whether every write of the store has been read. */
  get isDone(): boolean {
    const { isOpen, history } = this.#store;
    return !this.#isReading && this.#reader !== undefined && isOpen && history.isDurable(history.end);
  }

  wake(): void {
    this.#hasNews = true;
    if (!this.#isReading) void this.#read();
  }

  /** Spares the next opening the writes that have been read. */
  savePlace(): void {
    const { ledger, clock } = this.#ports;
    const placeMs = this.isDone ? clock.now() : this.#judgedMs;
    if (placeMs !== undefined) ledger.noteRead(toHex(this.#store.genesisHash), placeMs);
  }

  stop(): void {
    this.#stopListening();
    this.#stopping.abort();
  }

  /** Never rejects. */
  async #read(): Promise<void> {
    const { signal } = this.#stopping;
    let hasJudged = false;
    this.#isReading = true;
    try {
      const reader = (this.#reader ??= new NoticeReader(this.#store, { sinceMs: this.#startMs() }));
      while (this.#hasNews && !signal.aborted) {
        this.#hasNews = false;
        const write = await reader.next();
        if (write === undefined || signal.aborted) continue;
        this.#hasNews = true;
        const arrivedMs = this.#store.history.local.get(write.intention.id)!.wallMs;
        await this.#take(write, arrivedMs);
        if (signal.aborted) break;
        this.#judgedMs = arrivedMs;
        hasJudged = true;
      }
      this.#isReading = false;
      if (!hasJudged || signal.aborted) return;
      this.savePlace();
      this.#ports.onQueued(0);
    } catch (error) {
      this.#reader = undefined;
      this.#isReading = false;
      if (!signal.aborted && this.#store.isOpen) this.#ports.onError(error);
    }
  }

  #startMs(): number {
    const { ledger, subscriptions, clock } = this.#ports;
    const readMs = ledger.readMs(toHex(this.#store.genesisHash));
    return Math.max(readMs, subscriptions.oldestMs() ?? Infinity, clock.now() - NOTICE_LIFE_MS);
  }

  /**
   * A notice that may be sent is queued without a wait, because a checkpoint may soon replace its write. One that may not must
   * not use up the team's limit, but the right of its author may arrive a little later.
   */
  async #take(write: NoticeWrite, arrivedMs: number): Promise<void> {
    const { clock, pace } = this.#ports;
    const { signal } = this.#stopping;
    const judge = () => pace(() => this.#judge(write, arrivedMs), signal);
    let verdict = await judge();
    const settlingMs = Math.min(arrivedMs + SETTLE_MS - clock.now(), SETTLE_MS);
    if (verdict === "no" && settlingMs > 0) verdict = await pause(clock, settlingMs, signal).then(judge);
    while (verdict === "later") verdict = await pause(clock, MEMBERS_WAIT_MS, signal).then(judge);
  }

  /** Queues the pushes if the verdict is `yes`. Undefined for a notice that is malformed, expired or known. */
  #judge({ intention, notice: bytes }: NoticeWrite, arrivedMs: number): Verdict | undefined {
    const { team, ledger, clock } = this.#ports;
    const sealed = decodeNotice(bytes);
    if (sealed === undefined) return undefined;
    const notice: QueuedNotice = {
      noticeId: noticeIdOf(sealed, intention.author),
      store: toHex(this.#store.genesisHash),
      write: toHex(intention.id),
      author: toHex(intention.author),
      // The author chooses the time of its write, and could date it ahead.
      expiresMs: Math.floor(Math.min(hlcToMs(intention.timestamp), arrivedMs, clock.now())) + NOTICE_LIFE_MS,
    };
    if (clock.now() >= notice.expiresMs || ledger.hasNotice(notice.noticeId)) return undefined;
    const verdict = maySend(team, notice);
    if (verdict === "yes") this.#queue(notice, sealed, arrivedMs);
    return verdict;
  }

  #queue(notice: QueuedNotice, sealed: SealedNotice, arrivedMs: number): void {
    const { team, ledger, subscriptions, outbox, onQueued } = this.#ports;
    const root = team.root()!;
    const author = fromHex(notice.author) as PubKey;
    const devices = targetsOf(team, sealed.people, author).filter(
      (device) => (subscriptions.sinceMs(device) ?? Infinity) <= arrivedMs,
    );
    if (devices.length === 0) return;
    const owed = ledger.queue(notice, { person: toHex(root.system.personOf(author)), devices });
    ledger.noteRead(notice.store, arrivedMs);
    let droppedCount = devices.length - owed.length;
    for (const push of owed) droppedCount += outbox.add(push);
    onQueued(droppedCount);
  }
}
