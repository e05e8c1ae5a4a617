/**
 * What a node gets from outside: its options, and the ports that come from them, such as the key, the clock and the
 * transport. This is the first step of `assembleNode`. The ports depend on no part, so every part may use them.
 */
import {
  InvariantError,
  LatticeError,
  type Clock,
  type Log,
  type PubKey,
  type Random,
  type Signer,
  type StoreId,
} from "@lattice/model";
import type { Files, FilesHost } from "@lattice/files";
import type { StorePlace } from "@lattice/kernel";
import type { Transport } from "@lattice/net";
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { errorLog, type Logged } from "../error-log.ts";
import { NodeEvents } from "../events.ts";
import { Features } from "../feature.ts";
import type { PruningLimits } from "../features/history/pruning/checkpointer.ts";
import type { Keeping } from "../keeping.ts";
import type { Secrets } from "../stores/inventory.ts";

/** All options of a node except `extraFeatures`, whose type depends on the parts. */
export interface PartOptions {
  /** Returns the place of a store, which may not exist yet. */
  readonly placeOf: (id: StoreId) => StorePlace;
  /** The storage of the inventory. The node closes it. */
  readonly inventory: Storage;
  /** Default: the inventory holds them. */
  readonly secrets?: Secrets | undefined;
  readonly signer: Signer;
  /** The seed of `signer`. Without it, the node cannot open encrypted stores. */
  readonly seed?: Uint8Array | undefined;
  readonly transport: Transport;
  /** The first one is the default. */
  readonly types: readonly StoreType[];
  readonly clock: Clock;
  readonly random: Random;
  /** How much this node relays for each member in a day. Default: 1 GiB. With 0, it does not relay. */
  readonly relayQuotaBytes?: number | undefined;
  /** How long receipts of others may stay unsaved. Default: `RECEIPTS_SAVE_MS`. */
  readonly receiptsSaveMs?: number | undefined;
  /** Whether `start` resolves once the roots are open. See `Startup` for what must wait then. Default: false. */
  readonly opensChildrenLater?: boolean | undefined;
  /** Whether it does not wait for the roots either. Default: false. */
  readonly opensRootsLater?: boolean | undefined;
  /** Whether `Node.firstSync` and `Node.handOn` sync. Default: false. */
  readonly syncsBriefly?: boolean | undefined;
  /** Creates the part that keeps the content of files. Default: this node has only the references to them. */
  readonly openFiles?: ((host: FilesHost) => Files) | undefined;
  /** Gets the errors of work that nobody waits for. */
  readonly log?: Log | undefined;
  readonly pruningLimits?: PruningLimits | undefined;
  readonly keeping?: Keeping | undefined;
}

export interface NodePorts {
  readonly options: PartOptions;
  readonly self: PubKey;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: Transport;
  readonly placeOf: PartOptions["placeOf"];
  readonly types: PartOptions["types"];
  readonly receiptsSaveMs: number | undefined;
  readonly seed: Uint8Array | undefined;
  readonly keeping: Keeping | undefined;
  readonly pruningLimits: PruningLimits | undefined;
  readonly logged: Logged;
  /** The list is empty until all parts exist. */
  readonly features: Features;
  readonly events: NodeEvents;
}

export function makePorts(options: PartOptions): NodePorts {
  const logged = errorLog(options.log);
  const clock = loggingClock(options.clock, logged);
  return {
    options: { ...options, clock },
    self: options.signer.publicKey,
    signer: options.signer,
    clock,
    random: options.random,
    transport: options.transport,
    placeOf: options.placeOf,
    types: options.types,
    receiptsSaveMs: options.receiptsSaveMs,
    seed: options.seed,
    keeping: options.keeping,
    pruningLimits: options.pruningLimits,
    logged,
    features: new Features({ clock, logged }),
    events: new NodeEvents(() => clock.now()),
  };
}

/**
 * The clock of all parts of a node. A timer may come to a store or an inventory that has closed or failed since it was
 * set. This logs the error, which would otherwise end the process with all other stores.
 */
function loggingClock(clock: Clock, logged: Logged): Clock {
  const call = (callback: () => void): void => {
    try {
      callback();
    } catch (error) {
      if (!(error instanceof LatticeError || error instanceof InvariantError)) throw error;
      logged("run a timer")(error);
    }
  };
  return {
    now: () => clock.now(),
    ...(clock.steadyMs && { steadyMs: () => clock.steadyMs!() }),
    allowsThreads: clock.allowsThreads === true,
    after: (ms, callback) => clock.after(ms, () => call(callback)),
  };
}
