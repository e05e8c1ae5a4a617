/** Writes the ops that take a role away: revocations, their cuts in child stores, and steps down (weaver.md §7). */
import {
  assert,
  bytesKey,
  checkArguments,
  equalBytes,
  hlcFromMs,
  hlcToMs,
  idBytes,
  idTimestamp,
  LatticeError,
  makeId,
  PUBKEY_BYTES,
  reason,
  systemRandom,
  type Hash,
  type Intention,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { Submitted } from "@lattice/store";
import { CUT_TIPS_MAX, describeVoid, NONCE_BYTES, Role, roleName, STORE_LEVEL } from "@lattice/systemstore";
import type { Sealable } from "../base/cipher.ts";
import type { Tip } from "../base/tips.ts";
import { parseRole, type RoleName } from "../embed/admit.ts";
import { ASK_HIGHER_RANK, askHigherRole } from "../embed/program-words.ts";
import type { Witnessed } from "../log/records.ts";
import { assertAdmin } from "./assert-admin.ts";
import { hasKeyNow, lockedWrites } from "./locked-writes.ts";
import type { Store } from "./store.ts";

/**
 * Removes an author from a root store, or lowers its role to `role`. Its writes that this copy has keep their effect, and no
 * others get one. The same holds for the devices and the phrase that it has added through a node.
 * Resolves when this is on disk. Throws `permission-denied` unless this store's author outranks it.
 */
export async function revoke(
  store: Store,
  author: PubKey | string,
  options: { readonly role?: RoleName } = {},
): Promise<void> {
  checkArguments(
    "revoke",
    [store, author, options],
    ["the store: object", "the author: any?", { role: "string?" }],
  );
  const { role } = options;
  const member = idBytes("the author", author, PUBKEY_BYTES) as PubKey;
  const left = role === undefined ? Role.UNSPECIFIED : parseRole(role);
  if (store.parent !== undefined)
    throw new LatticeError(
      "failed-precondition",
      "a child store has the same members as its root: revoke the author there",
    );
  if (store.system.standingOf(member) === undefined)
    throw new LatticeError("not-found", "the author is not a member of the store");
  const keys = [
    member,
    ...otherKeysOf(store, member).filter((key) => store.roster.changeTo(key, left) === "lower"),
  ];
  assertAdmin(store, "change the role of others", askHigherRole("revoke"));
  if (equalBytes(member, store.author))
    throw new LatticeError(
      "permission-denied",
      "a member cannot revoke itself: call revoke on the copy of a member that outranks it",
    );
  for (const key of keys) assertOutranks(store, key, ASK_HIGHER_RANK);
  // One flush writes all of it, so a crash leaves the author none of its keys.
  await Promise.all([
    store.system.levelNow() < STORE_LEVEL && store.raise({ level: STORE_LEVEL }),
    ...keys.map((key) =>
      writeRevocation(store, {
        member: key,
        role: left,
        nonce: systemRandom.bytes(NONCE_BYTES),
        children: [],
        ...(store.system.isTicket(key) && { isClosing: true }),
      }),
    ),
  ]);
}

/** Any member can add keys to its own person, with which it would outlast its removal. */
function otherKeysOf({ system, roster }: Store, member: PubKey): PubKey[] {
  if (equalBytes(system.personOf(member), roster.person)) return [];
  return system.keysOf(member).filter((key) => !equalBytes(key, member));
}

/** Throws `permission-denied` unless this node may take a role from the member. `remedy` says who could. */
export function assertOutranks(
  store: Store,
  member: PubKey,
  remedy: Reason = "ask an owner that does",
): void {
  const { system, roster, author: self } = store;
  const own = roster.roleOf(self);
  const other = roster.roleOf(member);
  const refuse = (message: Reason): LatticeError => new LatticeError("permission-denied", message);
  assertAdmin(store, "change the role of others");
  if (equalBytes(member, self))
    throw refuse("a member cannot revoke itself: lower its role, or leave the store");
  if (roster.mayRevoke(self, member)) return;
  const name = system.memberName(member) || "the member";
  const why = own === other ? `became ${roleName(other)} before this node` : "is an owner";
  throw refuse(reason`this node does not outrank ${name}, which ${why}: ${remedy}`);
}

export interface NewRevocation extends Pick<weaver.Revoke, "isOfDevice" | "isClosing" | "seen" | "atMs"> {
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
  step: Pick<weaver.StepDown, "role" | "nonce" | "deletesAccount">,
): Promise<void> {
  const stepDown = { ...step, member: root.author, signature: new Uint8Array(0) };
  assertEffect(root, await root.submitSystem({ oneofKind: "stepDown", stepDown }));
}

/**
 * The member's last intentions that a cut keeps: all that this copy has, or those dated before `sinceMs`. It ends before a write whose
 * key is missing, or the member could change a value after its removal by giving that key.
 */
export function cutTips(store: Store, member: PubKey, sinceMs: number | undefined): Witnessed[] {
  const { cipher }: Sealable = store.type;
  const { lineage } = store.replica.projection;
  const tips = lineage.tipsBefore(member, limitOf(sinceMs));
  const isLocked = (write: Intention): boolean =>
    equalBytes(write.author, member) && !hasKeyNow(store, write);
  const locked = cipher?.hasKeys() === true ? [...Iterator.from(lockedWrites(store)).filter(isLocked)] : [];
  // Only its own branch ends there, or a fork that is dated back would erase the member's past.
  const ends = tips.flatMap((tip) => {
    const first = locked.find(({ id }) => isWithinCut(store, id, [tip.intention.id]));
    return first === undefined ? tip : (first.seq > 1 && store.log.get(first.storePrev)) || [];
  });
  return [...new Map(ends.map((tip) => [bytesKey(tip.intention.id), tip])).values()];
}

/** The member's last intentions that are dated before a time. */
export function tipsBefore({ replica }: Store, member: PubKey, ms: number): Witnessed[] {
  return replica.projection.lineage.tipsBefore(member, limitOf(ms));
}

function limitOf(ms: number | undefined): IntentionId | undefined {
  return ms === undefined ? undefined : makeId(hlcFromMs(ms), new Uint8Array(32) as Hash);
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
  assert(tips.length <= CUT_TIPS_MAX, "a new cut has few enough tips to count");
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
