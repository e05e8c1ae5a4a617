/** `#pruning` in browsers. It stands in for the feature, and loads its code with the first store that has a window. */
import type { Store } from "@lattice/kernel";
import { LatticeError, type Reason } from "@lattice/model";
import { retryableImport } from "@lattice/net";
import type { Storage } from "@lattice/storage";
import type { SessionExtension, SessionPort, SyncSession } from "@lattice/sync";
import type { Finding } from "../../feature.ts";
import type { PruneRequest, Pruning as Loaded, PruningOptions, WindowStatus } from "./pruning.ts";
import { extendWithSnapshots } from "./snapshot-extensions.ts";

const NOT_LOADED = "cannot load the code for stores with a window: reload the page when it is online";

const load = retryableImport(() => import("./pruning.ts"));

export class Pruning implements Pick<Loaded, keyof Loaded> {
  readonly #options: PruningOptions;
  /** The open stores with a window, until the code is there. They can be read and written meanwhile. */
  readonly #waiting = new Set<Store>();
  #loaded: Loaded | undefined;
  #hasFailed = false;

  constructor(options: PruningOptions) {
    this.#options = options;
  }

  async prune(store: Store, request?: PruneRequest): Promise<Store> {
    return await (await this.#load()).prune(store, request);
  }

  async settled(store: Store): Promise<Store> {
    return store.history.windowMs === undefined ? store : await (await this.#load()).settled(store);
  }

  async whenIdle(): Promise<void> {
    await this.#loaded?.whenIdle();
  }

  async keepArchives(store: Store, keepMs: number | undefined): Promise<void> {
    await (await this.#load()).keepArchives(store, keepMs);
  }

  async readArchive<T>(store: Store, atMs: number, use: (archive: Storage) => Promise<T>): Promise<T> {
    return await (await this.#load()).readArchive(store, atMs, use);
  }

  async verify(...given: Parameters<Loaded["verify"]>): ReturnType<Loaded["verify"]> {
    return await (await this.#load()).verify(...given);
  }

  async switchTo(...given: Parameters<Loaded["switchTo"]>): Promise<void> {
    await (await this.#load()).switchTo(...given);
  }

  checkpoint(...given: Parameters<Loaded["checkpoint"]>): ReturnType<Loaded["checkpoint"]> {
    return this.#loaded?.checkpoint(...given);
  }

  hasCheckpoint(...given: Parameters<Loaded["hasCheckpoint"]>): boolean {
    return this.#loaded?.hasCheckpoint(...given) === true;
  }

  isWanted(...given: Parameters<Loaded["isWanted"]>): boolean {
    return this.#loaded?.isWanted(...given) === true;
  }

  /** Until the code is there, it assumes that the archives have writes of their own. */
  gapOf(store: Store): ReturnType<Loaded["gapOf"]> {
    if (this.#loaded !== undefined) return this.#loaded.gapOf(store);
    return store.history.snapshot && "archived-writes";
  }

  /** Also undefined until the code is there. */
  status(store: Store): WindowStatus | undefined {
    return this.#loaded?.status(store);
  }

  attach(store: Store): void {
    if (this.#loaded !== undefined) return this.#loaded.attach(store);
    if (store.history.windowMs === undefined) return;
    this.#waiting.add(store);
    this.onTick().catch(this.#options.logged("load the code for windows"));
  }

  detach(store: Store): void {
    this.#waiting.delete(store);
    this.#loaded?.detach(store);
  }

  async stop(): Promise<void> {
    this.#waiting.clear();
    await this.#loaded?.stop();
  }

  extend(session: SessionPort): SessionExtension[] {
    return extendWithSnapshots(session);
  }

  async onHello(session: SyncSession): Promise<void> {
    await (this.#loaded === undefined ? this.onTick() : this.#loaded.onHello(session));
  }

  onSystemChanged(store: Store): Promise<void> | undefined {
    return this.#loaded?.onSystemChanged(store);
  }

  /** After the load, this makes up for the events that the feature has missed. */
  async onTick(): Promise<void> {
    // A warning reports the failure, and the next tick or session tries again.
    if (this.#waiting.size > 0) await this.#load().catch(() => undefined);
    await this.#loaded?.onTick();
  }

  onSessionSame(session: SyncSession): void {
    this.#loaded?.onSessionSame(session);
  }

  findings(store: Store): Finding[] {
    return this.#loaded?.findings(store) ?? [];
  }

  warnings(store: Store): Reason[] {
    return this.#loaded?.warnings(store) ?? (this.#hasFailed && this.#waiting.has(store) ? [NOT_LOADED] : []);
  }

  async #load(): Promise<Loaded> {
    const code = await load().catch((cause: unknown) => {
      this.#hasFailed = true;
      throw new LatticeError("unavailable", NOT_LOADED, { cause });
    });
    this.#loaded ??= new code.Pruning(this.#options);
    for (const store of this.#waiting) this.#loaded.attach(store);
    this.#waiting.clear();
    return this.#loaded;
  }
}
