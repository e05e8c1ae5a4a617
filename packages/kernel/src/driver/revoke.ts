/** Writes the ops that take a role away: revocations, their cuts in child stores, and steps down (weaver.md §7). */
import {
  equalBytes,
  hlcFromMs,
  hlcToMs,
  idBytes,
  idTimestamp,
  LatticeError,
  makeId,
  PUBKEY_BYTES,
  systemRandom,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { Submitted } from "@lattice/store";
import {
  CUT_TIPS_MAX,
  describeVoid,
  NONCE_BYTES,
  REVOCATION_LEVEL,
  Role,
  roleName,
} from "@lattice/systemstore";
import type { Tip } from "../base/tips.ts";
import { parseRole, type RoleName } from "../embed/admit.ts";
import type { Witnessed } from "../log/records.ts";
import { assertAdmin } from "./assert-admin.ts";
import type { Store } from "./store.ts";

/**
 * Removes an author from a root store, or lowers its role to `role`. Its writes that this copy has keep their effect, and no
 * others get one. Resolves when this is on disk. Throws `permission-denied` unless this store's author outranks it.
 */
export async function revoke(
  store: Store,
  author: PubKey | string,
  { role }: { readonly role?: RoleName } = {},
): Promise<void> {
  const member = idBytes("the author", author, PUBKEY_BYTES) as PubKey;
  const left = role === undefined ? Role.UNSPECIFIED : parseRole(role);
  if (store.parent !== undefined)
    throw new LatticeError(
      "failed-precondition",
      "a child store has the same members as its root: revoke the author there",
    );
  if (store.system.standingOf(member) === undefined)
    throw new LatticeError("not-found", "the author is not a member of the store");
  assertOutranks(store, member);
  if (store.system.levelNow() < REVOCATION_LEVEL) await store.raise({ level: REVOCATION_LEVEL });
  await writeRevocation(store, { member, role: left, nonce: systemRandom.bytes(NONCE_BYTES), children: [] });
}

/** Throws `permission-denied` unless this node may take a role from the member. */
export function assertOutranks(store: Store, member: PubKey): void {
  const { system, roster, author: self } = store;
  const [own, other] = [roster.roleOf(self), roster.roleOf(member)];
  const refuse = (message: string): LatticeError => new LatticeError("permission-denied", message);
  assertAdmin(store, "change the role of others");
  if (equalBytes(member, self))
    throw refuse("a member cannot revoke itself: lower its role, or leave the store");
  if (roster.mayRevoke(self, member)) return;
  const name = system.memberName(member) || "the member";
  const why = own === other ? `became ${roleName(other)} before this node` : "is an owner";
  throw refuse(`this node does not outrank ${name}, which ${why}: ask an owner that does`);
}

export interface NewRevocation extends Pick<weaver.Revoke, "isOfDevice" | "seen" | "atMs"> {
  readonly member: PubKey;
  readonly role: Role;
  /** Must be unpredictable, or the member could lift the revocation in advance. */
  readonly nonce: Uint8Array;
  /** The member's writes from this time on are cut too. */
  readonly sinceMs?: number | undefined;
  /** Ids of the child stores in which the caller writes the cut. */
  readonly children: Uint8Array[];
}

/** The op is in the log when this returns, and on disk when it resolves. */
export async function writeRevocation(root: Store, revocation: NewRevocation): Promise<void> {
  const tips = cutTips(root, revocation.member, revocation.sinceMs).map(({ intention }) => intention.id);
  assertEffect(root, await root.submitSystem(revocationOp(root, revocation, tips), { cites: tips }));
}

/** Its intention must cite the tips. */
export function revocationOp(
  root: Store,
  { sinceMs, ...revocation }: NewRevocation,
  tips: IntentionId[],
): weaver.SystemOp["op"] {
  const after = root.system.revocationsOf(revocation.member) ?? new Uint8Array(0);
  return { oneofKind: "revoke", revoke: { ...revocation, tips, after, sinceMs: BigInt(sinceMs ?? 0) } };
}

export function writeCut(
  child: Store,
  cut: { revocation: Uint8Array; member: PubKey; tips: IntentionId[] },
): Promise<Submitted> {
  return child.submitSystem({ oneofKind: "cut", cut }, { cites: cut.tips });
}

export async function writeStepDown(
  root: Store,
  { role, nonce }: { role: Role; nonce: Uint8Array },
): Promise<void> {
  const stepDown = { member: root.author, role, nonce, signature: new Uint8Array(0) };
  assertEffect(root, await root.submitSystem({ oneofKind: "stepDown", stepDown }));
}

/** The member's last intentions that a cut keeps: all that this copy has, or those dated before `sinceMs`. */
export function cutTips({ replica }: Store, member: PubKey, sinceMs: number | undefined): Witnessed[] {
  const before = sinceMs === undefined ? undefined : makeId(hlcFromMs(sinceMs), new Uint8Array(32) as Hash);
  return replica.projection.lineage.tipsBefore(member, before);
}

/**
 * The ids for a `Cut` in a child store. They include covered writes, which count anyway, because a repair may go back to
 * before their checkpoint.
 */
export function cutTipIds(child: Store, member: PubKey, sinceMs: number | undefined): IntentionId[] {
  const { lineage } = child.replica.projection;
  const tips: Tip[] = cutTips(child, member, sinceMs).map(({ intention }) => intention);
  for (const { last } of child.log.coverage?.spans(member).toReversed() ?? []) {
    if (tips.length >= CUT_TIPS_MAX || hlcToMs(idTimestamp(last.id)) >= (sinceMs ?? Infinity)) continue;
    if (!tips.some((tip) => equalBytes(tip.id, last.id) || lineage.precedes(last, tip))) tips.push(last);
  }
  return tips.map(({ id }) => id);
}

/** Whether a cut with these tips keeps an intention. */
export function isWithinCut({ replica }: Store, id: IntentionId, tips: readonly IntentionId[]): boolean {
  return replica.projection.lineage.positionOf(id).isWithin(tips);
}

/** Nodes write system ops before they judge them, so that all judge alike. This reports a rejection to the caller. */
export function assertEffect({ system }: Store, { id }: Pick<Submitted, "id">): void {
  const reason = system.voidReason(id) ?? "";
  if (reason !== "") throw new LatticeError("failed-precondition", describeVoid(reason));
}
