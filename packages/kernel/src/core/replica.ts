/**
 * One replicated store as a synchronous, deterministic state machine: its log, floating intentions and state
 * (weaver.md §3–§5). Core: time, keys and storage are passed in.
 *
 * Nothing is durable by itself. The driver calls `seal` and flushes the log before it tells anybody about a
 * change.
 */
import {
  assert,
  compareBytes,
  CONDITION_COUNT_MAX,
  encodeIntention,
  equalBytes,
  idHash,
  isGenesis,
  LatticeError,
  OPS_BYTES_MAX,
  signIntention,
  storeIdOf,
  u64be,
  type Clock,
  type Hash,
  type HybridClock,
  type Intention,
  type IntentionId,
  type PubKey,
  type Signer,
  type StoreId,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { Storage } from "@lattice/storage";
import { isLevel, mayBeWitnessed, Newcomers, type RoleSource, type SystemState } from "@lattice/systemstore";
import { checkTail } from "../log/check-tail.ts";
import { encodeMessage } from "../base/encode-message.ts";
import { FloatingBuffer } from "../ingest/floating.ts";
import type { Sealable } from "../base/cipher.ts";
import { parseGenesis } from "../base/genesis.ts";
import { holdReason } from "../ingest/hold-reasons.ts";
import type { IngestContext, Offered } from "../ingest/ingest-context.ts";
import { ingest, latestAccepted, reconsider } from "../ingest/ingest.ts";
import { emptyReport, mergeReports, type IngestReport } from "../ingest/ingest-report.ts";
import { UNSIGNED_BYTES_MAX, UNSIGNED_COUNT_MAX } from "../base/limits.ts";
import { WitnessLog } from "../log/log.ts";
import { HEAD_KEY, corrupt } from "../log/records.ts";
import { OfferedIds } from "../log/offered-ids.ts";
import { putUnoffered, type OfferedLog } from "../log/offered-log.ts";
import { Projection, type Projected } from "../state/projection.ts";
import type { Replaced } from "../log/replace-in-log.ts";
import type { Tip } from "../base/tips.ts";
import { Withheld, type Redating } from "../unsent/withheld.ts";
import { Gate, type Action } from "../gate/gate.ts";
import { withCitations } from "../log/citations.ts";
import { asksSeen, cite } from "./cite.ts";
import { notWriter } from "./not-writer.ts";
import { OwnChain } from "./own-chain.ts";
import { changesMembers, Roster } from "./roster.ts";

export interface ReplicaOptions {
  readonly log: Storage;
  readonly state: Storage;
  readonly type: Sealable;
  readonly signer: Signer;
  /** Shared by related stores, so that new writes are dated after everything seen in any of them. */
  readonly hlc: HybridClock;
  readonly clock: Clock;
  /** The time by the other members' clocks, which decides what they accept. Default: the time of `clock`. */
  readonly othersNow?: (() => number) | undefined;
  /** The members of the root, for a child store. */
  readonly roles?: RoleSource | undefined;
  /** Whether a driver runs the `CodeCheck` that the state may wait for. */
  readonly checksCode?: boolean | undefined;
}

/** The changes made by one call. */
export interface Outcome {
  readonly report: IngestReport;
  readonly projected: readonly Projected[];
}

/** The synchronous core of a `Store`. */
export class Replica {
  readonly #options: ReplicaOptions;
  readonly log: WitnessLog;
  readonly floating: FloatingBuffer;
  readonly withheld: Withheld;
  readonly offeredIds: OfferedIds;
  readonly projection: Projection;
  readonly storeId: StoreId;
  readonly genesisHash: Hash;
  readonly genesis: weaver.Genesis;
  readonly roster: Roster;
  readonly ownChain: OwnChain;
  readonly gate = new Gate();
  /** Counts since the last signature. */
  #unsignedBytes = 0;
  #unsignedCount = 0;

  /** Requires a log with at least a genesis. */
  constructor(options: ReplicaOptions) {
    this.#options = options;
    this.log = new WitnessLog(options.log);
    if (this.log.head.wseq === 0) throw corrupt("meta", HEAD_KEY, "no log head");
    const first = this.log.at(1).intention;
    if (!isGenesis(first)) throw corrupt("witness", u64be(1), "the log does not start with a genesis");
    this.genesis = parseGenesis(first);
    this.genesisHash = idHash(first.id);
    this.storeId = storeIdOf(this.genesisHash);
    checkTail(this.log);
    this.floating = new FloatingBuffer(options.log);
    this.withheld = new Withheld({
      ...options,
      storage: options.log,
      log: this.log,
      roles: () => this.roles,
    });
    this.offeredIds = new OfferedIds({
      storage: options.log,
      log: this.log,
      offered: this.offered,
      self: this.self,
    });
    this.projection = new Projection({ ...options, storage: options.state, log: this.log });
    this.projection.adopt(options);
    options.hlc.witness(this.log.head.maxTimestamp);
    this.roster = new Roster(this.self, this.system, options.roles);
    this.ownChain = new OwnChain({ ...options, self: this.self, log: this.log, floating: this.floating });
    this.gate.set("not-writer", () =>
      this.roster.can(this.self, "write") ? undefined : notWriter(this, options.clock.now()),
    );
    this.gate.set("missing-own-writes", () => this.ownChain.missing());
    this.gate.set("needs-update", () => this.projection.needsUpdate());
    this.gate.set("rebuilding", () =>
      this.projection.isRebuilding ? this.projection.progress() : undefined,
    );
  }

  get system(): SystemState {
    return this.projection.system;
  }

  /** That of this node's writes. */
  get origin(): Pick<Intention, "storeId" | "author"> {
    return { storeId: this.storeId, author: this.self };
  }

  /** Decides who may write here: the store's own members, or those of its root. */
  get roles(): RoleSource {
    return this.#options.roles ?? this.system;
  }

  get isRoot(): boolean {
    return this.genesis.parent.length === 0;
  }

  /** The log as other nodes may see it. */
  get offered(): OfferedLog {
    return this.withheld.offered;
  }

  get self(): PubKey {
    return this.#options.signer.publicKey;
  }

  /**
   * Writes an op of this node. Without `sign`, the intention stays unsigned until `seal` signs the last one
   * before a flush. Throws `permission-denied`, `too-large` or `unavailable`, and then changes nothing.
   * `cites` become parents even if they are not heads.
   */
  submit(
    ops: weaver.Ops,
    options: { sign: boolean; cites?: readonly IntentionId[] | undefined; message?: object | undefined },
  ): { intention: Intention; outcome: Outcome } {
    const bytes = encodeMessage(weaver.Ops, ops);
    assertFits(bytes);
    this.gate.assert(this.#actionOf(ops));
    const written: Intention[] = [];
    let prev = this.ownChain.tip();
    let others = this.log.heads().filter((head) => !equalBytes(head, prev.id));
    const cited = options.cites?.filter((id) => !equalBytes(id, prev.id)) ?? [];
    // Merges take only the other heads, because a cut must cite its tips directly.
    if (cited.length > CONDITION_COUNT_MAX)
      throw new LatticeError(
        "too-large",
        `a write that cites ${cited.length} others is over the limit of ${CONDITION_COUNT_MAX}`,
      );
    if (cited.length > 0) others = others.filter((head) => !cited.some((id) => equalBytes(id, head)));
    const unoffered = this.withheld.beginningAt(prev.seq + 1);
    // An intention that has conditions or stays unsent cannot vouch for the previous one, so that one is signed now.
    if (others.length + cited.length > 0 || unoffered !== undefined) this.seal();
    const intention = this.log.write((writer) => {
      if (unoffered === undefined) this.withheld.noteWriting(writer.table("meta"), prev.seq + 1);
      else putUnoffered(writer.table("meta"), unoffered);
      const append = (fields: Intention, signature?: Uint8Array) => {
        writer.append(fields, { wallMs: this.#options.clock.now(), signature });
        written.push(fields);
        return fields;
      };
      while (others.length + cited.length > CONDITION_COUNT_MAX) {
        const fields = this.#build(prev, others.slice(0, CONDITION_COUNT_MAX), new Uint8Array(0));
        const merge = append(fields, signIntention(this.#options.signer, fields.hash));
        others = others.slice(CONDITION_COUNT_MAX);
        prev = { author: this.self, seq: merge.seq, id: merge.id };
      }
      const last = this.#build(
        prev,
        cited.length === 0 ? others : [...others, ...cited].sort(compareBytes),
        bytes,
        {
          listsSeen:
            this.log.coverage !== undefined &&
            asksSeen(this.#options.type, { ops, origin: this.origin, message: options.message }),
        },
      );
      return append(last, options.sign ? signIntention(this.#options.signer, last.hash) : undefined);
    });
    if (unoffered !== undefined) this.offered.refresh();
    this.ownChain.noteWritten(intention.id);
    if (options.sign) this.#noteSigned();
    else this.#noteUnsigned(intention.ops.length);
    const report = this.#matchFloating(written);
    report.witnessed.unshift(...written);
    return { intention, outcome: this.#settled(report) };
  }

  #actionOf({ op }: weaver.Ops): Action {
    // The fence of a level has the form of a write, but belongs to the system.
    if (op.oneofKind === "app" && !isLevel(op.app.schema)) return "write";
    const isAboutKeys =
      op.oneofKind === "system" &&
      (changesMembers(op.system) ||
        op.system.op.oneofKind === "setMemberName" ||
        // Readers pass the keys of an encrypted store on.
        (op.system.op.oneofKind === undefined && this.#options.type.cipher !== undefined));
    return isAboutKeys && this.system.hasPeople() && this.roster.can(this.self, "read")
      ? "device-write"
      : "system-write";
  }

  /** Redates intentions that were written with a clock that was ahead; see `Withheld.redate`. */
  redate(redating: Redating): Outcome {
    return this.#afterReplacing(this.withheld.redate(redating));
  }

  #afterReplacing(replaced: readonly Replaced[]): Outcome {
    if (replaced.length === 0) return { report: emptyReport(), projected: [] };
    this.#options.hlc.witness(replaced.at(-1)!.after.timestamp);
    const restarted = this.projection.replace(replaced);
    const released = this.#matchFloating(replaced.map(({ after }) => after));
    if (released.witnessed.length === 0) return { report: released, projected: [restarted] };
    const { report, projected } = this.#settled(released);
    return { report, projected: [restarted, ...projected] };
  }

  /**
   * Another copy of this log can make the very same intentions, above all by redating. So those that this node has just made
   * may float here already, or floating ones may wait for them.
   */
  #matchFloating(made: readonly Intention[]): IngestReport {
    const { floating } = this;
    if (floating.count === 0) return emptyReport();
    const read = (name: string) => this.#options.log.table(name);
    const twins = made.filter(({ id }) => floating.has(read, id));
    const waiting = made.flatMap(({ id }) => floating.waitingForParent(read, id));
    if (twins.length === 0 && waiting.length === 0) return emptyReport();
    this.seal();
    const report = this.#inTransaction((writer, context) => {
      const table = (name: string) => writer.table(name);
      for (const { id } of twins) floating.remove(table, id);
      this.offered.release(table, undefined);
      return reconsider(writer, context, waiting);
    });
    this.offered.refresh();
    return report;
  }

  /**
   * Signs this node's last intention, which vouches for everything since the last signature. If this node
   * forked, signs each branch, because they cannot vouch for each other.
   */
  seal(): void {
    this.#noteSigned();
    for (const { id } of this.log.tipsOf(this.self)) {
      const last = this.log.get(id);
      if (last === undefined || last.signature !== undefined) continue;
      const signature = signIntention(this.#options.signer, last.intention.hash);
      this.log.write((writer) => {
        writer.sign(last, signature);
      });
    }
  }

  /** Limits what one signature vouches for, because it is always sent as a whole. */
  #noteUnsigned(bytes: number): void {
    this.#unsignedBytes += bytes;
    this.#unsignedCount += 1;
    if (this.#unsignedBytes > UNSIGNED_BYTES_MAX || this.#unsignedCount >= UNSIGNED_COUNT_MAX) this.seal();
  }

  #noteSigned(): void {
    this.#unsignedBytes = 0;
    this.#unsignedCount = 0;
  }

  /** Takes intentions from outside. Never throws because they are invalid. */
  ingest(offered: readonly Offered[]): Outcome {
    const floatingBefore = this.ownChain.floatingCount;
    const adopted = this.#afterReplacing(this.withheld.adopt(offered, this.floating.all()));
    const report = this.#inTransaction((writer, context) => ingest(writer, context, offered));
    const settled = this.#settled(report);
    const outcome =
      adopted.projected.length === 0
        ? settled
        : {
            report: mergeReports(adopted.report, settled.report),
            projected: [...adopted.projected, ...settled.projected],
          };
    this.ownChain.noteIngested(outcome.report, floatingBefore);
    return outcome;
  }

  /** Judges floating intentions again whose time has come or whose author is now a member. */
  reconsiderFloating(): Outcome {
    return this.#settled(this.#reconsider(this.#ready()));
  }

  /** Returns why an intention floats, as text for people. */
  holdReason(intention: Intention): string {
    return holdReason(this, intention, this.#options.clock.now());
  }

  /** To be called on a child store after the members of its root changed. */
  rolesChanged(): Outcome {
    const refolded = this.projection.refoldSystem();
    const { report, projected } = this.reconsiderFloating();
    return { report, projected: [refolded, ...projected] };
  }

  /** Runs one step of the projection. `more` is true while the state is behind the log. */
  catchUp(): { more: boolean; projected: Projected } {
    const projected = this.projection.step();
    return { more: this.projection.isBehind, projected };
  }

  /** Must be called after the storage was rolled back. Forgets everything that was not durable. */
  reload(): void {
    this.log.reload();
    checkTail(this.log);
    this.floating.reload();
    this.offered.reload();
    this.projection.reload();
    this.projection.rewind();
    this.projection.adopt();
    // The log may again have timestamps from before a redating.
    this.#options.hlc.witness(this.log.head.maxTimestamp);
  }

  #build(
    prev: Tip,
    condition: readonly IntentionId[],
    op: Uint8Array,
    { listsSeen = false } = {},
  ): Intention {
    assert(condition.length <= CONDITION_COUNT_MAX, "merges take the heads that do not fit into one write");
    const ops = this.log.coverage ? withCitations(cite(this.log, { prev, condition, listsSeen }), op) : op;
    assertFits(ops);
    return encodeIntention({
      storeId: this.storeId,
      author: this.self,
      seq: prev.seq + 1,
      timestamp: this.#options.hlc.tick(),
      storePrev: prev.id,
      condition,
      ops,
    });
  }

  #inTransaction(
    body: (writer: Parameters<typeof ingest>[0], context: IngestContext) => IngestReport,
  ): IngestReport {
    const context = {
      storeId: this.storeId,
      floating: this.floating,
      roles: this.roles,
      isInRoot: this.isRoot,
      newcomers: this.isRoot ? () => new Newcomers(this.log.at(1).intention, this.system.ops()) : undefined,
      nowMs: this.#options.clock.now(),
      self: this.self,
      writers: new Map<string, boolean>(),
    };
    let isElsewhere = false;
    try {
      const report = this.log.write((writer) => {
        const judged = body(writer, context);
        isElsewhere =
          this.offered.unoffered !== undefined &&
          judged.witnessed.some(({ author }) => equalBytes(author, this.self));
        if (isElsewhere) this.offered.release((name) => writer.table(name), undefined);
        return judged;
      });
      if (isElsewhere) this.offered.refresh();
      return report;
    } catch (error) {
      this.floating.reload();
      throw error;
    }
  }

  #reconsider(ids: readonly IntentionId[]): IngestReport {
    if (ids.length === 0) return emptyReport();
    return this.#inTransaction((writer, context) => reconsider(writer, context, ids));
  }

  /** Returns floating intentions whose time has come or whose author is now a member. */
  #ready(): IntentionId[] {
    if (this.floating.count === 0) return [];
    const table = (name: string) => this.#options.log.table(name);
    const due = this.floating.due(table, latestAccepted(this.#options.clock.now()));
    const welcome = this.floating
      .strangers(table)
      .filter((author) => mayBeWitnessed(this.roles, author, { isInRoot: this.isRoot }));
    return [...due, ...welcome.flatMap((author) => this.floating.waitingForMember(table, author))];
  }

  /** Projects new intentions. Repeats this as long as it admits members whose intentions float. */
  #settled(first: IngestReport): Outcome {
    const projected: Projected[] = [];
    let report = first;
    for (const { timestamp } of first.witnessed) this.#options.hlc.witness(timestamp);
    for (;;) {
      const steps = this.project();
      projected.push(...steps);
      if (!steps.some((step) => step.systemChanged)) return { report, projected };
      const ready = this.#ready();
      if (ready.length === 0) return { report, projected };
      const more = this.#reconsider(ready);
      for (const { timestamp } of more.witnessed) this.#options.hlc.witness(timestamp);
      report = mergeReports(report, more);
      if (more.witnessed.length === 0) return { report, projected };
    }
  }

  /** Projects everything after the cursor. A rebuild or a long replay takes many steps, and is left to `catchUp`. */
  project(): Projected[] {
    const { projection } = this;
    const steps: Projected[] = [];
    const isLeft = (): boolean => projection.isRebuilding || projection.replays.isDeferring;
    projection.replays.considerDeferral();
    do steps.push(isLeft() ? projection.advance(0) : projection.advance());
    while (isLeft() ? projection.isSystemBehind : projection.isBehind);
    return steps;
  }
}

function assertFits({ length }: Uint8Array): void {
  if (length > OPS_BYTES_MAX)
    throw new LatticeError("too-large", `a write of ${length} bytes is over the limit of ${OPS_BYTES_MAX}`);
}
