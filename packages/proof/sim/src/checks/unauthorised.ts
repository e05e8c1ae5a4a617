/**
 * Checks that unauthorised writes have no effect on honest nodes. It reads their states and the new records
 * of their logs, and computes the permissions naively from the logs.
 *
 * Invariants:
 *  1. No honest log has an intention that its author was not allowed to write, or that a liar made so that it is never
 *     acceptable. Writes under an admission that has since been lost everywhere are allowed.
 *  2. Text marked as unauthorised appears in no row of the state, except in tables that keep void operations.
 *  3. Text marked as poison does not either, whoever wrote it.
 *  4. Members have only roles that somebody with the permission to admit has given them.
 */
import { bytesKey, compareBytes, equalBytes, toHex, type Intention } from "@lattice/model";
import { decodeOps, type Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import { Role } from "@lattice/systemstore";
import type { weaver } from "@lattice/proto";
import { isForbidden } from "../byzantine/forbidden.ts";
import { POISON, UNAUTHORISED } from "../byzantine/marks.ts";
import type { Machine } from "../machine.ts";
import { Violation } from "../violation.ts";
import type { World } from "../world.ts";

/** Tables that keep operations without effect. */
const KEEPS_VOID: ReadonlySet<string> = new Set(["poison", "system-ops"]);
const ROWS_MAX = 1 << 20;

interface SystemOpOf {
  readonly intention: Intention;
  readonly op: weaver.SystemOp["op"];
}

interface Seen {
  /** The log was read up to this position, where it had this chain hash. */
  wseq: number;
  chainHash: Uint8Array;
  readonly systemOps: SystemOpOf[];
  /**
   * Authors of operations marked as unauthorised, for the store type and for the system. Some were admitted
   * later.
   */
  readonly markers: Set<string>;
  readonly systemMarkers: Set<string>;
}

const seenByStore = new WeakMap<Store, Seen>();

export function checkUnauthorised(world: World): void {
  if (world.plan.liarCount === 0) return;
  for (const machine of world.honest) {
    for (const known of world.stores.values()) {
      const store = machine.storeOf(known.genesisHash);
      const root = machine.storeOf(rootHash(world, known.genesisHash));
      if (store === undefined || root === undefined) continue;
      const check = (intention: Intention) => checkForbidden(world, machine, intention);
      const rootSeen = lookAt(root, check);
      const seen = lookAt(store, check);
      const roles = naiveRoles(root, rootSeen.systemOps);
      if (root === store) checkMembers(machine, store, roles);
      const rolesEver = naiveRolesEver(world, root);
      const least = root === store ? Role.READER : Role.WRITER;
      checkAuthors(machine, store, { roles: rolesEver, least });
      checkState(machine, store, { seen, roles, rolesEver });
    }
  }
}

function rootHash(world: World, genesisHash: Uint8Array): Uint8Array {
  const known = [...world.stores.values()].find(
    (each) => bytesKey(each.genesisHash) === bytesKey(genesisHash),
  );
  return known?.parent === undefined
    ? genesisHash
    : rootHash(world, world.stores.get(known.parent)!.genesisHash);
}

function lookAt(store: Store, check: (intention: Intention) => void): Seen {
  const { log } = store;
  let seen = seenByStore.get(store);
  // Reads the log from its start again if it was rolled back or redated.
  if (
    seen === undefined ||
    seen.wseq > log.head.wseq ||
    !equalBytes(log.chainHashAt(seen.wseq), seen.chainHash)
  )
    seen = {
      wseq: 0,
      chainHash: log.chainHashAt(0),
      systemOps: [],
      markers: new Set(),
      systemMarkers: new Set(),
    };
  seenByStore.set(store, seen);
  for (const { intention, wseq, chainHash } of log.records({ from: seen.wseq + 1 })) {
    Object.assign(seen, { wseq, chainHash });
    check(intention);
    const op = systemOpOf(intention);
    if (op !== undefined) seen.systemOps.push({ intention, op });
    const markers = op === undefined ? seen.markers : seen.systemMarkers;
    if (holds(intention.ops, UNAUTHORISED)) markers.add(bytesKey(intention.author));
  }
  return seen;
}

function systemOpOf(intention: Intention): weaver.SystemOp["op"] | undefined {
  const op = decodeOps(intention)?.op;
  return op?.oneofKind === "system" ? op.system.op : undefined;
}

function checkForbidden(world: World, machine: Machine, { id }: Intention): void {
  if (!isForbidden(world, id)) return;
  throw new Violation(
    "forbidden",
    `${machine.name} accepted the forbidden intention ${toHex(id).slice(16, 24)}`,
  );
}

/** The highest role of each key, computed only from admissions in the order of their ids. */
function naiveRoles(root: Store, systemOps: readonly SystemOpOf[]): Map<string, Role> {
  const roles = new Map([[bytesKey(root.log.at(1).intention.author), Role.OWNER]]);
  const ordered = systemOps.toSorted((a, b) => compareBytes(a.intention.id, b.intention.id));
  const tickets = new Set<string>();
  for (const { intention, op } of ordered) {
    const own = roles.get(bytesKey(intention.author)) ?? Role.UNSPECIFIED;
    if (op.oneofKind === "redeem" && own >= Role.WRITER && !roles.has(bytesKey(op.redeem.member)))
      roles.set(bytesKey(op.redeem.member), Role.READER);
    if (op.oneofKind !== "admit") continue;
    const { member, role, consent, uses, useSignature } = op.admit;
    const before = roles.get(bytesKey(member)) ?? Role.UNSPECIFIED;
    // The key of an invite admits the newcomer to its own person, and a ticket to a new one.
    const isOwnPerson = consent !== undefined && equalBytes(consent.person, intention.author);
    const isUse = useSignature !== undefined && tickets.has(bytesKey(intention.author));
    if (!(own >= Role.ADMIN || isOwnPerson || isUse) || role > own || role <= before) continue;
    roles.set(bytesKey(member), role);
    if (uses !== undefined) tickets.add(bytesKey(member));
  }
  return roles;
}

/** The same roles, including admissions that have since been lost everywhere. */
export function naiveRolesEver(world: World, root: Store): Map<string, Role> {
  const { systemOps } = lookAt(root, () => undefined);
  const key = bytesKey(root.genesisHash);
  // A former member does not get back what it has lost, even if others still have it.
  const lost = world.hasChurn ? world.authors.admissions(key) : world.authors.forgottenAdmissions(key);
  return naiveRoles(root, [
    ...systemOps,
    ...lost.map((intention) => ({ intention, op: systemOpOf(intention)! })),
  ]);
}

function checkMembers(machine: Machine, store: Store, roles: ReadonlyMap<string, Role>): void {
  for (const { key, role } of store.system.members()) {
    const granted = roles.get(bytesKey(key)) ?? Role.UNSPECIFIED;
    if (role <= granted) continue;
    throw new Violation(
      "membership",
      `${machine.name} wrongly gives ${shortForm(key)} the role ${Role[role]}`,
    );
  }
}

/** A root with people also witnesses its readers. */
function checkAuthors(
  machine: Machine,
  store: Store,
  { roles, least }: { roles: ReadonlyMap<string, Role>; least: Role },
): void {
  for (const { author } of store.log.tips()) {
    // A child's genesis is by its creator, whatever role the creator has today.
    if ((roles.get(bytesKey(author)) ?? 0) >= least || isCreator(store, author)) continue;
    throw new Violation(
      "authority",
      `${machine.name} accepted an intention by ${shortForm(author)}, which may not write`,
    );
  }
}

function isCreator({ log }: Store, author: Uint8Array): boolean {
  return compareBytes(log.at(1).intention.author, author) === 0;
}

function checkState(
  machine: Machine,
  store: Store,
  { seen, roles, rolesEver }: { seen: Seen; roles: ReadonlyMap<string, Role>; rolesEver: typeof roles },
): void {
  const mayShow = seen.markers.values().some((author) => (rolesEver.get(author) ?? 0) >= Role.WRITER);
  const mayRule = seen.systemMarkers.values().some((author) => (roles.get(author) ?? 0) >= Role.ADMIN);
  assertUnmarked(machine, store, (table) =>
    (table === "system" ? mayRule : mayShow) ? [POISON] : [POISON, UNAUTHORISED],
  );
}

/** Invariants 2 and 3. */
export function assertUnmarked(machine: Machine, store: Store, marksOf: (table: string) => string[]): void {
  const { projection } = store.replica;
  for (const { table } of projection.tableSums()) {
    if (KEEPS_VOID.has(table)) continue;
    const marks = marksOf(table);
    for (const [, value] of projection.rows(table, undefined, ROWS_MAX)) {
      const mark = marks.find((each) => holds(value, each));
      if (mark === undefined) continue;
      throw new Violation(
        "authority",
        `${machine.name} shows "${mark}" in the table ${table}, which comes from an unauthorised write`,
      );
    }
  }
}

function holds(bytes: Uint8Array, mark: string): boolean {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(mark);
}
