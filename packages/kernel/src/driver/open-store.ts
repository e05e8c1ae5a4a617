/**
 * Opens a store: its log, which is the source of truth, and its state, which can be rebuilt from the log.
 * Driver.
 *
 * The state is not synced to disk. It survives a crash of the process, but not one of the machine. So the log
 * records durably on which boot of the machine the store was opened, and removes the record when the store is
 * closed.
 */
import {
  decodeIntention,
  equalBytes,
  HASH_BYTES,
  HybridClock,
  idBytes,
  isGenesis,
  kindOf,
  LatticeError,
  systemClock,
  systemRandom,
  utf8,
  type Clock,
  type Hash,
  type Random,
  type Signer,
} from "@lattice/model";
import type { Storage } from "@lattice/storage";
import { isStoreType, type StoreType } from "@lattice/store";
import type { RoleSource } from "@lattice/systemstore";
import { ENCRYPTED_PREFIX, genesisName } from "../base/cipher.ts";
import { createGenesis, parseGenesis, verifyGenesis } from "../base/genesis.ts";
import { isBuiltIn } from "../base/is-built-in.ts";
import { splitTypeName } from "../base/window.ts";
import type { Offered } from "../ingest/ingest-context.ts";
import { WitnessLog } from "../log/log.ts";
import { lostLog } from "../log/lost-log.ts";
import { putUnoffered } from "../log/offered-log.ts";
import { wasSentSince } from "../log/sent-since.ts";
import { noteOpening, readOpening } from "../log/opening-note.ts";
import type { StorePlace } from "../base/place.ts";
import { MissingType } from "../state/missing-type.ts";
import { Projection } from "../state/projection.ts";
import { corrupt } from "../log/records.ts";
import { raiseToNewest } from "./raise-to-newest.ts";
import { Store } from "./store.ts";
import { stateTables } from "../base/tables.ts";

const FORMAT = "1";
/** Marks the placeholder of a log that a node of release 0.6 has moved. */
const HANDED_OVER = "node";
const FORMAT_KEY = utf8("format");
const INSTANCE_KEY = utf8("instance");
const INSTANCE_BYTES = 8;

/** Options of `openStoreAt`. */
export interface OpenStoreAtOptions<Client> {
  readonly place: StorePlace;
  readonly type: StoreType<Client>;
  readonly signer: Signer;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Shared by a root store and all stores below it. Default: a new one. */
  readonly hlc?: HybridClock;
  /** See `ReplicaOptions`. */
  readonly othersNow?: () => number;
  /** The members of the root, for a child store. */
  readonly roles?: RoleSource;
  /** The genesis for an empty place. Default: a new one. */
  readonly genesis?: Offered;
  /** Whether to resolve before a rebuild of the state has finished. Calls then wait for it. Default: false. */
  readonly rebuildsInBackground?: boolean;
  /** The store that must already exist here, unless `genesis` is given. Default: any store, or a new one. */
  readonly genesisHash?: Hash | string;
}

export function assertStoreType(type: unknown): void {
  if (isStoreType(type)) return;
  throw new LatticeError(
    "invalid-argument",
    `type must be a store type, such as kvstore of @lattice/kvstore, not ${kindOf(type)}`,
  );
}

/**
 * Opens the store in a place, or creates one if the place is empty. Throws `corrupt` if the log is damaged,
 * `in-use` if another process has the store open, and `failed-precondition` if the store has another type.
 */
export async function openStoreAt<Client>(options: OpenStoreAtOptions<Client>): Promise<Store<Client>> {
  const { place, type, signer } = options;
  const lacksType = type instanceof MissingType;
  if (!lacksType) assertStoreType(type);
  const clock = options.clock ?? systemClock;
  const random = options.random ?? systemRandom;
  const hlc = options.hlc ?? new HybridClock(clock);
  const mustExist = (lacksType || options.genesisHash !== undefined) && options.genesis === undefined;
  if (mustExist && !place.exists()) throw notThere(place, "is gone");
  const log = place.openLog();
  let state: Storage | undefined;
  let store: Store<Client> | undefined;
  let isDamaged = false;
  const onDamage = (error: LatticeError): void => {
    isDamaged = true;
    // The store closes only after the read that found the damage has ended.
    queueMicrotask(() => store?.fail(error));
  };
  try {
    const isNew = isEmpty(log) && options.genesis === undefined;
    if (isEmpty(log)) {
      if (mustExist) throw notThere(place, "is empty");
      const schema = isBuiltIn(type) ? type.schema : undefined;
      begin(log, options.genesis ?? createGenesis({ type, schema, signer, hlc, random }), random);
    }
    if (formatOf(log) === HANDED_OVER) throw belongsToNode(place.name);
    checkFormat(log);
    checkGenesis(log, options);
    const instance = readInstance(log);
    place.removeLeftovers?.();
    const boot = place.bootId();
    const before = readOpening(log.table("meta"));
    if (before.boot !== "" && before.boot !== boot) place.removeState();
    const wasOffered = wasSentSince(log.table("meta"));
    // Skips the write if the boot is already recorded, because a crash may have left the disk full.
    if (before.boot !== boot || wasOffered) {
      log.transaction((table) => {
        if (wasOffered) putUnoffered(table("meta"), undefined);
        noteOpening(table("meta"), { boot });
      });
      await log.flush();
    }
    const openState = () => place.openState(stateTables(type), { hasCrashed: before.boot !== "", onDamage });
    state = openState();
    const found = new Projection({ storage: state, log: new WitnessLog(log), type });
    // A file keeps its size, and the tables that only older code has declared. A user's type needs its state for the check of its code.
    const isOutgrown =
      !lacksType &&
      isBuiltIn(type) &&
      type.layoutOf !== undefined &&
      found.cursor.code.schema !== type.schema;
    if (isOutgrown || !found.belongsToLog()) {
      // Removing the file is much faster than removing its rows.
      await state.close().catch(() => undefined);
      place.removeState();
      state = openState();
    }
    const onStateClosed = () => log.transaction((table) => noteOpening(table("meta"), { boot: "" }));
    store = new Store({
      log,
      state,
      type,
      signer,
      clock,
      hlc,
      othersNow: options.othersNow,
      instance,
      place,
      roles: options.roles,
      onStateClosed,
    });
    await store.catchUp({ inBackground: options.rebuildsInBackground === true });
    // Only a new store is raised: an existing one may be an old copy, whose chain a write would fork.
    if (isNew) await raiseToNewest(store);
    return store;
  } catch (error) {
    // The first error is the one that explains the failure.
    await state?.close().catch(() => undefined);
    await log.close().catch(() => undefined);
    if (isDamaged) return await openStoreAt(options);
    throw error;
  }
}

function notThere({ name }: StorePlace, what: string): LatticeError {
  return lostLog(`${name} ${what}`);
}

/** This precedes the opening of the state, which needs the tables of the right type. */
function checkGenesis<Client>(log: Storage, { type, genesisHash, place }: OpenStoreAtOptions<Client>): void {
  const { intention } = new WitnessLog(log).at(1);
  if (
    genesisHash !== undefined &&
    !equalBytes(intention.hash, idBytes("genesisHash", genesisHash, HASH_BYTES))
  )
    throw notThere(place, "belongs to another store");
  const found = splitTypeName(parseGenesis(intention).storeType);
  const storeType = (found.isEncrypted ? ENCRYPTED_PREFIX : "") + found.type;
  if (storeType === genesisName(type)) return;
  throw new LatticeError("failed-precondition", `this is a ${storeType}, not a ${genesisName(type)}`);
}

function readInstance(log: Storage): Uint8Array {
  const instance = log.table("meta").get(INSTANCE_KEY);
  if (instance?.length !== INSTANCE_BYTES) throw corrupt("meta", INSTANCE_KEY, "no name of this copy");
  return instance;
}

/** Writes the genesis into an empty log. */
export function begin(log: Storage, genesis: Offered, random: Random): void {
  const intention = decodeIntention(genesis.body);
  if (typeof intention === "string" || !isGenesis(intention)) {
    throw new LatticeError("invalid-argument", "a store begins with a genesis");
  }
  verifyGenesis(genesis, intention.hash);
  new WitnessLog(log).write((writer) => {
    writer.table("meta").put(FORMAT_KEY, utf8(FORMAT));
    writer.table("meta").put(INSTANCE_KEY, random.bytes(INSTANCE_BYTES));
    writer.append(intention, { wallMs: 0, signature: genesis.signature });
  });
}

function isEmpty(log: Storage): boolean {
  return !log.table("meta").has(FORMAT_KEY) && log.table("witness").count() === 0;
}

/** False for an empty log and for a placeholder. Throws if this version cannot read the log. */
export function hasStore(log: Storage): boolean {
  if (isEmpty(log) || formatOf(log) === HANDED_OVER) return false;
  checkFormat(log);
  return true;
}

export function belongsToNode(path: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${path} belongs to a node: open the folder with openMap, folderDevice or openRuntime of @lattice/runtime, or choose another one; to complete a copy there, give openMap a member's link() as the invite`,
  );
}

function formatOf(log: Storage): string {
  return new TextDecoder().decode(log.table("meta").get(FORMAT_KEY));
}

function checkFormat(log: Storage): void {
  const text = formatOf(log);
  if (text === "") throw corrupt("meta", FORMAT_KEY, "the row is missing");
  if (text !== FORMAT) {
    throw new LatticeError(
      "failed-precondition",
      `the store has format ${text}, and this version reads format ${FORMAT}: update Lattice`,
    );
  }
}
