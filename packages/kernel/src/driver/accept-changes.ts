/** Makes all members accept that this version of a user's type gives earlier writes other results. */
import { LatticeError, type PubKey } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { isBuiltIn } from "../base/is-built-in.ts";
import type { Replica } from "../core/replica.ts";
import { blockError } from "../gate/block-error.ts";
import type { Agreement } from "../state/agreement.ts";
import { assertAdmin } from "./assert-admin.ts";
import { stateOf, type State } from "./state.ts";

/** The parts of a `Store` that this needs. */
interface Accepting extends Pick<Replica, "roster" | "gate" | "system"> {
  readonly author: PubKey;
  readonly type: StoreType;
  readonly replica: Replica;
  readonly state: State | undefined;
  raise(agreement: Agreement): Promise<void>;
  rebuild(): Promise<void>;
}

/** See `Store.acceptChanges`. */
export async function acceptChanges(store: Accepting): Promise<void> {
  assertAdmin(store, "accept changes of its type");
  if (isBuiltIn(store.type)) return;
  const state = stateOf(store);
  await state.rebuilt();
  const block = store.gate.find("needs-update");
  if (block !== undefined && block.cause !== "changed-code") throw blockError(block);
  const { type, schema } = store.type;
  const isNewVersion =
    block === undefined ? schema > 1 : schema > store.replica.projection.cursor.code.schema;
  if (isNewVersion) {
    if (store.system.acceptedSchema() < schema) await store.raise({ schema, acceptsChanges: true });
    return await state.rebuilt();
  }
  if (store.roster.isSolePerson) return await store.rebuild();
  // Without a number, no member could know whether its code is the accepted one.
  throw new LatticeError(
    "failed-precondition",
    `${type} still has version ${schema}, and a team can only accept a new version: give the changed code a higher one`,
  );
}
