/**
 * The hosted store of simulated clusters: a chain of links. A command reads the last link and names it in its op, so an
 * op that is applied after anything else than its command saw breaks the chain.
 */
import {
  applyStoreRequest,
  decodeStoreRequest,
  encodeStoreRequest,
  type StoreChange,
  type StoreOutcome,
  type StoreRequest,
} from "@lattice/cluster/stores";
import { LogStoreClient, logstoreV1 } from "@lattice/logstore";
import { LatticeError, utf8 } from "@lattice/model";
import type { Table } from "@lattice/storage";
import { defineStore, type StateReader, type StoreType } from "@lattice/store";

/** The event of an op. */
export interface Link {
  readonly name: string;
  readonly after: string;
}

export interface StoreAnswer {
  readonly outcome: StoreOutcome;
  readonly changes: readonly StoreChange[];
}

export const STORE_NAME = "chain";
/** No other request starts with it. */
const MARK = 0xfd;
const LAST = utf8("last");
const text = new TextDecoder();

/** It borrows the service of a log. `append` without content submits nothing, and fails with the last link. */
export const chainStore: StoreType = defineStore({
  type: "sim:chain",
  schema: 1,
  service: LogStoreClient,
  payload: logstoreV1.LogOp,
  tables: ["chain"],
  apply(tx, { payload }): Link[] {
    const link = JSON.parse(text.decode(payload.content)) as Link;
    tx.table("chain").put(LAST, utf8(link.name));
    return [link];
  },
  commands: {
    async append({ read, submit }, { content }) {
      const after = lastLink(read);
      if (content.length === 0)
        throw new LatticeError("failed-precondition", "as asked", { details: { last: after } });
      await submit({ content: utf8(JSON.stringify({ name: text.decode(content), after })) });
      return {};
    },
    retain: () => ({}),
  },
  queries: {
    read: ({ read }) => ({ entries: [{ content: utf8(lastLink(read)) }] }),
    count: () => ({}),
    retention: () => ({}),
  },
  streams: { async *follow() {}, async *changes() {} },
});

const TYPES = new Map([[chainStore.type, chainStore]]);

export const CREATE_STORE: Uint8Array = markStoreRequest({
  ...{ kind: "create", name: STORE_NAME, type: chainStore.type },
  ...{ id: new Uint8Array(16), schema: 1, layout: 1 },
});

export function markStoreRequest(request: StoreRequest): Uint8Array {
  return Uint8Array.of(MARK, ...encodeStoreRequest(request));
}

export function isStoreRequest(request: Uint8Array): boolean {
  return request[0] === MARK;
}

/** `version` is the cluster version in force. */
export function applyToStore(
  table: (name: string) => Table,
  request: Uint8Array,
  version: number,
): StoreAnswer {
  const changes: StoreChange[] = [];
  const batch = { table, types: TYPES, changes, version };
  return { outcome: applyStoreRequest(batch, decodeStoreRequest(request.subarray(1))), changes };
}

/** Empty before the first link. */
function lastLink(read: StateReader): string {
  return text.decode(read.table("chain").get(LAST));
}
