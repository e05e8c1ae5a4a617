/** Opens a store that has a directory of its own. Driver. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  checkOptions,
  equalBytes,
  LatticeError,
  systemClock,
  type Random,
  type Signer,
} from "@lattice/model";
import { directoryError, ignoreIfEmpty, makeDirectory, refuseOthersDirectory } from "@lattice/storage";
import type { StorePlace } from "../base/place.ts";
import type { Offered } from "../ingest/ingest-context.ts";
import { RestoreWait } from "./backup/restore-wait.ts";
import { directoryPlace } from "./directory-place.ts";
import { embed } from "./embedding.ts";
import { assertNoUnfinishedCopy, finishCopy, markUnfinishedCopy } from "./unfinished-copy.ts";
import { loadIdentity } from "./identity.ts";
import { assertLogIsNotLost } from "./assert-log-is-not-lost.ts";
import {
  assertStoreType,
  belongsToNode,
  openStoreAt,
  type OpenStoreAtOptions,
} from "../driver/open-store.ts";
import type { Store } from "../driver/store.ts";

/** Options of `openStore`. */
export interface OpenStoreOptions<Client> extends Omit<OpenStoreAtOptions<Client>, "place" | "signer"> {
  /** Created if it does not exist. */
  readonly directory: string;
  /** With false, a directory without a store is left as it is, and `openStore` throws `not-found`. Default: true. */
  readonly create?: boolean | undefined;
  /** Default: the identity in `identity.key` in the directory, which is created if it does not exist. */
  readonly signer?: Signer;
  /**
   * Makes an empty directory a copy of this store. The copy has its own identity, which a member must `admit`,
   * and gets its content from `syncStores`.
   */
  readonly copyOf?: Pick<Store, "log" | "genesisHash"> | undefined;
}

/**
 * Opens the store in a directory, or creates one if the directory is empty. Throws as `openStoreAt` does, and
 * `failed-precondition` if the directory is unusable, belongs to another kind of program, has an unfinished copy, or has another
 * store than `copyOf`. Throws `corrupt` if the directory has lost the log of its store.
 *
 * @example
 * ```ts
 * import { openStore } from "@lattice/kernel";
 * import { kvstore, mapOf } from "@lattice/kvstore";
 *
 * await using store = await openStore({ directory: "./notes", type: kvstore });
 * await mapOf(store.methods).set("city", "Bern");
 * ```
 */
export async function openStore<Client>(options: OpenStoreOptions<Client>): Promise<Store<Client>> {
  checkOptions<OpenStoreOptions<unknown>>("openStore", options, {
    directory: "string",
    type: "any?",
    create: "boolean?",
    signer: "object?",
    copyOf: "object?",
    clock: "object?",
    random: "object?",
    hlc: "object?",
    othersNow: "function?",
    roles: "object?",
    genesis: "object?",
    rebuildsInBackground: "boolean?",
    genesisHash: "string|object?",
  });
  assertStoreType(options.type);
  const { directory, copyOf, random } = options;
  assertNoUnfinishedCopy(directory);
  const place = placeIn(directory, random);
  // A copy gets its content back with the next sync.
  if (copyOf === undefined) assertLogIsNotLost(directory);
  if (options.create === false && !place.exists())
    throw new LatticeError(
      "not-found",
      `${directory} has no store: check the path, or fill it with restoreStore, or with copyStore of @lattice/stream`,
    );
  const signer = signerIn(directory, options.signer);
  if (copyOf === undefined) return openIn(directory, { ...options, signer, place });
  const { intention, signature } = copyOf.log.at(1);
  const store = await openIn(directory, {
    ...options,
    signer,
    place,
    genesis: { body: intention.body, signature },
  });
  if (equalBytes(store.genesisHash, copyOf.genesisHash)) return store;
  await store.close();
  throw new LatticeError(
    "failed-precondition",
    `${directory} has another store: choose an empty directory for the copy`,
  );
}

/** A copy that its caller fills from a peer. */
export interface PendingCopy<Client> {
  readonly signer: Signer;
  /** Opens what the directory has, or begins with this genesis. Default: a new one. */
  open(genesis?: Offered): Promise<Store<Client>>;
  /** Must be called when the whole copy is on disk. */
  finish(): void;
}

/** Begins or continues a copy. Unless the directory has a whole store already, nothing else opens it until `finish`. */
export function beginCopy<Client>(
  options: Pick<OpenStoreOptions<Client>, "directory" | "type" | "signer">,
): PendingCopy<Client> {
  const { directory, type } = options;
  assertStoreType(type);
  const place = placeIn(directory);
  const signer = signerIn(directory, options.signer);
  if (!place.exists()) inDirectory(directory, () => markUnfinishedCopy(directory));
  return {
    signer,
    open: (genesis) => openIn(directory, { type, signer, place, ...(genesis && { genesis }) }),
    finish: () => inDirectory(directory, () => finishCopy(directory)),
  };
}

async function openIn<Client>(
  directory: string,
  options: OpenStoreAtOptions<Client>,
): Promise<Store<Client>> {
  const { signer, clock = systemClock } = options;
  const store = await openStoreAt(options);
  try {
    embed(store, { signer, clock, restoreWait: RestoreWait.attach(store, directory) });
    return store;
  } catch (error) {
    await store.close();
    throw error;
  }
}

function placeIn(directory: string, random?: Random): StorePlace {
  const place = directoryPlace(directory, random);
  // A new log would have the identity of the node, which may have a copy of the same store.
  if (existsSync(join(directory, "meta.db")) && !place.exists()) throw belongsToNode(directory);
  refuseOthersDirectory(directory, { owner: "a program's store", mayShareWith: "a node" });
  return place;
}

function signerIn(directory: string, signer: Signer | undefined): Signer {
  return inDirectory(directory, () => signer ?? loadIdentity(join(directory, "identity.key")));
}

/** Creates the directory if it does not exist. */
function inDirectory<T>(directory: string, use: () => T): T {
  try {
    makeDirectory(directory);
    ignoreIfEmpty(directory);
    return use();
  } catch (error) {
    throw directoryError(error, {
      directory,
      purpose: "the directory of a store",
      whatToDo: "choose another",
    });
  }
}
