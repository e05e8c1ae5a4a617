/** Opens the replicated state of a member, and checks that the member can continue from it. */
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { isMember, membersOf } from "@lattice/raft";
import { systemMonotonicClock } from "@lattice/raft-node";
import { createLmdbStorage, openLmdbStorage } from "@lattice/storage";
import { STATE_TABLES, type EtcdMachine } from "../../machine/etcd-machine.ts";
import { isStaging } from "../../machine/state-directory.ts";
import type { StoreTypes } from "../../store/apply-store-request.ts";
import { assertTableNames } from "../../store/store-rows.ts";
import { storesOf } from "../../store/store-state.ts";
import type { MemberIdentity } from "./claim-directory.ts";
import { idText } from "./identity.ts";
import type { ClusterMemberOptions } from "../options.ts";
import { TimedMachine } from "../timed-machine.ts";

/** Throws `corrupt`. `onDamage` is called for damage that is found later. */
export function openMachine(
  options: ClusterMemberOptions,
  onDamage: (error: LatticeError) => void = () => {},
): TimedMachine {
  // A state from another member was just checked, and a second check would block a running member for seconds.
  let verifiedBytesMax = Infinity;
  const machine = new TimedMachine({
    directory: join(options.dataDirectory, "state"),
    openStorage: (path) =>
      openLmdbStorage({
        ...{ path, tables: STATE_TABLES, durability: "checkpoint", checksums: true, verifiedBytesMax },
        // A damaged copy is received again.
        ...(!isStaging(path) && { onDamage }),
      }),
    createStorage: (path) => createLmdbStorage({ path, tables: STATE_TABLES, checksums: true }),
    nowMs: () => systemMonotonicClock.nowMs(),
    storeTypes: storeTypesOf(options),
    supportedVersion: options.supportedVersion,
  });
  verifiedBytesMax = 0;
  return machine;
}

/**
 * Closes the machine and rejects with `failed-precondition` if the member was removed, cannot apply this state, or asks
 * for a store that exists with another type.
 */
export async function prepareMachine(
  machine: EtcdMachine,
  identity: MemberIdentity,
  options: ClusterMemberOptions,
): Promise<void> {
  try {
    requireMembership(machine, identity);
    requireStoreTypes(machine, options);
    await machine.prepare();
  } catch (error) {
    await machine.close();
    throw error;
  }
}

/** The member was in the cluster at `known.asOf`. If a later state does not have it, it was removed. */
function requireMembership(
  { applied, membership }: EtcdMachine,
  { memberId, clusterId, known }: MemberIdentity,
): void {
  const isKnown = membersOf(membership).length > 0;
  if (!isKnown || applied.index < known.asOf || isMember(membership, memberId)) return;
  throw new LatticeError(
    "failed-precondition",
    `member ${idText(memberId)} was removed from cluster ${idText(clusterId)}; ` +
      `to return, add it again ("cluster member add") and start it with an empty directory`,
  );
}

function requireStoreTypes({ storage }: EtcdMachine, { stores = {} }: ClusterMemberOptions): void {
  for (const [name, wanted] of Object.entries(stores)) {
    const type = storesOf((table) => storage.table(table)).find((row) => row.name === name)?.type ?? wanted;
    if (type === wanted) continue;
    throw new LatticeError(
      "failed-precondition",
      `the store "${name}" has the type ${type}, not ${wanted}: correct --store, or choose another name`,
    );
  }
}

/** Throws `invalid-argument` if a wanted store has an unknown type. */
function storeTypesOf({ storeTypes = [], stores = {} }: ClusterMemberOptions): StoreTypes {
  for (const { type, tables } of storeTypes) assertTableNames(type, tables);
  const types = new Map(storeTypes.map((each) => [each.type, each]));
  for (const type of Object.values(stores)) {
    if (types.has(type)) continue;
    const known = [...types.keys()].join(", ");
    throw new LatticeError(
      "invalid-argument",
      `there is no store type ${type}; this member knows ${known || "none"}`,
    );
  }
  return types;
}
