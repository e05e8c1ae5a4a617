/** The files of the node in the leading tab. Service. */
import { NodeFiles, type FilesHost } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { formatStoreId, type PubKey } from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import type { Lease } from "../storage/lease.ts";
import { HandOver } from "./hand-over.ts";
import { SavedBlobs } from "./saved-blobs.ts";

export class PageFiles extends NodeFiles {
  readonly #host: FilesHost;
  readonly #handOvers = new WeakMap<Store, HandOver>();

  /** `onHandler` gets the function that serves the channels of peers. */
  constructor(host: FilesHost, lease: Lease, onHandler: (serve: (channel: Channel) => void) => void) {
    const handle: Transport["handle"] = (_protocol, serve) => onHandler(serve);
    super({ ...host, transport: { handle } }, (id) => new SavedBlobs(lease, formatStoreId(id)));
    this.#host = host;
  }

  override add(store: Store): void {
    super.add(store);
    const isOnline = (): boolean => this.#host.connector.sessions(store).length > 0;
    if (store.type.files !== undefined) this.#handOvers.set(store, new HandOver(this, store, isOnline));
  }

  override wake(store: Store, member?: PubKey): void {
    super.wake(store, member);
    this.#handOvers.get(store)?.wake();
  }
}
