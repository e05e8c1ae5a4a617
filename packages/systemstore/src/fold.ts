/**
 * Computes the system table of a store from its system ops: members, invites, children, name and schema (weaver.md §7).
 * Core.
 *
 * Whether a system op is allowed depends on the ops before it: Bob can admit Carol only after somebody has made Bob an
 * admin. Nodes receive ops in different orders, so the order of arrival must not decide. Instead, every node applies them
 * to an empty table in the order of their ids. This is the *fold*.
 *
 * Revocations reach into the past, so one pass is not enough for them. They are *settled* first (settle-members.ts,
 * settle-cuts.ts), and the fold then looks up the result.
 *
 * Invariants
 *  1. The table is a fold over all system ops in the order of their ids. This order extends the causal one,
 *     because ids sort by time and every intention is later than its parents. So nodes with the same set
 *     have the same table, in whatever order the ops arrived.
 *  2. An op has no effect if its author did not have the right to it at that point in the order, or if a revocation cuts it.
 *     It is kept with the reason.
 *  3. The fold starts again if an op arrives after one with a greater id, or can change what is cut. This is rare: there are
 *     few system ops, and only concurrent ones arrive late.
 */
import {
  bytesFromKey,
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  isIdentityKey,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { damagedState, type StateReader, type StateTable, type StateTx } from "@lattice/store";
import { isPeopleRaise } from "./agreed.ts";
import type { Ancestry } from "./ancestry.ts";
import { applyOp, type Authority, type SystemOpAt } from "./apply-op.ts";
import { OpIndex } from "./cache/op-index.ts";
import { isCircleNoteRow } from "./circle-rows.ts";
import { KeptWrites } from "./kept-writes.ts";
import { applyRedeem } from "./old/invites.ts";
import { Affiliations } from "./people/affiliations.ts";
import { settleNewKey } from "./people/new-key.ts";
import { mayWrite, Role, type RoleSource } from "./roles.ts";
import {
  CUT,
  LEVEL_OPS_KEY,
  MEMBER,
  parse,
  PEOPLE_KEY,
  prefixRange,
  readRow,
  SCHEMA_KEY,
  STANDING,
  TICKETS_KEY,
  type Rows,
} from "./rows.ts";
import { settleCuts } from "./settle-cuts.ts";
import { settleMembers, type Creator, type SettledMembers } from "./settle-members.ts";
import { leadingTerm, roleOfSystemOp, withCuts, type Standing } from "./standing.ts";

export interface GenesisAt extends Creator {
  readonly schema: number;
  /** Whether the store is a root store, which has its own members. */
  readonly root: boolean;
}

export interface FoldContext {
  /** Without it, the store's own members decide, as in a root store. */
  readonly roles?: RoleSource | undefined;
  readonly ancestry: Ancestry;
  /** A reader of the same tables. Without it, an admission reads all ops. */
  readonly system?: { readonly opIndex: OpIndex } | undefined;
}

export interface Folded {
  /** Why the op has no effect; empty if it has one. */
  readonly void: string;
  /** Whether earlier results may have changed: roles, or the points at which schemas were agreed. */
  readonly refolded: boolean;
}

type Settled = Pick<SettledMembers, "verdicts"> & Partial<Pick<SettledMembers, "affiliationOf">>;

const NOTHING = new Uint8Array(0);
/** The authority of an op that had an effect when a snapshot replaced it. */
const COVERED: Authority = { granted: Role.OWNER, role: Role.OWNER, isInRoot: false };
const SETTLED_KINDS: ReadonlySet<string | undefined> = new Set(["revoke", "stepDown", "cut", "redeem"]);
const GRANTING_KINDS: ReadonlySet<string | undefined> = new Set(["admit", "invite"]);

/** Makes the author of the genesis the owner. Must be called once, before all other ops. */
export function foldGenesis(tx: StateTx, genesis: GenesisAt): void {
  putGenesis(tx.table("system"), genesis);
}

function putGenesis(table: Rows, genesis: GenesisAt): void {
  const raises = [{ id: genesis.id, schema: genesis.schema }];
  table.put(SCHEMA_KEY, weaver.SchemaRow.toBinary({ raises }));
  if (!genesis.root) return;
  const grants = [{ id: genesis.id, role: Role.OWNER, by: genesis.author }];
  const row = { grants, name: "", ...(genesis.kind && { kind: genesis.kind }) };
  table.put(concatBytes(MEMBER, genesis.author), weaver.MemberRow.toBinary(row));
}

export function foldSystemOp(tx: StateTx, at: SystemOpAt, context: FoldContext): Folded {
  const ops = tx.table("system-ops");
  if (needsRefold(tx, at)) {
    foldNewSystemOps(tx, [at], context);
    return { void: parse(weaver.OpRow, ops.get(at.id)!).void, refolded: true };
  }
  const table = tx.table("system");
  const reason = applyOp(table, at, authorityOf(table, at, context));
  ops.put(at.id, weaver.OpRow.toBinary({ author: at.author, op: at.op, void: reason }));
  return { void: reason, refolded: false };
}

/** Whether the op can change the result of ops that are already folded. */
export function needsRefold(read: StateReader, { id, op }: Pick<SystemOpAt, "id" | "op">): boolean {
  if (mustSettle(op) || (GRANTING_KINDS.has(op.op.oneofKind) && read.table("system").has(LEVEL_OPS_KEY)))
    return true;
  return [...read.table("system-ops").range({ gt: id, limit: 1 })].length > 0;
}

/** Like `foldSystemOp` for each op, but folds again at most once. */
export function foldNewSystemOps(tx: StateTx, added: readonly SystemOpAt[], context: FoldContext): void {
  const at = added[0]!;
  const ops = context.system?.opIndex ?? new OpIndex(tx);
  const key = added.length === 1 && settleNewKey(tx, at, { ancestry: context.ancestry, ops });
  if (!key) return foldLateSystemOps(tx, added, context);
  const table = tx.table("system");
  const reason = applyOp(table, at, { ...authorityOf(table, at, context), affiliation: key.affiliation });
  table.put(concatBytes(STANDING, key.member), weaver.Standing.toBinary(key.standing));
  tx.table("system-ops").put(at.id, weaver.OpRow.toBinary({ author: at.author, op: at.op, void: reason }));
}

/** Adds the ops and always folds again, so the caller may have deleted others. */
export function foldLateSystemOps(tx: StateTx, late: readonly SystemOpAt[], context: FoldContext): void {
  const ops = tx.table("system-ops");
  for (const { id, author, op } of late) ops.put(id, weaver.OpRow.toBinary({ author, op, void: "" }));
  foldAgain(tx, readGenesis(tx.table("system")), context);
}

/** Folds all ops again, because the members of the root changed. */
export function refold(tx: StateTx, context: FoldContext): void {
  foldLateSystemOps(tx, [], context);
}

/** Rebuilds all rows, even if another version of Lattice wrote them: `system-ops` also has the ops that it did not know. */
export function foldAgain(tx: StateTx, genesis: GenesisAt, context: FoldContext): void {
  const ops = tx.table("system-ops");
  const draft = new Draft();
  putGenesis(draft, genesis);
  const settled = settle(ops, draft, { ...context, genesis });
  // Rows are read one at a time, because any writer can store large ops that have no effect.
  const changed: (readonly [key: Uint8Array, reason: string])[] = [];
  for (const [key, value] of ops.range()) {
    if (isCircleNoteRow(value)) continue;
    const at = toOp(key, value);
    if (context.ancestry.isCovered?.(at.id) === true) {
      if (at.void === "") applyOp(draft, at, COVERED);
      continue;
    }
    const affiliation = settled?.affiliationOf?.(at.id);
    const reason =
      (draft.standings?.take(at, draft) === true ? "" : settled?.verdicts.get(bytesKey(key))) ??
      applyOp(draft, at, { ...authorityOf(draft, at, context), affiliation });
    if (at.op.op.oneofKind === "redeem" && (reason === "" || admitsWitness(draft, at, at.op.op.redeem)))
      applyRedeem(draft, at, { ...at.op.op.redeem, counts: reason === "" });
    if (reason !== at.void) changed.push([key, reason]);
  }
  for (const [key, reason] of changed) {
    const row = parse(weaver.OpRow, ops.get(key)!);
    ops.put(key, weaver.OpRow.toBinary({ ...row, void: reason }));
  }
  draft.writeTo(tx.table("system"));
}

/** With people, the intentions of readers are witnessed, and a revocation must not undo that. */
function admitsWitness(draft: Draft, { id, author }: SystemOpAt, { member }: weaver.Redeem): boolean {
  return draft.has(PEOPLE_KEY) && isIdentityKey(member) && mayWrite(grantedBefore(draft, author, id));
}

/** Writes the standings of a root store or the cuts of a child store. Returns the verdicts on the ops that it has judged. */
function settle(
  ops: StateTable,
  draft: Draft,
  { genesis, roles, ancestry }: FoldContext & { genesis: GenesisAt },
): Settled | undefined {
  const settling: SystemOpAt[] = [];
  for (const [key, value] of ops.range()) {
    if (isCircleNoteRow(value)) continue;
    const at = toOp(key, value);
    if (isLevelOp(at.op)) draft.put(LEVEL_OPS_KEY, NOTHING);
    if (at.void !== "" && ancestry.isCovered?.(at.id) === true) continue;
    if (GRANTING_KINDS.has(at.op.op.oneofKind) || mustSettle(at.op)) settling.push(at);
  }
  const hasRaise = roles === undefined && settling.some(({ op }) => isPeopleRaise(op));
  const people = hasRaise ? new Affiliations(genesis, settling) : undefined;
  if (people?.sinceId !== undefined) {
    draft.put(PEOPLE_KEY, people.sinceId);
    draft.put(LEVEL_OPS_KEY, NOTHING);
  }
  if (people?.ticketsSinceId !== undefined) draft.put(TICKETS_KEY, people.ticketsSinceId);
  if (!draft.has(LEVEL_OPS_KEY)) return undefined;
  if (roles !== undefined) {
    const { cuts, verdicts } = settleCuts(settling, roles, ancestry);
    for (const [name, cut] of cuts)
      draft.put(concatBytes(CUT, bytesFromKey(name)), weaver.CutRow.toBinary(cut));
    return { verdicts };
  }
  const settled = settleMembers(genesis, settling, { ancestry, people });
  draft.standings = new KeptWrites((member) => settled.standingOf(member), ancestry);
  return settled;
}

function authorityOf(table: Rows, { id, author }: SystemOpAt, { roles, ancestry }: FoldContext): Authority {
  const granted = roles?.roleAt(author, id) ?? grantedBefore(table, author, id);
  const standing =
    roles === undefined ? standingInRoot(table, author) : standingInChild(table, author, roles);
  const role = standing === undefined ? granted : roleOfSystemOp(standing, ancestry.positionOf(id));
  const sinceId = table.get(PEOPLE_KEY);
  const hasPeople = sinceId !== undefined && compareBytes(id, sinceId) > 0;
  const person = hasPeople ? ((standing && leadingTerm(standing)?.person) ?? author) : undefined;
  return { granted, role, isInRoot: roles === undefined, person };
}

function grantedBefore(table: Rows, author: PubKey, at: IntentionId): Role {
  const grants = readRow(table, concatBytes(MEMBER, author), weaver.MemberRow)?.grants ?? [];
  return grants.findLast(({ id }) => compareBytes(id, at) < 0)?.role ?? Role.UNSPECIFIED;
}

function standingInRoot(table: Rows, author: PubKey): Standing | undefined {
  if (table instanceof Draft) return table.standings?.standingOf(author);
  return readRow(table, concatBytes(STANDING, author), weaver.Standing);
}

function standingInChild(table: Rows, author: PubKey, roles: RoleSource): Standing | undefined {
  const standing = roles.standingOf?.(author);
  return standing && withCuts(standing, (name) => readRow(table, concatBytes(CUT, name), weaver.CutRow));
}

/** Recovers the genesis from the rows that it wrote. */
function readGenesis(table: StateTable): GenesisAt {
  const first = readRow(table, SCHEMA_KEY, weaver.SchemaRow)?.raises[0];
  for (const [, value] of table.range(prefixRange(MEMBER))) {
    const {
      grants: [grant],
      kind,
    } = parse(weaver.MemberRow, value);
    if (grant === undefined) throw damagedState("a member has no role");
    if (first !== undefined && equalBytes(grant.id, first.id))
      return {
        id: first.id as IntentionId,
        schema: first.schema,
        author: grant.by as PubKey,
        kind,
        root: true,
      };
  }
  if (first === undefined) throw damagedState("the schema is missing");
  return {
    id: first.id as IntentionId,
    schema: first.schema,
    author: NOTHING as Uint8Array as PubKey,
    root: false,
  };
}

export function toOp(key: Uint8Array, value: Uint8Array): SystemOpAt & { readonly void: string } {
  const row = parse(weaver.OpRow, value);
  if (row.op === undefined) throw damagedState("an op of the system is missing");
  return { id: key as IntentionId, author: row.author as PubKey, op: row.op, void: row.void };
}

export function isLevelOp({ op }: weaver.SystemOp): boolean {
  return op.oneofKind === "setStatus" || SETTLED_KINDS.has(op.oneofKind);
}

function mustSettle(op: weaver.SystemOp): boolean {
  return isLevelOp(op) || isPeopleRaise(op);
}

/** The next system table, in memory. Most of its rows equal the stored ones, and need no write. */
class Draft implements Rows {
  readonly #rows = new Map<string, Uint8Array>();
  /** Set if the store has revocations. */
  standings: KeptWrites | undefined;

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#rows.get(bytesKey(key));
  }

  has(key: Uint8Array): boolean {
    return this.#rows.has(bytesKey(key));
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#rows.set(bytesKey(key), value);
  }

  writeTo(table: StateTable): void {
    const prefix = bytesKey(MEMBER);
    for (const key of this.standings === undefined ? [] : [...this.#rows.keys()]) {
      if (!key.startsWith(prefix)) continue;
      const member = bytesFromKey(key).subarray(MEMBER.length);
      this.put(concatBytes(STANDING, member), weaver.Standing.toBinary(this.standings!.standingOf(member)));
    }
    const stale: Uint8Array[] = [];
    for (const [key, value] of table.range()) {
      const next = this.get(key);
      if (next === undefined) stale.push(key);
      else if (equalBytes(next, value)) this.#rows.delete(bytesKey(key));
    }
    for (const key of stale) table.delete(key);
    for (const [key, value] of this.#rows) table.put(bytesFromKey(key), value);
  }
}
