/**
 * The system table of a store: members, invites, children, name and schema (weaver.md §7). Core.
 *
 * Invariants
 *  1. The table is a fold over all system ops in the order of their ids. This order extends the causal one,
 *     because ids sort by time and every intention is later than its parents. So nodes with the same set
 *     have the same table, in whatever order the ops arrived.
 *  2. An op has no effect if its author did not have the right to it at that point in the order. It is kept
 *     with the reason.
 *  3. If an op arrives after one with a greater id, the fold starts again. This is rare: there are few
 *     system ops, and only concurrent ones arrive late.
 */
import {
  bytesKey,
  compareBytes,
  concatBytes,
  decodeIntention,
  equalBytes,
  isGenesis,
  isIdentityKey,
  prefixEnd,
  utf8,
  verifyIntention,
  versioned,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { damagedState, type StateReader, type StateTx } from "@lattice/store";
import { agreedNow, LEVEL_BASE } from "./agreed.ts";
import { NAME_BYTES_MAX } from "./limits.ts";
import { mayAdminister, Role, type RoleSource } from "./roles.ts";
import { VoidReason } from "./void-reasons.ts";

/** The tables that the system needs in the state of every store. */
export const SYSTEM_TABLES = ["system", "system-ops"] as const;
/**
 * Must rise when this code changes the rows that it writes for the same ops, as with each new kind of op.
 * Existing rows are then rebuilt.
 */
export const SYSTEM_LAYOUT = 1;

const NAME_KEY = utf8("name");
const SCHEMA_KEY = utf8("schema");
const MEMBER = utf8("member/");
const MEMBER_RANGE = { gte: MEMBER, lt: prefixEnd(MEMBER)! };
const INVITE = utf8("invite/");
const CHILD = utf8("child/");

export interface SystemOpAt {
  readonly id: IntentionId;
  readonly author: PubKey;
  readonly op: weaver.SystemOp;
}

export interface GenesisAt {
  readonly id: IntentionId;
  readonly author: PubKey;
  readonly schema: number;
  /** Whether the store is a root store, which has its own members. */
  readonly root: boolean;
}

export interface Folded {
  /** Why the op has no effect; empty if it has one. */
  readonly void: string;
  /** Whether earlier results may have changed: roles, or the points at which schemas were agreed. */
  readonly refolded: boolean;
}

/** Makes the author of the genesis the owner. Must be called once, before all other ops. */
export function foldGenesis(tx: StateTx, genesis: GenesisAt): void {
  const table = tx.table("system");
  const raises = [{ id: genesis.id, schema: genesis.schema }];
  table.put(SCHEMA_KEY, weaver.SchemaRow.toBinary({ raises }));
  if (!genesis.root) return;
  const grants = [{ id: genesis.id, role: Role.OWNER, by: genesis.author }];
  table.put(concatBytes(MEMBER, genesis.author), weaver.MemberRow.toBinary({ grants, name: "" }));
}

/** Folds one op. Without `roles`, the store's own members decide, as in a root store. */
export function foldSystemOp(tx: StateTx, op: SystemOpAt, roles?: RoleSource): Folded {
  const ops = tx.table("system-ops");
  const isLate = isLateSystemOp(tx, op.id);
  const reason = isLate ? "" : applyOp(tx, op, roles ?? new SystemState(tx));
  ops.put(op.id, weaver.OpRow.toBinary({ author: op.author, op: op.op, void: reason }));
  if (!isLate) return { void: reason, refolded: false };
  refold(tx, roles);
  return { void: readOp(tx, op.id)?.void ?? "", refolded: true };
}

/** Whether an op with a greater id is already folded, so that the fold must start again. */
export function isLateSystemOp(read: StateReader, id: IntentionId): boolean {
  return !isEmpty(read.table("system-ops").range({ gt: id, limit: 1 }));
}

/** Like `foldSystemOp` for each op, but folds again only once. */
export function foldLateSystemOps(tx: StateTx, late: readonly SystemOpAt[], roles?: RoleSource): void {
  const ops = tx.table("system-ops");
  for (const { id, author, op } of late) ops.put(id, weaver.OpRow.toBinary({ author, op, void: "" }));
  refold(tx, roles);
}

/** Rebuilds all rows after other code wrote them. `system-ops` has every op, even those it did not know. */
export function foldAgain(tx: StateTx, genesis: GenesisAt, roles?: RoleSource): void {
  const table = tx.table("system");
  for (const [key] of [...table.range()]) table.delete(key);
  foldGenesis(tx, genesis);
  refold(tx, roles);
}

/** Folds all ops again, because one came late or the members of the root changed. */
export function refold(tx: StateTx, roles?: RoleSource): void {
  const table = tx.table("system");
  const ops = tx.table("system-ops");
  const genesis = [...table.range()].flatMap(([key, value]) => genesisRow(key, value));
  for (const [key] of [...table.range()]) table.delete(key);
  for (const [key, value] of genesis) table.put(key, value);
  const state = new SystemState(tx);
  // Rows are read one at a time, because any writer can store large ops that have no effect.
  const changed: (readonly [key: Uint8Array, reason: string])[] = [];
  for (const [key, value] of ops.range()) {
    const row = parse(weaver.OpRow, value);
    if (row.op === undefined) throw damagedState("an op of the system is missing");
    const at = { id: key as IntentionId, author: row.author as PubKey, op: row.op };
    const reason = applyOp(tx, at, roles ?? state);
    if (reason !== row.void) changed.push([key, reason]);
  }
  for (const [key, reason] of changed) {
    const row = parse(weaver.OpRow, ops.get(key)!);
    ops.put(key, weaver.OpRow.toBinary({ ...row, void: reason }));
  }
}

/** Returns the part of a row that comes from the genesis. */
function genesisRow(key: Uint8Array, value: Uint8Array): [Uint8Array, Uint8Array][] {
  if (equalBytes(key, SCHEMA_KEY)) {
    const { raises } = parse(weaver.SchemaRow, value);
    return [[key, weaver.SchemaRow.toBinary({ raises: raises.slice(0, 1) })]];
  }
  if (!startsWith(key, MEMBER)) return [];
  const first = parse(weaver.MemberRow, value).grants[0];
  if (first === undefined) throw damagedState("a member has no role");
  const isCreator = first.role === Role.OWNER && equalBytes(first.by, key.subarray(MEMBER.length));
  return isCreator ? [[key, weaver.MemberRow.toBinary({ grants: [first], name: "" })]] : [];
}

/** Applies an op, or returns why it has no effect. */
function applyOp(tx: StateTx, at: SystemOpAt, roles: RoleSource): VoidReason | "" {
  const { op } = at.op;
  const role = roles.roleAt(at.author, at.id);
  switch (op.oneofKind) {
    case "invite":
      return applyInvite(tx, at, op.invite, role);
    case "uninvite":
      return applyUninvite(tx, at, op.uninvite, role);
    case "admit":
      return applyAdmit(tx, at, op.admit, role);
    case "childAdd":
      return applyChildAdd(tx, at, op.childAdd, role);
    case "setName":
      return applySetName(tx, op.setName, role);
    case "setMemberName":
      return applySetMemberName(tx, at, op.setMemberName);
    case "setSchema":
      return applySetSchema(tx, at, op.setSchema, role);
    case undefined:
      return VoidReason.unknownOp;
  }
}

function applyInvite(tx: StateTx, at: SystemOpAt, invite: weaver.Invite, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.inviteByNonAdmin;
  if (invite.role > role || invite.role < Role.READER) return VoidReason.inviteAboveOwnRole;
  if (invite.secretHash.length !== 32) return VoidReason.inviteMalformed;
  const key = concatBytes(INVITE, invite.secretHash);
  if (tx.table("system").has(key)) return VoidReason.inviteExists;
  const row = {
    role: invite.role,
    expiresMs: invite.expiresMs,
    inviter: at.author,
    usedBy: new Uint8Array(),
    revoked: false,
  };
  tx.table("system").put(key, weaver.InviteRow.toBinary(row));
  return "";
}

function applyUninvite(tx: StateTx, at: SystemOpAt, uninvite: weaver.Uninvite, role: Role): VoidReason | "" {
  const key = concatBytes(INVITE, uninvite.secretHash);
  const stored = tx.table("system").get(key);
  if (stored === undefined) return VoidReason.uninviteUnknown;
  const row = parse(weaver.InviteRow, stored);
  if (!mayAdminister(role) && !equalBytes(row.inviter, at.author)) return VoidReason.uninviteByNonAdmin;
  if (row.usedBy.length > 0) return VoidReason.uninviteUsed;
  tx.table("system").put(key, weaver.InviteRow.toBinary({ ...row, revoked: true }));
  return "";
}

function applyAdmit(tx: StateTx, at: SystemOpAt, admit: weaver.Admit, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.admitByNonAdmin;
  if (admit.role > role || admit.role < Role.READER) return VoidReason.admitAboveOwnRole;
  if (!isIdentityKey(admit.member)) return VoidReason.admitBadKey;
  if (tooLong(admit.name)) return VoidReason.nameTooLong;
  const table = tx.table("system");
  const key = concatBytes(MEMBER, admit.member);
  const stored = table.get(key);
  const row = stored === undefined ? { grants: [], name: admit.name } : parse(weaver.MemberRow, stored);
  markUsed(tx, admit);
  const before = row.grants.at(-1)?.role ?? 0;
  if (before >= admit.role) return VoidReason.admitMember;
  row.grants.push({ id: at.id, role: admit.role, by: at.author });
  table.put(key, weaver.MemberRow.toBinary(row));
  return "";
}

function markUsed(tx: StateTx, admit: weaver.Admit): void {
  if (admit.secretHash.length === 0) return;
  const key = concatBytes(INVITE, admit.secretHash);
  const stored = tx.table("system").get(key);
  if (stored === undefined) return;
  const row = parse(weaver.InviteRow, stored);
  if (row.usedBy.length > 0) return;
  tx.table("system").put(key, weaver.InviteRow.toBinary({ ...row, usedBy: admit.member }));
}

function applyChildAdd(tx: StateTx, at: SystemOpAt, child: weaver.ChildAdd, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.childByNonAdmin;
  if (tooLong(child.alias)) return VoidReason.nameTooLong;
  const genesis = decodeIntention(child.genesisBody);
  if (typeof genesis === "string" || !isGenesis(genesis) || !isIdentityKey(genesis.author))
    return VoidReason.childMalformed;
  if (!verifyIntention(genesis.author, genesis.hash, child.genesisSignature))
    return VoidReason.childMalformed;
  const key = concatBytes(CHILD, genesis.hash);
  if (tx.table("system").has(key)) return VoidReason.childExists;
  const { alias, genesisBody, genesisSignature } = child;
  const row = { alias, genesisBody, genesisSignature, addedBy: at.author };
  tx.table("system").put(key, weaver.ChildRow.toBinary(row));
  return "";
}

function applySetName(tx: StateTx, { name }: weaver.SetName, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.nameByNonAdmin;
  if (tooLong(name)) return VoidReason.nameTooLong;
  tx.table("system").put(NAME_KEY, utf8(name));
  return "";
}

function applySetMemberName(tx: StateTx, at: SystemOpAt, { name }: weaver.SetMemberName): VoidReason | "" {
  const key = concatBytes(MEMBER, at.author);
  const stored = tx.table("system").get(key);
  if (stored === undefined) return VoidReason.nameByNonMember;
  if (tooLong(name)) return VoidReason.nameTooLong;
  tx.table("system").put(key, weaver.MemberRow.toBinary({ ...parse(weaver.MemberRow, stored), name }));
  return "";
}

function applySetSchema(
  tx: StateTx,
  at: SystemOpAt,
  { schema }: weaver.SetSchema,
  role: Role,
): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.schemaByNonAdmin;
  const stored = tx.table("system").get(SCHEMA_KEY);
  if (stored === undefined) throw damagedState("the schema is missing");
  const row = parse(weaver.SchemaRow, stored);
  if (schema <= agreedNow(row.raises, schema)) return VoidReason.schemaNotHigher;
  row.raises.push({ id: at.id, schema });
  tx.table("system").put(SCHEMA_KEY, weaver.SchemaRow.toBinary(row));
  return "";
}

export interface Member {
  readonly key: PubKey;
  readonly role: Role;
  readonly name: string;
}

export interface InviteState extends weaver.InviteRow {
  readonly secretHash: Hash;
}

export interface Child extends weaver.ChildRow {
  readonly genesisHash: Hash;
}

/** Reads the system table. It also provides the roles of a root store. */
export class SystemState implements RoleSource {
  readonly #read: StateReader;
  /** Rows that every write or every session reads. Only members are cached, so strangers cannot fill the memory. */
  readonly #cache: () => {
    readonly members: Map<string, weaver.MemberRow>;
    keys?: readonly PubKey[];
    raises?: readonly weaver.SchemaRaise[];
  };

  /** `version` must change whenever the table does. */
  constructor(read: StateReader, version: () => unknown = () => undefined) {
    this.#read = read;
    this.#cache = versioned(version, () => ({ members: new Map() }));
  }

  roleNow(author: PubKey): Role {
    return this.#member(author)?.grants.at(-1)?.role ?? Role.UNSPECIFIED;
  }

  roleAt(author: PubKey, at: IntentionId): Role {
    const grants = this.#member(author)?.grants ?? [];
    const grant = grants.findLast((candidate) => compareBytes(candidate.id, at) < 0);
    return grant?.role ?? Role.UNSPECIFIED;
  }

  members(): Member[] {
    return this.#rows(MEMBER, weaver.MemberRow).map(({ suffix, row }) => ({
      key: suffix as PubKey,
      role: row.grants.at(-1)?.role ?? Role.UNSPECIFIED,
      name: row.name,
    }));
  }

  /** Much cheaper than `members`, because it decodes no rows. */
  memberKeys(): readonly PubKey[] {
    return (this.#cache().keys ??= Array.from(
      this.#table.range(MEMBER_RANGE),
      ([key]) => key.slice(MEMBER.length) as PubKey,
    ));
  }

  /** The intention that first admitted a member. */
  admissionOf(member: PubKey): IntentionId | undefined {
    return this.#row(concatBytes(MEMBER, member), weaver.MemberRow)?.grants[0]?.id as IntentionId | undefined;
  }

  /** The intention that gave a member its present role, and the author of it. */
  grantOf(member: PubKey): { id: IntentionId; by: PubKey } | undefined {
    const grant = this.#member(member)?.grants.at(-1);
    return grant && { id: grant.id as IntentionId, by: grant.by as PubKey };
  }

  memberCount(): number {
    return this.memberKeys().length;
  }

  memberName(key: PubKey): string {
    return this.#member(key)?.name ?? "";
  }

  invites(): InviteState[] {
    return this.#rows(INVITE, weaver.InviteRow).map(({ suffix, row }) => ({
      ...row,
      secretHash: suffix as Hash,
    }));
  }

  invite(secretHash: Hash): weaver.InviteRow | undefined {
    return this.#row(concatBytes(INVITE, secretHash), weaver.InviteRow);
  }

  children(): Child[] {
    return this.#rows(CHILD, weaver.ChildRow).map(({ suffix, row }) => ({
      ...row,
      genesisHash: suffix as Hash,
    }));
  }

  name(): string {
    const stored = this.#table.get(NAME_KEY);
    return stored === undefined ? "" : new TextDecoder().decode(stored);
  }

  /** The schema of the store type that the members have agreed on. */
  schemaNow(): number {
    return agreedNow(this.raises(), 0);
  }

  /** The level that the members have agreed on; see `STORE_LEVEL`. */
  levelNow(): number {
    return Math.max(0, agreedNow(this.raises(), LEVEL_BASE) - LEVEL_BASE);
  }

  /** Why a system op has no effect; empty if it has one, undefined if there is no such op. */
  voidReason(id: IntentionId): string | undefined {
    return readOp(this.#read, id)?.void;
  }

  get #table() {
    return this.#read.table("system");
  }

  #member(key: PubKey): weaver.MemberRow | undefined {
    const { members } = this.#cache();
    const name = bytesKey(key);
    const known = members.get(name);
    if (known !== undefined) return known;
    const row = this.#row(concatBytes(MEMBER, key), weaver.MemberRow);
    if (row !== undefined) members.set(name, row);
    return row;
  }

  #row<Row>(key: Uint8Array, type: RowType<Row>): Row | undefined {
    const stored = this.#table.get(key);
    // A copy, since a cached view would keep a shared buffer in memory.
    return stored && parse(type, stored.slice());
  }

  /** All raises of the schema and the level, earliest first; see `agreedAt`. */
  raises(): weaver.SchemaRaise[] {
    return (this.#cache().raises ??= this.#row(SCHEMA_KEY, weaver.SchemaRow)?.raises ?? []).slice();
  }

  #rows<Row extends object>(prefix: Uint8Array, type: RowType<Row>) {
    const rows: { suffix: Uint8Array; row: Row }[] = [];
    for (const [key, value] of this.#table.range({ gte: prefix })) {
      if (!startsWith(key, prefix)) break;
      rows.push({ suffix: key.subarray(prefix.length), row: parse(type, value) });
    }
    return rows;
  }
}

function readOp(read: StateReader, id: IntentionId): weaver.OpRow | undefined {
  const stored = read.table("system-ops").get(id);
  return stored === undefined ? undefined : parse(weaver.OpRow, stored);
}

interface RowType<Row> {
  readonly typeName: string;
  fromBinary(bytes: Uint8Array): Row;
}

/** Decodes a stored row. Throws `corrupt` if it is invalid. */
function parse<Row>(type: RowType<Row>, stored: Uint8Array): Row {
  try {
    return type.fromBinary(stored);
  } catch (cause) {
    throw damagedState(`a row is not a ${type.typeName}`, cause);
  }
}

function tooLong(name: string): boolean {
  return utf8(name).length > NAME_BYTES_MAX;
}

function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  return equalBytes(bytes.subarray(0, prefix.length), prefix);
}

function isEmpty(rows: Iterable<unknown>): boolean {
  for (const _ of rows) return false;
  return true;
}
