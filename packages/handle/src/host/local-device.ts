/** A device that runs its node, or is attached to it, for as long as a handle or a call needs it. Service. */
import { gapOf } from "@lattice/api/internal";
import { checkCalls, LatticeError } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import { abortError } from "@lattice/rpc/calling";
import { isStoreType, type StoreType } from "@lattice/store";
import type { Calls, Opened } from "../calls.ts";
import { checkCalledType } from "../checks/check-type.ts";
import type {
  CreateOptions,
  Device,
  JoinOptions,
  SignOutOptions,
  StoreHandle,
  TeamOptions,
  TypeOptions,
} from "../device.ts";
import { createOver, creationOf } from "../create-over.ts";
import { DEVICE_RULES } from "../checks/handle-rules.ts";
import { Handle } from "../handle.ts";
import { joinOver } from "../join-over.ts";
import { problemOf } from "../problem-of.ts";
import { withFirstCreations } from "../remote/first-creations.ts";
import { closedError, keeping, Share } from "../share.ts";
import { forgetAll } from "./forget.ts";
import { handlersOf } from "./handlers.ts";
import { DEVICE_WORDS, type Host } from "./host.ts";
import { LocalCalls, type LocalCall } from "./local-calls.ts";
import { StartGate } from "./waits/start-gate.ts";
import { withCurrentMembers } from "./waits/with-current-members.ts";
import type { CalledType } from "../store-service.ts";
import type { SignalOptions } from "../types.ts";

export interface Running extends Pick<Host, "isForPages" | "isPage" | "isOffline"> {
  readonly node: NodeCore;
  /** Only a node that other programs can use has it. Throws if one does. */
  readonly reserve?: () => Reservation;
  /** Only a node in a folder has it. */
  readonly draftPreview?: DraftPreview;
  /** Only a node in a folder has it. Throws if the files of the store with this id were deleted or replaced. */
  readonly assertSaved?: (store: string) => void;
  close(): Promise<void>;
}

/**
 * Begins the *preview* of a team: the last rows of an app, which its next start shows before the node runs. The app then
 * reads them, and passes their text to the returned function. The node saves it at its stop, unless one of the two stores
 * has changed since this call.
 */
export type DraftPreview = (ids: {
  readonly store: string;
  readonly tablesStore: string;
}) => (text: string) => void;

/** Keeps other programs waiting. */
export interface Reservation {
  /** Makes the stop of the node do the work of `Home.erase`, before another program can start it. */
  eraseAtStop(): void;
  end(): void;
}

/** A node that another program runs, until this one takes over. */
export interface Attached {
  readonly calls: Calls;
  /** Resolves with the reason when the calls have ended for good. */
  readonly ended: Promise<LatticeError>;
  addType(type: StoreType): Promise<void>;
  /** Throws unless the node runs in this program. */
  running(): Promise<Running>;
  /** See `Running`. */
  assertSaved(store: string): Promise<void>;
  /** Makes the call `handOn`, which `close` then waits for. Never rejects. */
  handOn(store: string): Promise<void>;
  close(): Promise<void>;
}

/** Where a device keeps its node. Calls never overlap. */
export interface Home {
  /** Devices with the same key share one node. */
  readonly key?: (() => string) | undefined;
  /** Only a home that other programs share has it. It notes the stores that this program has looked for in vain. */
  readonly misses?: (() => Set<string>) | undefined;
  /** `usedTypes` grows with each type that a handle names. `signal` aborts once nobody needs the node. */
  start(usedTypes: readonly StoreType[], signal: AbortSignal): Promise<Running | Attached>;
  /** Deletes the identity of a stopped node that has no stores. If `start` has thrown `identity-missing`, it deletes the stores too. */
  erase(): void | Promise<void>;
}

const sharedRuns = new Map<string, Run>();

export class LocalDevice implements Device {
  readonly #home: Home;
  readonly #runs: Map<string | undefined, Run>;

  static {
    checkCalls("", this.prototype, DEVICE_RULES);
  }

  constructor(home: Home) {
    this.#home = home;
    this.#runs = home.key === undefined ? new Map() : sharedRuns;
  }

  async open<Client>(store: string | undefined, options: TypeOptions<Client>): Promise<StoreHandle<Client>> {
    const { type, signal } = options;
    return await this.#handle(type, async ({ calls }) => {
      const misses = this.#home.misses?.();
      try {
        const found = await calls.request("find", { store, type: type.type }, { signal });
        misses?.delete(missOf(type, store));
        return found;
      } catch (error) {
        if (LatticeError.from(error).code === "not-found") misses?.add(missOf(type, store));
        throw error;
      }
    });
  }

  async join<Client>(invite: string, options: JoinOptions<Client>): Promise<StoreHandle<Client>> {
    return await this.#handle(options.type, (share) => joinOver(share, invite, options));
  }

  async create<Client>(
    first: string | TeamOptions<Client>,
    options?: CreateOptions<Client>,
  ): Promise<StoreHandle<Client>> {
    const creation = creationOf(first, options);
    const { type, name } = creation;
    return await this.#handle(type, async (share) => {
      const misses = this.#home.misses?.();
      const met = [missOf(type, name), missOf(type, undefined)].filter((miss) => misses?.has(miss));
      const created = await createOver(share, creation, met.length > 0 ? { isFirst: true } : undefined);
      for (const miss of met) misses?.delete(miss);
      return created;
    });
  }

  async newPhrase({ signal }: SignalOptions = {}): Promise<string> {
    const share = new LocalShare(this.#running(), undefined);
    try {
      return await share.calls.request("newPhrase", undefined, { signal });
    } finally {
      await share.close();
    }
  }

  async signOut(options: SignOutOptions = {}): Promise<void> {
    const { force = false, store, phrase, signal = new AbortController().signal } = options;
    const run = this.#running();
    const share = new LocalShare(run, undefined);
    let reservation: Reservation | undefined;
    try {
      const running = await run.running().catch((error: unknown) => {
        // Any other failure may pass, as that of a locked key store does.
        if (force && problemOf(error).code === "identity-missing") return undefined;
        throw error;
      });
      reservation = running?.reserve?.();
      const host = running && { ...running, words: DEVICE_WORDS };
      await host?.node.whenStarted();
      if (signal.aborted) throw abortError(signal);
      if (host !== undefined) await forgetAll(host, { force, store, phrase }, signal);
      if (host !== undefined && host.node.entries().length > 0)
        throw new LatticeError("failed-precondition", "this device has a new store: sign out again");
      const reason = new LatticeError("closed", "this device has signed out: join or open the store again");
      reservation?.eraseAtStop();
      await run.stop(reason, reservation === undefined ? () => this.#home.erase() : undefined);
    } finally {
      reservation?.end();
      await share.close();
    }
  }

  share(type: CalledType): Share {
    return new LocalShare(this.#running(), type);
  }

  /** See {@link DraftPreview}. It starts no node and asks no other program. Undefined unless this one has started the node. */
  async draftPreview(ids: Parameters<DraftPreview>[0]): Promise<ReturnType<DraftPreview> | undefined> {
    const running = await this.#runs.get(this.#home.key?.())?.startedHere();
    return running?.draftPreview?.(ids);
  }

  /** Stops the node, and with it all handles. A later call starts it again. */
  async stop(): Promise<void> {
    await this.#runs.get(this.#home.key?.())?.stop(closedError());
  }

  /** Returns the handle on a store that the node is known to have. */
  handleOn<Client>(info: Opened, type: CalledType<Client>): StoreHandle<Client> {
    return new Handle(new LocalShare(this.#running(), type), info, type);
  }

  async #handle<Client>(
    type: CalledType<Client>,
    find: (share: Share) => Promise<Opened>,
  ): Promise<StoreHandle<Client>> {
    checkCalledType(type);
    const share = new LocalShare(this.#running(), type);
    return await keeping(share, async () => new Handle(share, await find(share), type));
  }

  #running(): Run {
    const key = this.#home.key?.();
    const last = this.#runs.get(key);
    if (last !== undefined && last.stopped === undefined) return last;
    const run: Run = new Run(
      this.#home,
      last?.stopped,
      () => this.#runs.get(key) === run && this.#runs.delete(key),
    );
    this.#runs.set(key, run);
    return run;
  }
}

function missOf({ type }: CalledType, store: string | undefined): string {
  return JSON.stringify([type, store]);
}

/** The time from one start of the node to its stop. */
class Run {
  readonly #started: Promise<Running | Attached>;
  readonly #ended = new AbortController();
  readonly #types: StoreType[] = [];
  #addedTypeCount = 0;
  #served: Promise<Served>;
  readonly onReleased: () => void;
  shareCount = 0;
  /** Set once the stop has begun. */
  stopped: Promise<void> | undefined;
  readonly calls: Calls = new LocalCalls(
    async (call) => await (await this.#withTypes()).handlerOf(call),
    this.#ended.signal,
  );

  constructor(home: Home, earlier: Promise<void> | undefined, onReleased: () => void) {
    this.onReleased = onReleased;
    // The caller that stopped the earlier run has got its error.
    this.#started = Promise.allSettled([earlier]).then(() => home.start(this.#types, this.#ended.signal));
    this.#served = this.#started.then((started) => {
      if (!("calls" in started)) return servedHere(started);
      // The last handle that closes gets the error of the stop.
      started.ended.then((reason) => this.stop(reason)).catch(() => undefined);
      return servedElsewhere(started);
    });
    // Each call awaits this, and so reports the error.
    this.#served.catch(() => undefined);
  }

  addType(type: CalledType): void {
    if (isStoreType(type) && !this.#types.some((known) => known.type === type.type)) this.#types.push(type);
  }

  /** Throws if another program runs the node. */
  async running(): Promise<Running> {
    return await (await this.#withTypes()).running();
  }

  /** Only for a handle, which exists once the node has started. */
  async assertSaved(store: string): Promise<void> {
    await (await this.#started).assertSaved?.(store);
  }

  /** Only for a handle. If the node stops meanwhile, its last sync takes over, so that no close pays for two. */
  async handOn(store: string): Promise<void> {
    const started = await this.#started;
    if ("calls" in started) return await started.handOn(store);
    // A store that was forgotten or has failed has nothing to hand on, and the last handle gets the error of the stop.
    await this.calls.request("handOn", store).catch(() => Promise.allSettled([this.stopped]));
  }

  /** Undefined if the node has stopped, or another program has started it. */
  async startedHere(): Promise<Running | undefined> {
    const started = await this.#started;
    return "calls" in started || this.stopped !== undefined ? undefined : started;
  }

  /** Resolves when the stores of all types are open. */
  #withTypes(): Promise<Served> {
    for (const type of this.#types.slice(this.#addedTypeCount))
      this.#served = this.#served.then(async (served) => {
        await served.addType(type);
        return served;
      });
    this.#addedTypeCount = this.#types.length;
    return this.#served;
  }

  stop(reason: LatticeError, afterwards?: Home["erase"]): Promise<void> {
    this.#ended.abort(reason);
    // A node that has failed to start has nothing to close, and its calls have reported that.
    this.stopped ??= this.#started.then(
      (started) => started.close(),
      () => undefined,
    );
    if (afterwards !== undefined) this.stopped = this.stopped.then(afterwards);
    return this.stopped;
  }
}

/** What a run needs of its node, wherever that is. */
interface Served {
  handlerOf(call: LocalCall): Promise<(argument: unknown, signal: AbortSignal) => unknown>;
  addType(type: StoreType): Promise<void>;
  running(): Promise<Running>;
}

function servedHere(running: Running): Served {
  const host = { ...running, words: DEVICE_WORDS };
  const handlers = withFirstCreations(host.node, withCurrentMembers(host, handlersOf(host)));
  const gate = new StartGate();
  return {
    async handlerOf(call) {
      await gate.whenReady(host.node, call);
      return handlers[call.name] as never;
    },
    addType: (type) => host.node.addType(type),
    running: async () => running,
  };
}

function servedElsewhere(attached: Attached): Served {
  const { calls } = attached;
  return {
    handlerOf:
      async ({ name, isWrite = false, stream }) =>
      (argument, signal) =>
        stream === undefined
          ? calls.request(name, argument as never, { signal, isWrite })
          : calls.stream(name as never, argument as never, { ...stream, signal }),
    addType: (type) => attached.addType(type),
    running: () => attached.running(),
  };
}

class LocalShare extends Share {
  readonly #run: Run;
  readonly calls: Calls;

  constructor(run: Run, type: CalledType | undefined) {
    super();
    this.#run = run;
    this.calls = run.calls;
    run.shareCount += 1;
    if (type !== undefined) run.addType(type);
  }

  another(type: CalledType): Share {
    this.assertOpen();
    return new LocalShare(this.#run, type);
  }

  override gapOf({ service }: CalledType, method: string): Uint8Array | undefined {
    return gapOf(service.methods.find(({ name }) => name === method)!);
  }

  protected async release(store: string | undefined): Promise<void> {
    const run = this.#run;
    const handedOn = store === undefined ? undefined : run.handOn(store);
    const isLast = --run.shareCount === 0;
    const released = isLast
      ? run.stop(closedError()).finally(run.onReleased)
      : store && run.assertSaved(store);
    await Promise.all([handedOn, released]);
  }
}
