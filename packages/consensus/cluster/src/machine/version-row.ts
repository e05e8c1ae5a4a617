/**
 * Storage of the cluster version in force, disguised as a store.
 *
 * Release 0.1 ignores versions and skips requests of unknown kinds. It must not skip this one, because
 * later requests may be applied differently. But it does stop at an op for a store of an unknown type, and
 * does not start with such a store. So the version is the schema of a store that nobody can create. Its name
 * tells users of release 0.1 what to do.
 */
import { utf8, type Hlc, type PubKey } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import { encodeStoreRequest, type StoreOp, type StoreRequest } from "../store/store-request.ts";
import { encodeStoreRow, readStore, VERSION_TYPE as TYPE, type StoreRow } from "../store/store-rows.ts";
import { commandOf } from "./command.ts";
import { decodeRequest, encodeRequest, RequestKind } from "./request.ts";

/**
 * The highest cluster version that this release supports. Changes by version:
 *
 *   2  an op raises the schema of its store; a store remembers the layout of its rows; members count leases down;
 *      the status of a member needs a login; the steps of an import from etcd
 *   3  large changes share blocks of the history
 *   4  an op of a store names the pending op before it
 */
export const LATEST_VERSION = 4;
export const FIRST_VERSION = 1;
export const PACKING_VERSION = 3;

/** Longer than a store name may be, so that no store can have it. */
const NAME = "This Lattice is too old for the cluster. Update Lattice, then start the member again.";

const ID = new Uint8Array(16);
const AUTHOR = new Uint8Array(32) as PubKey;
const EMPTY = new Uint8Array();

export function readVersion(stores: TableReader): number {
  return readStore(stores, NAME)?.schema ?? FIRST_VERSION;
}

/** Never lowers the version. */
export function raiseVersion(stores: Table, version: number): void {
  if (version <= readVersion(stores)) return;
  const row: StoreRow = readStore(stores, NAME) ?? {
    ...{ name: NAME, id: ID, type: TYPE, number: stores.count() + 1 },
    ...{ schema: version, seq: 0, firstSeq: 1, timestamp: 0n as Hlc, layout: 1 },
  };
  stores.put(utf8(NAME), encodeStoreRow({ ...row, schema: version }));
}

/** In release 0.1, the first request creates the store and the second one stops the member. */
export function versionRequests(version: number): readonly Uint8Array[] {
  const op: StoreOp = {
    ...{ kind: "op", store: NAME, seq: 1, author: AUTHOR, timestamp: 0n as Hlc },
    ...{ schema: version, payload: EMPTY },
  };
  const create: StoreRequest = {
    ...{ kind: "create", name: NAME, type: TYPE, id: ID },
    ...{ schema: version, layout: 1 },
  };
  return [create, op].map((request) =>
    encodeRequest({
      kind: RequestKind.STORE,
      body: encodeStoreRequest(request),
      user: undefined,
      session: undefined,
    }),
  );
}

export function versionRaisedBy(request: Uint8Array): number | undefined {
  if (request[0] !== RequestKind.STORE) return undefined;
  const command = commandOf(decodeRequest(request));
  return command?.kind === RequestKind.STORE ? versionIn(command.message) : undefined;
}

/** Returns undefined for a request of a real store. */
export function versionIn(request: StoreRequest): number | undefined {
  return (request.kind === "op" ? request.store : request.name) === NAME ? request.schema : undefined;
}
