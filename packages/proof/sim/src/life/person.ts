/** A person at one machine, with a client for its node. It also shows what is really on the disk. */
import { inProcessClient, methodsOfStore, nodeHandlers, type LatticeClient } from "@lattice/api";
import { NodeFiles } from "@lattice/files";
import { PoisonReason, type Store } from "@lattice/kernel";
import { kvstore, KvStoreClient } from "@lattice/kvstore";
import { equalBytes, formatStoreId, say, type Reason, type StoreId } from "@lattice/model";
import type { StoreRow } from "@lattice/node";
import { rows, RowsClient } from "@lattice/rows";
import type { Methods } from "@lattice/store";
import { SimBlobs } from "../disk/sim-blobs.ts";
import { Machine, type MachineOptions } from "../machine.ts";
import { isInArchive, isInLog, tipOf, type Holder, type Written } from "./holder.ts";

/** A human, who may sit at several machines. */
export interface User {
  /** As the members see it. */
  readonly name: string;
  phrase: string | undefined;
  /** All that the user has ever had, oldest first. */
  readonly devices: Person[];
}

export class Person implements Holder {
  readonly name: string;
  readonly machine: Machine;
  readonly blobs: SimBlobs;
  user: User;
  /** The device that has invited this one. */
  addedBy: Person | undefined;
  /** Undefined while the node is down. */
  client: LatticeClient | undefined;
  /** Resolves when the present process ends. Its calls may never return. */
  death = Promise.withResolvers<undefined>();
  /** The stores that the node had when it last ran. */
  #lastRows: readonly StoreRow[] = [];

  constructor(options: Pick<MachineOptions, "name" | "scheduler" | "network" | "random">) {
    this.name = options.name;
    this.user = { name: options.name, phrase: undefined, devices: [this] };
    const types = [kvstore, rows];
    this.machine = new Machine({
      ...options,
      types,
      olderTypes: types,
      isUpdated: true,
      onDeleted: (id) => this.blobs.remove(id),
      onChannel: () => undefined,
      openFiles: (host) => {
        const { lives } = this.machine;
        const isAlive = (): boolean => this.machine.isOn && this.machine.lives === lives;
        return new NodeFiles(host, (id) => this.blobs.storage(id, isAlive));
      },
    });
    this.blobs = new SimBlobs(this.machine.disk);
  }

  async start({ isPage = false, syncsBriefly = false } = {}): Promise<void> {
    const node = await this.machine.start((usual) => {
      if (isPage) this.machine.transport!.isPage = true;
      return { ...usual, syncsBriefly };
    });
    if (node === undefined) return;
    this.death = Promise.withResolvers();
    this.client = inProcessClient(nodeHandlers(node, { dataDirectory: "", version: "", pid: 0 }));
  }

  async stop(): Promise<void> {
    this.#noteEnd();
    await this.machine.stop();
  }

  losePower(): void {
    this.#noteEnd();
    this.machine.crash({ machine: true });
    this.blobs.losePower();
  }

  /** The identity survives. */
  loseDisk(): void {
    this.losePower();
    this.machine.disk.wipe();
    this.blobs.wipe();
    this.#lastRows = [];
  }

  keys(store: StoreId): Methods<KvStoreClient> {
    return methodsOfStore(this.client!, { store, service: KvStoreClient });
  }

  rows(store: StoreId): Methods<RowsClient> {
    return methodsOfStore(this.client!, { store, service: RowsClient });
  }

  hasWrite(write: Written): boolean {
    const { store } = write;
    const opened = this.client && this.machine.stores().find((each) => equalBytes(each.id, store.id));
    if (opened?.isOpen === true) return opened.history.local.isOnDisk(tipOf(write));
    // The node may be down, or a switch or a full disk may keep the store closed. It ignores files that it does not list.
    const isListed = this.#rows.some((row) => equalBytes(row.id, store.id));
    return isListed && isInLog(this.machine.disk, `${formatStoreId(store.id)}/log`, write);
  }

  hasArchived(write: Written): boolean {
    return isInArchive(this.machine.disk, write);
  }

  /** Whether the node has the write, but not its key. */
  isLockedOut(write: Written): boolean {
    return this.poisonReasonOf(write) === PoisonReason.locked;
  }

  /** Why a write has no effect on this node. */
  poisonReasonOf({ store, id }: Written): string | undefined {
    const opened = this.machine.stores().find((each) => equalBytes(each.id, store.id));
    return opened?.isOpen === true ? opened.state?.poisonReason(id) : undefined;
  }

  warnsOf(text: string): boolean {
    return this.machine.node!.warnings().some((warning) => say(warning).includes(text));
  }

  /** Only the warnings about this store. */
  warningsAbout(store: Store | undefined): Reason[] {
    const node = this.machine.node!;
    return store === undefined ? [] : node.warningsOf(node.entryOf(store));
  }

  get isLeaving(): boolean {
    return this.#rows.some(({ leaving }) => leaving !== undefined);
  }

  get #rows(): readonly StoreRow[] {
    return this.client === undefined ? this.#lastRows : this.machine.node!.entries().map(({ row }) => row);
  }

  #noteEnd(): void {
    if (this.client === undefined) return;
    this.#lastRows = this.#rows;
    this.client = undefined;
    this.death.resolve(undefined);
  }
}
