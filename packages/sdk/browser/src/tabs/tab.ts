/**
 * One tab's part in the member that all tabs of a site share. Service.
 *
 * The tabs of a site have one database and one identity. If each ran a node, they would write different intentions with
 * the same sequence number, and fork the log. So one tab leads: it alone runs the node, and all tabs send it their calls.
 * When it closes or freezes, another one takes over, and open calls are sent again. A term also ends if a call or
 * an answer is lost, so that the same rules repair that.
 *
 * Only tabs of one version hear each other. See `raiseDatabase` for how the next version gets its turn.
 *
 *   Election   chooses the leading tab
 *   Lease      makes sure that only one tab writes, even if two believe that they lead
 *   Leader     answers calls, in the thread of the tab or in its worker
 *   Calls      sends them, and repeats them after a change of the leader
 */
import { problemOf } from "@lattice/handle";
import { LatticeError, toHex } from "@lattice/model";
import { isStoreType } from "@lattice/store";
import { LOAD_RETRY_MS } from "../limits.ts";
import { removePreview, removeRevivedPreview } from "../preview-key.ts";
import { endStalePushes } from "../push/end-stale-pushes.ts";
import { hasPushMark } from "../push/push-mark.ts";
import { askToReloadThisTab } from "../versions/ask-to-reload.ts";
import { raiseDatabase } from "../versions/raise-database.ts";
import { tabsName } from "../versions/tabs-name.ts";
import { Calls } from "./calls.ts";
import { CountedChannel } from "./counted-channel.ts";
import { Election } from "./election.ts";
import type { Counted, Lead, Message, ToCaller, ToLeader } from "./message.ts";
import type { NamedType, StartTerm, Term } from "./term.ts";

export interface TabOptions {
  readonly database: string;
  readonly types: readonly NamedType[];
  readonly startTerm: StartTerm;
}

export class Tab {
  readonly #options: TabOptions;
  readonly #id = toHex(crypto.getRandomValues(new Uint8Array(8)));
  readonly #channel: CountedChannel;
  readonly #election: Election;
  readonly #types = new Map<string, NamedType>();
  readonly #listening = new AbortController();
  /** The latest leader that this tab has heard of. */
  #known: Lead & Partial<Counted> = { term: 0, types: [] };
  /** The first identity that a leader has announced to this tab. */
  #identity: string | undefined;
  /** Set while this tab leads. */
  #leader: Term | undefined;
  /** Ends the term that this tab leads, after the writes that have begun. */
  #endTerm: (() => void) | undefined;
  /** The latest term of which this tab has missed answers. Its calls wait for the next one. */
  #brokenTerm: number | undefined;
  #closed: Promise<void> | undefined;
  readonly calls = new Calls(this.#id, (message) => this.#toLeader(message));

  constructor(options: TabOptions) {
    const name = tabsName(options.database);
    this.#options = options;
    this.addTypes(options.types);
    this.#channel = new CountedChannel(name, this.#id, (message, isAfterLoss) =>
      isAfterLoss ? this.#receiveAfterLoss(message) : this.#receive(message),
    );
    this.#election = new Election({ name, ping: () => this.#ping(), lead: (deposed) => this.#lead(deposed) });
    this.#on("pagehide", () => this.#post({ kind: "bye", tab: this.#id, term: this.#leader?.term }));
    // If the call fails, the node still dials again by itself, only later.
    this.#on("online", () => void this.calls.request("redial", undefined).catch(() => undefined));
    // If a tab leads already, this one follows it at once.
    this.#ping();
    // If the raise fails, as on a full disk, the database opens as it is. The leader reports any error of that.
    void raiseDatabase(options.database, this.#listening.signal)
      .catch(() => undefined)
      .then(() => this.#election.start());
    // A tab may have closed in the middle of a sign-out.
    if (hasPushMark()) void endStalePushes();
  }

  get isClosed(): boolean {
    return this.#closed !== undefined;
  }

  addTypes(types: readonly NamedType[]): void {
    // The code of a type replaces its mere name.
    const fresh = types.filter((each) => {
      const known = this.#types.get(each.type);
      return known === undefined || (isStoreType(each) && !isStoreType(known));
    });
    if (fresh.length === 0) return;
    for (const type of fresh) this.#types.set(type.type, type);
    if (this.#leader !== undefined) this.#leader.addTypes(fresh);
    else if (this.#known.term > 0) this.#follow();
  }

  /** If this tab leads, another one takes over. Can be called twice. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** Closes this tab with all its stores, after a sign-out or the like. */
  endIdentity(): void {
    this.calls.fail(new LatticeError("closed", "this browser has signed out: join or open the store again"));
    void this.close();
  }

  async #close(): Promise<void> {
    await this.#election.close();
    this.calls.fail(new LatticeError("closed", "the store is closed"));
    this.#post({ kind: "bye", tab: this.#id, term: undefined });
    this.#listening.abort();
    this.#channel.close();
  }

  #receiveAfterLoss(message: Message & Counted): void {
    if (this.#leader !== undefined) {
      this.#endTerm?.();
      // Another tab may have taken over meanwhile. Unless it says so, this one would depose it.
      this.#ping();
      // A call must not overtake the lost ones. Its tab sends all of them to the next leader.
      if ("id" in message) return;
    } else if (message.sender === this.#known.sender) {
      this.#brokenTerm = this.#known.term;
      this.calls.follow(undefined);
      this.#ping();
    }
    this.#receive(message);
  }

  #receive(message: Message): void {
    switch (message.kind) {
      case "ping":
        if (message.brokenTerm === this.#known.term) this.#endTerm?.();
        this.#leader?.receive(message);
        return this.#announce();
      case "lead":
        return this.#noteLeader(message);
      case "bye":
        this.#leader?.receive(message);
        return message.term === this.#known.term ? this.#election.noteVacancy() : undefined;
      case "call":
      case "more":
      case "cancel":
        return this.#leader?.receive(message);
      default:
        return message.tab === this.#id ? this.calls.receive(message) : undefined;
    }
  }

  #noteLeader(leader: Lead): void {
    if (leader.term < this.#known.term || !this.#keepsIdentity(leader)) return;
    const isNew = leader.term > this.#known.term;
    this.#known = leader;
    this.#election.noteLeader();
    if (!isNew) return;
    if (this.#leader !== undefined) this.#election.stepDown();
    this.#follow();
  }

  /**
   * Returns whether the leader still has the identity that this tab began with. If not, closes this tab, so that the
   * stores and calls of one person do not go on as the next one.
   */
  #keepsIdentity({ identity }: Pick<Lead, "identity">): boolean {
    this.#identity ??= identity;
    if (identity === undefined || identity === this.#identity) return true;
    this.endIdentity();
    void endStalePushes();
    return false;
  }

  /** Only a tab that knows more types than the leader takes over, so that two tabs never take turns. */
  #follow(): void {
    const { term, types } = this.#known;
    if (term === this.#brokenTerm) return;
    const knowsMore = this.#types.size > types.length && types.every((type) => this.#types.has(type));
    if (!knowsMore || this.#leader !== undefined) return this.calls.follow(term);
    this.calls.follow(undefined);
    this.#election.takeOver();
  }

  async #lead(deposed: AbortSignal): Promise<void> {
    const ended = Promise.withResolvers<void>();
    deposed.addEventListener("abort", () => ended.resolve());
    const { term } = this.#known;
    // An app that starts without `resume` does not look at its preview.
    removeRevivedPreview(this.#options.database).catch(() => undefined);
    try {
      const leader = await this.#options.startTerm(
        {
          database: this.#options.database,
          tab: this.#id,
          term,
          types: [...this.#types.values()],
          send: (message) => this.#toCaller(message),
          onEnd: ended.resolve,
          onStale: (store) => void removePreview(this.#options.database, store),
        },
        deposed,
      );
      // A later leader may have announced itself while the database was read.
      if (!deposed.aborted && leader.term > this.#known.term && this.#keepsIdentity(leader)) {
        this.#leader = leader;
        this.#endTerm = ended.resolve;
        leader.addTypes([...this.#types.values()]);
        this.#known = { term: leader.term, types: [] };
        this.#announce();
        this.calls.follow(leader.term);
        await ended.promise;
      }
      await leader.close();
      this.#leader = undefined;
      this.#post({ kind: "bye", tab: this.#id, term: leader.term });
      // The election must first see that this term is over.
      setTimeout(() => this.#afterTerm(leader.term));
    } catch (error) {
      const failure = LatticeError.from(error);
      if (failure.code !== "unavailable") return this.#giveUp(failure);
      // The code may load later, or another tab has it, and may have taken over already.
      if (!deposed.aborted && this.#known.term === term) this.calls.failRequests(failure);
      const timer = setTimeout(ended.resolve, LOAD_RETRY_MS);
      await ended.promise;
      clearTimeout(timer);
      if (this.#known.term > term) setTimeout(() => this.#afterTerm(term));
    }
  }

  #giveUp(failure: LatticeError): void {
    const isOutdated = problemOf(failure).code === "update-needed";
    if (isOutdated) askToReloadThisTab();
    // An error would roll back the typing of an open team. While its calls wait, the reload passes it to the next page.
    if (isOutdated && this.#known.term > 0) return void this.#election.close();
    this.calls.fail(failure);
    void this.close();
  }

  #afterTerm(term: number): void {
    if (this.isClosed || this.#leader !== undefined) return;
    if (this.#known.term === term) this.#election.noteVacancy();
    else if (this.#known.term > 0) this.#follow();
  }

  #ping(): void {
    this.#leader?.receive({ kind: "ping", tab: this.#id });
    // The leader pings too, so that it hears of a later one after it was frozen.
    this.#post({ kind: "ping", tab: this.#id, brokenTerm: this.#brokenTerm });
  }

  #announce(): void {
    if (this.#leader === undefined) return;
    const { term, identity, types } = this.#leader;
    // It also names the types that its worker lacks, or two such tabs would take turns.
    this.#post({ kind: "lead", term, identity, types: [...new Set([...this.#types.keys(), ...types])] });
  }

  #toLeader(message: ToLeader): void {
    if (message.term === this.#leader?.term) this.#leader.receive(message);
    else this.#post(message);
  }

  #toCaller(message: ToCaller): void {
    if (message.tab === this.#id) this.calls.receive(message);
    else this.#post(message);
  }

  #post(message: Message): void {
    if (!this.#listening.signal.aborted) this.#channel.post(message);
  }

  #on(event: string, listener: () => void): void {
    (globalThis as Partial<EventTarget>).addEventListener?.(event, listener, {
      signal: this.#listening.signal,
    });
  }
}
