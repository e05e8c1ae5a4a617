/** The member that pages run, on what a native app gives it. Service. */
import { PageFiles } from "@lattice/browser/internal";
import type { Device } from "@lattice/handle";
import { LocalDevice, type Running } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import {
  checkOptions,
  formatStoreId,
  LatticeError,
  signerFromSeed,
  systemClock,
  systemRandom,
} from "@lattice/model";
import { openBrowserTransport } from "@lattice/net/browser";
import { INVENTORY_TABLES, NodeCore } from "@lattice/node";
import { rows } from "@lattice/rows";
import type { StoreType } from "@lattice/store";
import type { Cryptography } from "./cryptography.ts";
import { eraseSeed, loadSeed, type KeyStore } from "./identity.ts";
import { Database, type Sqlite } from "./sqlite/database.ts";
import { StoreFiles } from "./sqlite/store-files.ts";
import { useCryptography, useRandomValues } from "./web/cryptography.ts";
import { network } from "./web/web-socket.ts";

export interface NativeDeviceOptions {
  /** A database that nothing else uses. */
  readonly sqlite: Sqlite;
  /** That of `expo-crypto`, for example. It becomes `crypto.getRandomValues`, unless the engine has one. */
  readonly getRandomValues: (bytes: Uint8Array<ArrayBuffer>) => unknown;
  /** Default: the same in JavaScript. */
  readonly cryptography?: Cryptography | undefined;
  /** Where the identity is kept. Default: in the database. */
  readonly keyStore?: KeyStore | undefined;
  /** More store types, besides `kvstore` and `rows`. */
  readonly types?: readonly StoreType[] | undefined;
}

export interface NativeDevice extends Device {
  /** Closes all connections of the app, and opens none until `resume`. Reads and writes go on. */
  suspend(): void;
  /** Dials at once. It also helps after a change of the network. */
  resume(): void;
  /** Closes all handles, for good. The app may then close the database. */
  close(): Promise<void>;
}

/** The store whose only file is the inventory. */
const NODE = "";

/** Opens nothing yet. */
export function nativeDevice(options: NativeDeviceOptions): NativeDevice {
  checkOptions("nativeDevice", options, {
    sqlite: "function",
    getRandomValues: "function",
    cryptography: "object?",
    keyStore: "object?",
    types: "array?",
  });
  useRandomValues(options.getRandomValues);
  useCryptography(options.cryptography);
  let database: Database | undefined;
  let running: Running | undefined;
  let isClosed = false;
  const device = new LocalDevice({
    async start() {
      // With the code `closed`, a live value of the account would try again at once.
      if (isClosed) throw new LatticeError("failed-precondition", "the device is closed: create a new one");
      return (running = await start((database ??= new Database(options.sqlite)), options));
    },
    async erase() {
      database!.removeFiles("*", "*");
      await eraseSeed(database!, options.keyStore);
    },
  });
  return Object.assign(device, {
    close(): Promise<void> {
      isClosed = true;
      return device.stop();
    },
    suspend: () => network.suspend(),
    resume() {
      network.resume();
      running?.node.redial();
    },
  });
}

async function start(database: Database, { keyStore, types = [] }: NativeDeviceOptions): Promise<Running> {
  const seed = await loadSeed(database, keyStore);
  const transport = await openBrowserTransport({ seed, carriers: ["websocket"] });
  const stores = new Map<string, StoreFiles>();
  const filesOf = (store: string): StoreFiles =>
    stores.get(store) ?? stores.set(store, new StoreFiles(database, store)).get(store)!;
  const node = await NodeCore.start({
    placeOf: (id) => filesOf(formatStoreId(id)).place(),
    inventory: filesOf(NODE).open("inventory", INVENTORY_TABLES),
    signer: signerFromSeed(seed),
    seed,
    transport,
    types: [...new Map([kvstore, rows, ...types].map((each) => [each.type, each])).values()],
    clock: systemClock,
    random: systemRandom,
    relayQuotaBytes: 0,
    opensRootsLater: true,
    // An app ends without warning, and would then take confirmed writes for unconfirmed ones.
    receiptsSaveMs: 0,
    openFiles: (host) => new PageFiles(host, (id) => filesOf(formatStoreId(id)).blobs()),
  }).catch(async (error: unknown) => {
    await transport.close();
    throw error;
  });
  return { node, isPage: true, isOffline: () => network.isSuspended, close: () => node.close() };
}
