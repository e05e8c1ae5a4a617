/** Mutants of the rules for witnessing intentions, and of the log (weaver.md §1 to §3). */
import type { Mutant } from "./mutant.ts";

const INGEST = "packages/kernel/src/ingest/ingest.ts";
const AUTHENTICATE = "packages/kernel/src/ingest/authenticate.ts";
const REPLICA = "packages/kernel/src/core/replica.ts";
const LOG_WRITER = "packages/kernel/src/log/log-writer.ts";

export const ruleMutants: readonly Mutant[] = [
  {
    name: "condition-unchecked",
    file: INGEST,
    find: "const parents = cited.filter(",
    replace: "const parents = [intention.storePrev].filter(",
    about: "an intention may cite missing parents outside its own chain",
  },
  {
    name: "signature-unchecked",
    file: AUTHENTICATE,
    find: "if (!isHeld && voucher === undefined && !verifyIntention(author, intention.hash, signature!)) {",
    replace: "if (!isHeld && voucher === undefined && signature === undefined) {",
    about: "signatures are not verified",
  },
  {
    name: "seq-unchecked",
    file: INGEST,
    find: 'if (tipSeq !== undefined) return seq === tipSeq + 1 ? undefined : "wrong-seq";',
    replace: "if (tipSeq !== undefined) return undefined;",
    about: "any sequence number is accepted after an author's tip",
  },
  {
    name: "chain-of-another",
    file: INGEST,
    find: "if (!isGenesis(prev) && !equalBytes(prev.author, author))",
    replace: "if (!isGenesis(prev) && false)",
    about: "an author may continue another author's chain",
    seedsMax: 200,
  },
  {
    name: "stranger-witnessed",
    file: INGEST,
    find: "known = mayBeWitnessed(roles, author, { isInRoot });",
    replace: "known = true;",
    about: "intentions by authors without write permission are witnessed",
  },
  {
    name: "future-witnessed",
    file: INGEST,
    find: "if (isFuture(intention, context.nowMs) && !wasHereBefore(context, intention)) {",
    replace: "if (false) {",
    about: "intentions may be dated any time ahead",
  },
  {
    name: "parent-not-older",
    file: AUTHENTICATE,
    find: "return parentsOf(intention).every(isAfter) ? undefined",
    replace: "return isAfter(intention.storePrev) ? undefined",
    about: "parents outside an intention's own chain may be younger than the intention",
  },
  {
    name: "duplicate-witnessed",
    file: AUTHENTICATE,
    find: "if (isHeld || isKnownFloat(",
    replace: "if (isKnownFloat(",
    about: "an intention that the log already holds is witnessed again",
  },
  {
    name: "fork-refused",
    file: INGEST,
    find: "  const prev = accepted.get(prevKey)?.intention",
    replace:
      '  if (!accepted.has(bytesKey(storePrev)) && writer.table("tips").has(author)) return "wrong-seq";\n  const prev = accepted.get(prevKey)?.intention',
    about: "only the first branch of a fork is witnessed",
  },
  {
    name: "floats-left-by-parent",
    file: INGEST,
    find: "return vouchesForPrev(intention) ? [...waiting, intention.storePrev] : waiting;",
    replace: "return vouchesForPrev(intention) ? [intention.storePrev] : waiting.slice(0, 0);",
    about: "a floating intention is not checked again when its missing parent arrives in a batch",
  },
  {
    name: "floats-left-by-release",
    file: INGEST,
    find: "if (released.length === 0) return;",
    replace: "return;",
    about: "a released intention does not release the ones that wait for it",
  },
  {
    name: "floats-left-by-time",
    file: REPLICA,
    find: "return [...due, ...welcome.flatMap(",
    replace: "return [...due.slice(0, 0), ...welcome.flatMap(",
    about: "an intention that floats because it is too early is not released when its time comes",
  },
  {
    name: "floats-left-by-admission",
    file: REPLICA,
    find: "return [...due, ...welcome.flatMap((author) => this.floating.waitingForMember(table, author))];",
    replace: "return due.concat(welcome.slice(0, 0) as unknown as IntentionId[]);",
    about:
      "an intention that floats because its author is not a member is not released when the author is admitted",
  },
  {
    name: "reader-submits",
    file: REPLICA,
    find: 'this.roster.can(this.self, "write")',
    replace: 'this.roster.can(this.self, "read")',
    about: "a reader's own node lets it write",
  },
  {
    name: "heads-uncited",
    file: REPLICA,
    find: "let others = this.log.heads().filter((head) => !equalBytes(head, prev.id));",
    replace: "let others = this.log.heads().filter((head) => !equalBytes(head, prev.id)).slice(0, 1);",
    about: "a writer cites only one of the other heads",
  },
  {
    name: "voucher-across-condition",
    file: REPLICA,
    find: "if (others.length + cited.length > 0 || unoffered !== undefined) this.seal();",
    replace: "if (unoffered !== undefined) this.seal();",
    about: "a writer leaves its intentions below a condition unsigned",
  },
  {
    name: "clock-not-merged",
    file: REPLICA,
    find: "for (const { timestamp } of first.witnessed) this.#options.hlc.witness(timestamp);",
    replace: "",
    about: "a node's clock ignores the timestamps of other authors",
  },
  {
    name: "clock-not-restored",
    file: REPLICA,
    find: "    options.hlc.witness(this.log.head.maxTimestamp);\n    this.roster =",
    replace: "    this.roster =",
    about: "a node's clock forgets the timestamps that it has seen when the node restarts",
  },
  {
    name: "own-chain-behind",
    file: "packages/kernel/src/core/own-chain.ts",
    find: "return claim.seq > seq && isTrusted;",
    replace: "return claim.seq > seq && isTrusted && claim.isCertain;",
    about: "a node restored from a backup writes although peers reported later writes of its own",
    escapes: "a restored node may fork, and no check asks whether peers had warned it before it wrote",
  },
  {
    name: "fork-unnoticed",
    file: LOG_WRITER,
    find: 'this.#table("forks").put(concatBytes(author, storePrev), NOTHING);',
    replace: "",
    about: "no evidence of a fork is kept",
  },
  {
    name: "fork-tip-replaced",
    file: LOG_WRITER,
    find: "if (equalBytes(main.tip.id, storePrev)) {",
    replace: "if (tip.seq > main.tip.seq) {",
    about: "the longest branch of a fork always becomes the author's tip",
  },
  {
    name: "fork-tip-kept",
    file: LOG_WRITER,
    find: 'else if (this.#table("tips").has(before)) this.#branches.set(bytesKey(before), undefined);',
    replace: "",
    about: "a branch of a fork keeps its old tip when it grows",
  },
  {
    name: "set-sum-without-forks",
    file: LOG_WRITER,
    find: "this.#setSum.add(hash);",
    replace: "if (!forked) this.#setSum.add(hash);",
    about: "the fingerprint of the set leaves out forked intentions",
  },
  {
    name: "heads-cache-stale",
    file: "packages/kernel/src/base/heads.ts",
    find: "else this.#others.delete(bytesKey(id));",
    replace: "",
    about: "cited heads remain heads until the store is reopened",
  },
];
