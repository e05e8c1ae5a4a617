/**
 * Storage of the cluster version in force, disguised as a store.
 *
 * The version is the schema of a store that nobody can create. That made the first release stop at it, and existing
 * logs and states have it in this form.
 */
import { utf8, type Hlc } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import { encodeStoreRequest, type StoreRequest } from "../store/store-request.ts";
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
/** The highest cluster version that the previous release supports. Lower ones remain only in old logs and states. */
export const BASE_VERSION = 4;
export const FIRST_VERSION = 1;
export const PACKING_VERSION = 3;

/** Longer than a store name may be, so that no store can have it. */
const NAME = "This Lattice is too old for the cluster. Update Lattice, then start the member again.";

const ID = new Uint8Array(16);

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

export function versionRequest(version: number): Uint8Array {
  const body = encodeStoreRequest({
    kind: "create",
    name: NAME,
    type: TYPE,
    id: ID,
    schema: version,
    layout: 1,
  });
  return encodeRequest({ kind: RequestKind.STORE, body, user: undefined, session: undefined });
}

export function versionRaisedBy(request: Uint8Array): number | undefined {
  if (request[0] !== RequestKind.STORE) return undefined;
  const command = commandOf(decodeRequest(request));
  return command?.kind === RequestKind.STORE ? versionIn(command.message) : undefined;
}

/** Returns undefined for a request of a real store. Logs of earlier releases also have ops for the version. */
export function versionIn(request: StoreRequest): number | undefined {
  return (request.kind === "op" ? request.store : request.name) === NAME ? request.schema : undefined;
}
