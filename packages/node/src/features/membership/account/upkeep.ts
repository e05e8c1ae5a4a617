/** The background work of an account, and ways to wait for it. Service. */
import type { Store } from "@lattice/kernel";
import { Broadcast, LatticeError, withTimeout } from "@lattice/model";
import type { NodeFeature } from "../../../feature.ts";
import { ACCOUNT_RETRY_MS_MIN } from "../../../limits.ts";
import { AccountDuties } from "./account-duties.ts";
import type { AccountParts } from "./account-findings.ts";
import { Chore } from "./chore.ts";

export class Upkeep {
  readonly parts: AccountParts;
  readonly chores: Readonly<Record<"duties" | "keepers" | "fetches", Chore>>;
  readonly #changes = new Broadcast<"change">({ pendingMax: 1, gap: () => "change" });
  readonly #duties: AccountDuties;
  #seenNotes: unknown;

  constructor(parts: AccountParts) {
    const { own, keepers, entry } = parts;
    const duties = (this.#duties = new AccountDuties(own));
    const chore = (what: string, work: (signal: AbortSignal) => Promise<boolean>): Chore =>
      new Chore({
        clock: own.ports.clock,
        onError: this.#logged(what),
        work: (signal) => work(signal).finally(() => this.noteChange()),
      });
    this.parts = parts;
    this.chores = {
      duties: chore("keep the account up to date", () => duties.fulfil().then(() => true)),
      keepers: chore("give the account to a keeper", (signal) => keepers.follow(signal)),
      fetches: chore("fetch the teams of the account", (signal) => entry.fetchAll(signal)),
    };
  }

  feature(): NodeFeature {
    const { own, keepers } = this.parts;
    const follow = (store: Store): unknown => store.parent === undefined && this.#follow(store);
    return {
      onStarted: () => {
        this.#duties.start();
        return this.#follow(own.root);
      },
      onSystemChanged: (store) => void follow(store),
      onSessionSame: ({ store }) => void follow(store),
      onTick: () => this.#follow(undefined),
      onRefused: ({ store, peer }) => {
        if (store !== own.root || !own.ports.membership.isKeeper(store, peer)) return;
        keepers.noteRefusal(peer);
        return own.ports.startup.isDone ? this.chores.keepers.runUnlessPaused() : undefined;
      },
      stop: () => {
        for (const chore of Object.values(this.chores)) chore.stop();
        this.#changes.close();
      },
    };
  }

  changes(signal: AbortSignal): AsyncIterable<unknown> {
    return this.#changes.subscribe(signal);
  }

  noteChange(): void {
    this.#changes.publish("change");
  }

  /** Does now what would follow in a moment, because the caller may end the process next. */
  async settle(...teams: (Store | undefined)[]): Promise<void> {
    const { own } = this.parts;
    const tell = (roots: (Store | undefined)[]): Promise<unknown> =>
      Promise.all(roots.flatMap((root) => (root?.isOpen === true ? own.encryption.keepers.tell(root) : [])));
    await this.chores.duties.run();
    await tell(teams);
    await this.chores.keepers.runAfresh();
    await this.chores.duties.run();
    await tell([...teams, own.root]);
  }

  /** Resolves with whether the keepers of the account and of all teams have the latest writes. */
  async areTold(): Promise<boolean> {
    const { own } = this.parts;
    await this.chores.duties.run();
    const told = await Promise.all(
      [own.open(), ...own.teams()].map((root) => own.encryption.keepers.tell(root)),
    );
    return !told.includes(false);
  }

  /** A keeper's receipt comes without an event here, so this also looks now and then. Resolves with false if the time is up. */
  async until(
    check: () => boolean | Promise<boolean>,
    { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
  ): Promise<boolean> {
    const { clock } = this.parts.own.ports;
    const endMs = clock.now() + timeoutMs;
    while (!(await check())) {
      signal?.throwIfAborted();
      if (clock.now() >= endMs) return false;
      await withTimeout({ clock, timeoutMs: ACCOUNT_RETRY_MS_MIN, signal }, async (over) => {
        for await (const _ of this.changes(over)) break;
      });
    }
    return true;
  }

  /** Never rejects. */
  #follow(store: Store | undefined): Promise<void> {
    return this.#doChores(store).catch(this.#logged("follow the account"));
  }

  #logged(what: string): (error: unknown) => void {
    return (error) =>
      void (LatticeError.from(error).code === "closed" || this.parts.own.ports.logged(what)(error));
  }

  async #doChores(store: Store | undefined): Promise<void> {
    const { duties, keepers, fetches } = this.chores;
    const { own } = this.parts;
    if (own.root === undefined || !own.ports.startup.isDone) return;
    await duties.run();
    const isNews =
      store !== undefined && store === own.root && this.#seenNotes !== (this.#seenNotes = own.notes);
    await Promise.all([keepers.runUnlessPaused(), isNews ? fetches.runAfresh() : fetches.runUnlessPaused()]);
  }
}
