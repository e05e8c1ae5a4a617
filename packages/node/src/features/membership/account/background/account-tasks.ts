/**
 * Runs the background work of a person's account, and lets commands wait for it (accounts.md). Service.
 *
 * A *root* is the top store of a team or of the account.
 *
 * Events of the node start three tasks. One writes to the account and its teams, one gives the account to keepers, and
 * one fetches the teams that this device lacks. A task that fails *pauses*, and then tries again. `run` ends such a
 * pause, `runAfresh` also makes the next one short again, and `runUnlessPaused` respects it. None of them rejects.
 *
 * A command whose process may end right afterwards does not wait for an event. It runs the tasks itself, usually
 * through `settle`. To *tell* a keeper is to sync a root with it for a short time.
 */
import type { Store } from "@lattice/kernel";
import { Broadcast, LatticeError, withTimeout } from "@lattice/model";
import type { NodeFeature } from "../../../../feature.ts";
import { ACCOUNT_RETRY_MS_MIN } from "../../../../limits.ts";
import type { AccountParts } from "../account-parts.ts";
import type { Notes } from "../own/notes.ts";
import { AutomaticWrites } from "./automatic-writes.ts";
import { RetryingTask } from "./retrying-task.ts";

export class AccountTasks {
  readonly parts: AccountParts;
  /** Keeps the account's list of teams up to date, and admits its devices to those teams. */
  readonly writes: RetryingTask;
  /** Fetches the listed teams that this device lacks. */
  readonly fetches: RetryingTask;
  /** Gives the account to the keepers of its teams. */
  readonly #keepers: RetryingTask;
  readonly #automaticWrites: AutomaticWrites;
  /** The events carry no data, so a slow subscriber gets one event for all that it has missed. */
  readonly #changes = new Broadcast<"change">({ pendingMax: 1, gap: () => "change" });
  /**
   * The account's *notes*, its encrypted records of teams and devices, at its last event. They are cached, so
   * another object means that they may have changed.
   */
  #seenNotes: Notes | undefined;

  constructor(parts: AccountParts) {
    const { own, keepers, joiner } = parts;
    const task = (action: string, work: (signal: AbortSignal) => Promise<boolean>): RetryingTask =>
      new RetryingTask({
        clock: own.ports.clock,
        onError: this.#loggerFor(action),
        // Even a run that fails may have changed something.
        work: (signal) => work(signal).finally(() => this.noteChange()),
      });

    this.parts = parts;
    this.#automaticWrites = new AutomaticWrites(own);
    // This task is done unless it throws. A write that has to wait becomes due with a later event.
    this.writes = task("keep the account up to date", () =>
      this.#automaticWrites.writeDue().then(() => true),
    );
    this.#keepers = task("give the account to a keeper", (signal) => keepers.follow(signal));
    this.fetches = task("fetch the teams of the account", (signal) => joiner.fetchAll(signal));
  }

  /** Returns the handlers through which the node's events start the tasks. */
  feature(): NodeFeature {
    const { own, keepers } = this.parts;
    // The tasks concern only roots. The event does not wait for them, and `#runAfterEvent` never rejects.
    const runIfRoot = (store: Store): void => {
      if (store.parent === undefined) void this.#runAfterEvent(store);
    };
    return {
      onStarted: () => {
        this.#automaticWrites.start();
        return this.#runAfterEvent(own.root);
      },
      onSystemChanged: runIfRoot,
      // A finished sync matters even if it has brought nothing, because admissions and requests to keepers wait for
      // one.
      onSessionSame: ({ store }) => runIfRoot(store),
      onTick: () => this.#runAfterEvent(undefined),
      onRefused: ({ store, peer }) => {
        const isByKeeperOfAccount = store === own.root && own.ports.membership.isKeeper(store, peer);
        if (!isByKeeperOfAccount) return;
        keepers.noteRefusal(peer);
        // A keeper can refuse each session. Without the pause, each refusal would start the next request at once.
        // During the start, the refusal is only noted, and `onStarted` runs the task.
        return own.ports.startup.isDone ? this.#keepers.runUnlessPaused() : undefined;
      },
      stop: () => {
        for (const task of [this.writes, this.#keepers, this.fetches]) task.stop();
        this.#changes.close();
      },
    };
  }

  /** Yields whenever the account's teams or devices may have changed. */
  changes(signal: AbortSignal): AsyncIterable<unknown> {
    return this.#changes.subscribe(signal);
  }

  noteChange(): void {
    this.#changes.publish("change");
  }

  /**
   * Does the background work now, except fetching teams, and sends the account and these teams to their keepers,
   * because the process may end next. Teams that are undefined or closed are skipped, so callers can pass the `store`
   * of any entry.
   */
  async settle(...teams: (Store | undefined)[]): Promise<void> {
    const { own } = this.parts;
    const tellKeepers = (roots: (Store | undefined)[]): Promise<unknown> =>
      Promise.all(roots.flatMap((root) => (root?.isOpen === true ? own.encryption.keepers.tell(root) : [])));

    await this.writes.run();
    // A keeper takes the account only from a device that it knows as a member of a team, so the teams go first.
    await tellKeepers(teams);
    await this.#keepers.runAfresh();
    // This node admits devices to teams only after a keeper could tell it of removed ones, so more may be due now.
    await this.writes.run();
    // A *circle* is a part of a team with keys of its own. This writes those keys for the recipients that lack them.
    await Promise.all(own.teams().map((root) => own.encryption.offerCircleKeys(root)));
    await tellKeepers([...teams, own.root]);
  }

  /**
   * Writes what is due. Resolves with whether the keepers of the account and of all its teams then have the latest
   * writes.
   */
  async tellAllKeepers(): Promise<boolean> {
    const { own } = this.parts;
    await this.writes.run();
    const told = await Promise.all(
      [own.rootOrThrow(), ...own.teams()].map((root) => own.encryption.keepers.tell(root)),
    );
    return !told.includes(false);
  }

  /**
   * Waits until the condition holds, and resolves with false if the time is up first. It checks after each change, and
   * also at intervals, because a keeper's confirmation of writes causes no event here.
   */
  async until(
    condition: () => boolean | Promise<boolean>,
    { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal | undefined },
  ): Promise<boolean> {
    const { clock } = this.parts.own.ports;
    const endMs = clock.now() + timeoutMs;
    const nextChange = async (over: AbortSignal): Promise<void> => {
      for await (const _ of this.changes(over)) break;
    };
    while (!(await condition())) {
      signal?.throwIfAborted();
      if (clock.now() >= endMs) return false;
      await withTimeout({ clock, timeoutMs: ACCOUNT_RETRY_MS_MIN, signal }, nextChange);
    }
    return true;
  }

  /** Runs the tasks after an event in a root, or after a tick, which has no root. Never rejects. */
  #runAfterEvent(changed: Store | undefined): Promise<void> {
    return this.#runAll(changed).catch(this.#loggerFor("follow the account"));
  }

  async #runAll(changed: Store | undefined): Promise<void> {
    const { own } = this.parts;
    // During the start, teams that have not opened yet would seem to be missing.
    if (own.root === undefined || !own.ports.startup.isDone) return;
    // The writes go first, because they list the teams whose keepers are asked next. Unlike the other two tasks, the
    // writes use no network, so they run even during their own pause.
    await this.writes.run();

    // New notes may list a team or renew its link, so a failed fetch need not wait for its retry. The check for
    // undefined keeps a tick from matching `own.root`, which is undefined too if the root has closed meanwhile.
    const before = this.#seenNotes;
    if (changed !== undefined && changed === own.root) this.#seenNotes = own.notes;
    const hasNewNotes = this.#seenNotes !== before;
    if (hasNewNotes) this.parts.joiner.fetchNewTeams();
    await Promise.all([
      this.#keepers.runUnlessPaused(),
      hasNewNotes ? this.fetches.runAfresh() : this.fetches.runUnlessPaused(),
    ]);
  }

  /** A store may close while a task uses it, so that error is not logged. */
  #loggerFor(action: string): (error: unknown) => void {
    return (error) => {
      if (LatticeError.from(error).code !== "closed") this.parts.own.ports.logged(action)(error);
    };
  }
}
