/** Mutants of the kernel's rules of pruning, in the order of docs/pruning.md. */
import type { Mutant } from "./mutant.ts";

const KERNEL = "packages/kernel/src";
const COVERAGE = `${KERNEL}/log/coverage.ts`;
const SPANS = `${KERNEL}/prune/span-builder.ts`;
const AUTHENTICATE = `${KERNEL}/ingest/authenticate.ts`;
const INGEST = `${KERNEL}/ingest/ingest.ts`;
const ROWS = `${KERNEL}/prune/snapshot-rows.ts`;
const CHECKPOINTS = `${KERNEL}/prune/checkpoints.ts`;
const END = `${KERNEL}/prune/covered-end.ts`;
const SWITCH = `${KERNEL}/prune/switch-store.ts`;
const AUDIT = `${KERNEL}/prune/audit.ts`;
const LEFT = `${KERNEL}/prune/left-behind.ts`;

export const pruneMutants: readonly Mutant[] = [
  {
    name: "covered-by-number",
    file: COVERAGE,
    find: "return firstTime <= time && time <= lastTime;",
    replace: "return true;",
    about: "a sequence number alone makes a write covered, which hides a fork",
  },
  {
    name: "span-end-any-id",
    file: COVERAGE,
    find: "return equalBytes(id, last.id);",
    replace: "return true;",
    about: "a write with the number and time of a span's end counts as that write",
  },
  {
    name: "covered-write-taken",
    file: AUTHENTICATE,
    find: "if (writer.coverage?.covers(intention) === true) {",
    replace: "if (false) {",
    about: "a covered write that is offered again is applied twice",
  },
  {
    name: "longest-pause-joined",
    file: SPANS,
    find: "a.pause - b.pause",
    replace: "b.pause - a.pause",
    about: "the spans with the longest pause between them are joined",
  },
  {
    name: "known-fork-joined",
    file: SPANS,
    find: " && !this.#options.spared.some((write) => contains(whole, write))",
    replace: "",
    about: "a joined span covers a known write of another branch",
  },
  {
    name: "parent-by-date",
    file: COVERAGE,
    find: ".filter((tip) => !this.covers(tip));",
    replace: ".filter((tip) => idTimestamp(tip.id) > this.latest);",
    about: "a parent counts as present if it is older than the snapshot",
  },
  {
    name: "covered-citation-looked-up",
    file: INGEST,
    find: "if (coverage.covers(tip)) return true;",
    replace: 'if (coverage.covers(tip) && !writer.table("index").has(tip.id)) return true;',
    about: "a citation with a covered number is checked on the nodes that have its write",
  },
  {
    name: "covered-citation-links",
    file: COVERAGE,
    find: "if (this.count === 0) return intention;",
    replace: "return intention;",
    about: "a citation with a covered number makes a real write an ancestor",
  },
  {
    name: "vouches-for-covered",
    file: AUTHENTICATE,
    find: "const followsCovered = writer.coverage?.covers(prevOf(intention)) === true;",
    replace:
      'const followsCovered = writer.coverage?.covers(prevOf(intention)) === true && !writer.table("index").has(storePrev) && !(last && equalBytes(last.intention.id, storePrev));',
    about: "a predecessor with a covered number is looked up, and vouched for",
  },
  {
    name: "old-voucher-trusted",
    file: INGEST,
    find: "!mayBeUnlinked && ",
    replace: "",
    about: "a floating write keeps its voucher although a switch has covered the link between them",
  },
  {
    name: "condition-uncited",
    file: AUTHENTICATE,
    find: "intention.condition.every(isCited) && ",
    replace: "",
    about: "a condition needs no citation",
  },
  {
    name: "citation-of-any-date",
    file: AUTHENTICATE,
    find: " && cited.every(({ id }) => idTimestamp(id) < intention.timestamp)",
    replace: "",
    about: "a citation may be later than its write",
  },
  {
    name: "citation-of-any-number",
    file: INGEST,
    find: "return cited.seq === tip.seq && equalBytes(cited.author, tip.author);",
    replace: "return true;",
    about: "a citation may have the wrong author or number",
  },
  {
    name: "tips-not-cited",
    file: `${KERNEL}/core/cite.ts`,
    find: "if (!listsSeen) return cited;",
    replace: "return cited;",
    about: "a write that asks what it has seen cites only its conditions",
  },
  {
    name: "seen-by-number",
    file: `${KERNEL}/state/cited-seeing.ts`,
    find: "lineage.precedes(write, tip)",
    replace: "write.seq <= tip.seq",
    about: "a write has seen the other branches of what it cites",
  },
  {
    name: "seen-ids-dropped",
    file: ROWS,
    find: "if (type.tracksSeen === true) yield* seenRows(content, readInSteps(read));",
    replace: "",
    about: "a snapshot forgets the authors of the ids that its rows name",
  },
  {
    name: "obsolete-rows-kept",
    file: ROWS,
    find: "type.isObsolete?.({ table, key: row[0], value: row[1] }, read) !== true",
    replace: "true",
    about: "a snapshot keeps obsolete rows, and with them erased values",
  },
  {
    name: "part-unchecked",
    file: `${KERNEL}/prune/snapshot-source.ts`,
    find: "if (equalBytes(sha256(part), hash)) return part;",
    replace: "return part;",
    about: "a part is taken without its hash",
  },
  {
    name: "snapshot-without-later-cuts",
    file: `${KERNEL}/prune/write-snapshot.ts`,
    find: "roles, lastWseq: endWseq }",
    replace: "roles, lastWseq }",
    about: "a snapshot is judged only with the cuts that it covers",
  },
  {
    name: "covered-cut-ignored",
    file: `${KERNEL}/state/projection-step.ts`,
    find: "were there.\n      this.#standings.reviewAll(this.#meta, this.wseq);",
    replace: "were there.",
    about: "a rebuild applies the writes beyond a covered cut",
  },
  {
    name: "covered-verdict-reopened",
    file: "packages/systemstore/src/settle-cuts.ts",
    find: "if (name) cuts.set(name, extend(cuts.get(name), [], by));",
    replace: "",
    about: "a covered cut has no effect on later writes",
  },
  {
    name: "undo-forgets-covered",
    file: `${KERNEL}/state/write-applier.ts`,
    find: "if (record === undefined && log.snapshot !== undefined)",
    replace: "if (false)",
    about: "`undo` is told that a covered write was never applied",
  },
  {
    name: "cut-checkpoint-counts",
    file: CHECKPOINTS,
    find: "mayAdminister(roleOfSystemOp(standing, projection.lineage.positionOf(id)))",
    replace: "true",
    about: "a checkpoint counts although a revocation cuts it",
  },
  {
    name: "window-by-date",
    file: END,
    find: "if (wallMs > untilMs || isDisputed) break;",
    replace: "if (Number(intention.timestamp >> 16n) > untilMs || isDisputed) break;",
    about: "a checkpoint goes by the dates of writes, not by their arrival",
  },
  {
    name: "young-cut-final",
    file: END,
    find: "if (wallMs > untilMs || isDisputed) break;",
    replace: "if (wallMs > untilMs) break;",
    about: "a checkpoint makes a cut from within the window final",
  },
  {
    name: "erasure-undone",
    file: CHECKPOINTS,
    find: "other.erasure - (own?.erasure ?? 0) || ",
    replace: "",
    about: "a later checkpoint beats an erasure that it does not build on",
  },
  {
    name: "cut-erasure-prevails",
    file: CHECKPOINTS,
    find: "isErasure && op.counts ? position",
    replace: "isErasure ? position",
    about: "an erasure that is cut still decides the order",
  },
  {
    name: "rival-without-archives",
    file: SWITCH,
    find: "!coverage.includes(base);",
    replace: "false;",
    about: "a node switches to a rival without looking at its archives",
  },
  {
    name: "archives-not-copied",
    file: SWITCH,
    find: "await withArchive(this.#archives, name, take);",
    replace: "",
    about: "a switch leaves the uncovered writes of the archives behind",
  },
  {
    name: "last-writes-not-copied",
    file: `${KERNEL}/repair/rebuild.ts`,
    find: "while (await this.#step(old, { total }));",
    replace: "while (this.#copy === undefined && (await this.#step(old, { total })));",
    about: "a switch drops the writes that have arrived during it",
  },
  {
    name: "switch-while-ahead",
    file: SWITCH,
    find: "assertNotAhead(this.#options.live.store);",
    replace: ";",
    about: "a switch makes the dates of unsent writes final",
  },
  {
    name: "archive-not-offered",
    file: LEFT,
    find: "await store.ingest(batch);",
    replace: ";",
    about: "writes that only an archive has are never offered again",
  },
  {
    name: "unproven-unreported",
    file: SWITCH,
    find: "if (open.length > 0) await noteUnproven(old);",
    replace: "",
    about: "a node does not say that a span may hide its own writes",
  },
  {
    name: "archives-prove-nothing",
    file: SWITCH,
    find: "if (open.length > 0) open =",
    replace: "if (false) open =",
    about: "a node doubts its own writes although an archive has their chain",
  },
  {
    name: "old-span-proves",
    file: LEFT,
    find: "isInLog: old.has(write.id)",
    replace: "isInLog: false",
    about: "a span that hides a write of the node passes as proof that a later one has it",
  },
  {
    name: "receipt-skips-spans",
    file: `${KERNEL}/history/common-part.ts`,
    find: "if ((log.coverage?.topSeq(tip.author) ?? 0) > 0) return new Lineage(log).precedes(earlier, tip);",
    replace: "if ((log.coverage?.topSeq(tip.author) ?? 0) > 0) return earlier.seq <= tip.seq;",
    about: "a receipt confirms the covered writes of another branch",
  },
  {
    name: "audit-of-other-writes",
    file: AUDIT,
    find: 'if (!(await hasExactly(log, snapshot, pacer))) return "unknown";',
    replace: "",
    about: "an audit accuses a snapshot although the archive lacks some of its writes",
  },
  {
    name: "audit-across-cuts",
    file: AUDIT,
    find: 'hasNewCut(store, log.snapshot) ? "unknown" : "different"',
    replace: '"different"',
    about: "an audit accuses a snapshot whose author had other cuts",
  },
];
