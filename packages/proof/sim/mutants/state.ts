/** Mutants of the state computed from the log: keys, members and streams (weaver.md §3, §7, §8). */
import type { Mutant } from "./mutant.ts";

const HEAD = "packages/kvstore/src/registers/head.ts";
const REGISTERS = "packages/kvstore/src/registers/registers.ts";
const OPEN_REGISTER = "packages/kvstore/src/registers/open-register.ts";
const COMMANDS = "packages/kvstore/src/commands.ts";
const KV_OP = "packages/kvstore/src/kv-op.ts";
const WATCH = "packages/kvstore/src/watch/watch.ts";
const ENTRIES = "packages/logstore/src/entries.ts";
const FOLLOW = "packages/logstore/src/follow.ts";
const DIGEST = "packages/kernel/src/state/digest-table.ts";
const STORE = "packages/kernel/src/driver/store.ts";
const GROUP_COMMIT = "packages/kernel/src/driver/group-commit.ts";
const FOLD = "packages/systemstore/src/fold.ts";
const APPLY_OP = "packages/systemstore/src/apply-op.ts";

export const stateMutants: readonly Mutant[] = [
  {
    name: "schema-not-named",
    file: "packages/kernel/src/driver/writer.ts",
    find: "const schema = Math.max(type.schemaOf?.(payload) ?? type.schema, Math.min(schemaMin, type.schema));",
    replace: "const schema = Math.min(type.schema, replica.system.schemaNow());",
    about: "an operation names the agreed schema, so older software misreads it",
  },
  {
    name: "oldest-wins",
    file: OPEN_REGISTER,
    find: "compareHeads(winner, head) > 0 ? head : winner",
    replace: "compareHeads(winner, head) < 0 ? head : winner",
    about: "the older of two concurrent writes to a key wins",
  },
  {
    name: "last-come-wins",
    file: OPEN_REGISTER,
    find: "const loser = winner !== undefined && compareHeads(winner, head) > 0 ? head : winner;",
    replace: "const loser: Head | undefined = winner;",
    about: "the last of two concurrent writes to arrive wins",
  },
  {
    name: "tie-not-broken",
    file: HEAD,
    find: "return compareTime(a.id, b.id) || compareBytes(a.author, b.author) || compareBytes(a.id, b.id);",
    replace: "return compareTime(a.id, b.id);",
    about: "if two writes have the same timestamp, the last to arrive wins",
  },
  {
    name: "removal-hides-values",
    file: "packages/kvstore/src/registers/read-registers.ts",
    find: "isSettled ? row.winner : (greatestRival(losers, key) ?? row.winner)",
    replace: "isSettled ? row.winner : row.winner",
    about: "a removal hides a value that its author had not seen",
  },
  {
    name: "index-not-kept",
    file: OPEN_REGISTER,
    find: "noteConflict(registers, key, change);\n    return change;",
    replace: "return change;",
    about: "the index of conflicts is not updated",
  },
  {
    name: "loser-counted-on",
    file: OPEN_REGISTER,
    find: "if (loser !== undefined) this.#loserCount -= 1;",
    replace: "",
    about: "a key remains in conflict after its losing values are gone",
  },
  {
    name: "grave-not-dug",
    file: REGISTERS,
    find: "if (handedOn === undefined) register.addToGrave(id);",
    replace: "if (handedOn === undefined) continue;",
    about: "a write that was superseded before it arrived still becomes a head",
    escapes: "too few plans deliver a write after one that supersedes it; the property tests of kvstore do",
  },
  {
    name: "grave-not-counted",
    file: OPEN_REGISTER,
    find: "encodeCount((stored === undefined ? 0 : decodeCount(stored)) + 1)",
    replace: "encodeCount(1)",
    about: "a grave forgets how many writes superseded its id",
    escapes: "no two writes supersede the same id before it arrives",
  },
  {
    name: "resolve-keeps-losers",
    file: COMMANDS,
    find: "return submit(context, [replace(key, heads, kept)]);",
    replace: "return submit(context, [replace(key, heads.slice(0, 1), kept)]);",
    about: "resolving a conflict supersedes only the winner",
  },
  {
    name: "delete-keeps-losers",
    file: COMMANDS,
    find: "isGone(heads) ? [] : [replace(key, heads, REMOVAL)]",
    replace: "isGone(heads) ? [] : [replace(key, heads.slice(0, 1), REMOVAL)]",
    about: "removing a key leaves its conflicting values",
  },
  {
    name: "batch-in-parts",
    file: COMMANDS,
    find: "return submit(context, writes);\n}\n\nexport function resolve",
    replace:
      "for (const write of writes.slice(1)) void submit(context, [write]).catch(() => undefined);\n  return submit(context, writes.slice(0, 1));\n}\n\nexport function resolve",
    about: "a batch is written as one intention per key",
    escapes: "no check requires a batch to be one intention",
  },
  {
    name: "batch-first-write-wins",
    file: KV_OP,
    find: "for (const write of writes) latest.set",
    replace: "for (const write of writes.toReversed()) latest.set",
    about: "if a batch writes a key several times, the first write wins",
    escapes: "no batch writes a key twice",
  },
  {
    name: "conflict-invisible",
    file: KV_OP,
    find: "if (isConflicted(before) !== isConflicted(after)) return true;",
    replace: "",
    about: "a watcher is not told when a key enters or leaves conflict",
  },
  {
    name: "watch-keeps-after-gap",
    file: WATCH,
    find: "yield { events: [eventOf(WatchEvent_Kind.GAP)] };",
    replace: "",
    about: "a watcher that missed changes is not told to discard its state",
  },
  {
    name: "watch-token-early",
    file: WATCH,
    find: "const token = index === news.length - 1 ? position : this.#token;",
    replace: "const token = position;",
    about: "a watcher gets the token of a change before it has received the whole change",
    escapes: "no client is disconnected in the middle of a change of several keys",
  },
  {
    name: "entries-without-time",
    file: ENTRIES,
    find: "return concatBytes(u64be(op.timestamp), op.author, u64be(op.seq));",
    replace: "return concatBytes(u64be((op.timestamp >> 28n) << 28n), op.author, u64be(op.seq));",
    about: "a log orders its entries by time in steps of four seconds",
  },
  {
    name: "forked-entry-by-arrival",
    file: ENTRIES,
    find: "compareBytes(entry.hash, present.hash) < 0 ? [entry, present] : [present, entry]",
    replace: "compareBytes(entry.hash, present.hash) === 0 ? [entry, present] : [present, entry]",
    about: "if two entries have the same position, the first to arrive gets it",
    seedsMax: 200,
  },
  {
    name: "follow-skips-gap",
    file: FOLLOW,
    find: 'if (change.kind === "gap") yield* follower.catchUp(follower.token);',
    replace: 'if (change.kind === "gap") continue;',
    about: "a follower that missed entries does not catch up",
    escapes: "no client begins to listen during a failing flush, or lags by a thousand changes",
  },
  {
    name: "digest-keeps-old-rows",
    file: DIGEST,
    find: "if (before !== undefined) this.#sum.remove(rowHash(key, before));",
    replace: "",
    about: "the digest of a table still includes overwritten rows",
  },
  {
    name: "stream-misses-released",
    file: STORE,
    find: "this.#noteOutcome(\n        options.rolesChanged ? this.#replica.rolesChanged() : this.#replica.reconsiderFloating(),\n      ),",
    replace: "options.rolesChanged ? this.#replica.rolesChanged() : this.#replica.reconsiderFloating(),",
    about: "clients are not told about intentions that stop floating",
  },
  {
    name: "stream-misses-gap",
    file: GROUP_COMMIT,
    find: "if (isLogBack) this.#options.onTakenBack();",
    replace: "",
    about: "clients are not told that a failed flush rolled back changes",
    escapes: "no client begins to listen during a failing flush",
  },
  {
    name: "foreign-token-taken",
    file: "packages/kernel/src/driver/state.ts",
    find: "return isOurs ? this.#opsFrom(wseq + 1) : undefined;",
    replace: "return isOurs || wseq > 0 ? this.#opsFrom(wseq + 1) : undefined;",
    about: "a client's token from another copy of the log is accepted",
  },
  {
    name: "members-by-arrival",
    file: FOLD,
    find: 'return [...read.table("system-ops").range({ gt: id, limit: 1 })].length > 0;',
    replace: "return false;",
    about: "system operations take effect in the order in which they arrive",
    seedsMax: 400,
  },
  {
    name: "late-op-not-folded",
    file: FOLD,
    find: 'foldAgain(tx, readGenesis(tx.table("system")), context);',
    replace:
      'if (late.length === 0 || tx.table("system").has(LEVEL_OPS_KEY) || late.some(({ op }) => mustSettle(op))) foldAgain(tx, readGenesis(tx.table("system")), context);',
    about: "a system operation that arrives out of order has no effect",
  },
  {
    name: "admit-lowers-role",
    file: APPLY_OP,
    find: "if (before < admit.role) {",
    replace: "if (before !== admit.role) {",
    about: "admitting a member again can lower its role",
    escapes: "no check looks for a lowered role, and it is lowered on all nodes alike",
  },
];
