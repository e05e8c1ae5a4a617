/**
 * One replicated store as a synchronous, deterministic state machine: its log, floating intentions and state
 * (weaver.md §3–§5). Core: time, keys and storage are passed in.
 *
 * Nothing is durable by itself. The driver calls `seal` and flushes the log before it tells anybody about a
 * change.
 */
import {
  bytesKey,
  compareBytes,
  CONDITION_COUNT_MAX,
  encodeIntention,
  equalBytes,
  idHash,
  isGenesis,
  LatticeError,
  OPS_BYTES_MAX,
  signIntention,
  steadyNow,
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
import type { StoreType } from "@lattice/store";
import { mayBeWitnessed, mayWrite, type RoleSource, type SystemState } from "@lattice/systemstore";
import { checkTail } from "./check-tail.ts";
import { encodeMessage } from "./encode-message.ts";
import { FloatingBuffer } from "./floating.ts";
import { parseGenesis } from "./genesis.ts";
import { holdReason, whyNotWriter } from "./hold-reasons.ts";
import { ingest, latestAccepted, reconsider, type IngestContext, type Offered } from "./ingest.ts";
import { emptyReport, mergeReports, type IngestReport } from "./ingest-report.ts";
import { OWN_CHAIN_PATIENCE_MS, UNSIGNED_BYTES_MAX, UNSIGNED_COUNT_MAX } from "./limits.ts";
import { WitnessLog } from "./log.ts";
import { HEAD_KEY, corrupt } from "./records.ts";
import { OfferedIds } from "./offered-ids.ts";
import { putUnoffered, type OfferedLog } from "./offered-log.ts";
import { Projection, type Projected } from "./projection.ts";
import type { Replaced } from "./replace-in-log.ts";
import type { Tip } from "./tips.ts";
import { Withheld, type Redating } from "./withheld.ts";

export interface ReplicaOptions {
  readonly log: Storage;
  readonly state: Storage;
  readonly type: StoreType;
  readonly signer: Signer;
  /** Shared by related stores, so that new writes are dated after everything seen in any of them. */
  readonly hlc: HybridClock;
  readonly clock: Clock;
  /** The time by the other members' clocks, which decides what they accept. Default: the time of `clock`. */
  readonly othersNow?: (() => number) | undefined;
  /** The members of the root, for a child store. */
  readonly roles?: RoleSource | undefined;
}

/** The changes made by one call. */
export interface Outcome {
  readonly report: IngestReport;
  readonly projected: readonly Projected[];
}

interface OwnChainClaim {
  readonly seq: number;
  readonly sinceMs: number;
  /** Whether this node itself knows it, so that it needs no trust in a peer. */
  readonly isCertain: boolean;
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
  /**
   * How much of this node's own chain each peer claims to have; more than this node after it restored a
   * backup.
   */
  readonly #claimByPeer = new Map<string, OwnChainClaim>();
  /** How long this node has waited for each peer's claims since part of its own chain last arrived. */
  readonly #waitedMsByPeer = new Map<string, number>();
  /** When the number of this node's own floating intentions last changed. */
  #ownFloatsMs: number;
  /** Counts since the last signature. */
  #unsignedBytes = 0;
  #unsignedCount = 0;
  /** The latest intention that this replica has written since it was opened. */
  #lastWritten: IntentionId | undefined;
  #isCloned = false;
  /** While this returns a reason, `submit` throws it. */
  whyWritesPause: (() => string) | undefined;
  /** While this is not empty, the methods of the store type throw it. Replication continues. */
  whyArchived = "";
  /** Whether this node is leaving. It may still write system ops, such as its step down. */
  isLeaving: (() => boolean) | undefined;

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
    this.projection.adopt();
    options.hlc.witness(this.log.head.maxTimestamp);
    this.#ownFloatsMs = steadyNow(options.clock);
  }

  get system(): SystemState {
    return this.projection.system;
  }

  /** Decides who may write here: the store's own members, or those of its root. */
  get roles(): RoleSource {
    return this.#options.roles ?? this.system;
  }

  /** The log as other nodes may see it. */
  get offered(): OfferedLog {
    return this.withheld.offered;
  }

  get self(): PubKey {
    return this.#options.signer.publicKey;
  }

  /**
   * Returns the intention that this node's next one continues. If this node forked, it is the greatest tip;
   * the others become conditions.
   */
  ownTip(): Tip {
    const tips = this.log.tipsOf(this.self);
    const greatest = tips.reduce<Tip | undefined>(
      (best, tip) => (best && compareBytes(best.id, tip.id) > 0 ? best : tip),
      undefined,
    );
    return greatest ?? { author: this.self, seq: 0, id: this.log.at(1).intention.id };
  }

  /**
   * Notes that a peer claims to have this node's own chain up to `seq`. This node must not write until it has
   * that too, because it would fork itself. The claim ends when the peer has sent what it has. If the peer
   * sends none of it, the claim expires, so a malicious peer can only delay writes. A claim with `isCertain`
   * does not expire before `limitClaim`.
   */
  noteOwnSeqElsewhere(peer: PubKey, seq: number, options: { isCertain?: boolean } = {}): void {
    const { isCertain = false } = options;
    this.forgetPeer(peer);
    this.#claimByPeer.set(bytesKey(peer), { seq, sinceMs: steadyNow(this.#options.clock), isCertain });
  }

  /** Lets a certain claim expire like others, after the usual time from now on. */
  limitClaim(peer: PubKey): void {
    const key = bytesKey(peer);
    const claim = this.#claimByPeer.get(key);
    if (claim?.isCertain !== true) return;
    this.#waitedMsByPeer.delete(key);
    this.#claimByPeer.set(key, { ...claim, isCertain: false, sinceMs: steadyNow(this.#options.clock) });
  }

  forgetPeer(peer: PubKey): void {
    const key = bytesKey(peer);
    const claim = this.#claimByPeer.get(key);
    if (claim === undefined) return;
    if (claim.seq > this.ownTip().seq) this.#waitedMsByPeer.set(key, this.#waitedMs(key, claim));
    this.#claimByPeer.delete(key);
  }

  /** The total time. Setting a clock that is not steady back does not reduce it. */
  #waitedMs(key: string, { sinceMs }: OwnChainClaim): number {
    const before = this.#waitedMsByPeer.get(key) ?? 0;
    return before + Math.max(0, steadyNow(this.#options.clock) - sinceMs);
  }

  /** Part of this node's chain arrived, so claims of more may be true. Their waiting times start again. */
  #noteOwnCame({ witnessed }: IngestReport): void {
    if (this.#claimByPeer.size === 0 || !witnessed.some(({ author }) => equalBytes(author, this.self)))
      return;
    this.#waitedMsByPeer.clear();
    const sinceMs = steadyNow(this.#options.clock);
    for (const [key, claim] of this.#claimByPeer) this.#claimByPeer.set(key, { ...claim, sinceMs });
  }

  /**
   * Whether own intentions float because their parents were lost here. The parents may be lost everywhere, so
   * this expires like a peer's claim.
   */
  get waitsForOwnParents(): boolean {
    if (this.floating.countOf(this.self) === 0) return false;
    const waitedMs = Math.max(0, steadyNow(this.#options.clock) - this.#ownFloatsMs);
    return waitedMs < OWN_CHAIN_PATIENCE_MS;
  }

  /** Whether another running node has this identity. A backup cannot have continued what this replica has just written. */
  get isCloned(): boolean {
    return this.#isCloned;
  }

  #noteClone({ witnessed }: IngestReport): void {
    const last = this.#lastWritten;
    this.#isCloned ||= last !== undefined && witnessed.some(({ storePrev }) => equalBytes(storePrev, last));
  }

  /** Whether this node lacks part of its own chain, so that a write would fork it. */
  get isBehindItself(): boolean {
    if (this.waitsForOwnParents) return true;
    if (this.#claimByPeer.size === 0) return false;
    const { seq } = this.ownTip();
    return this.#claimByPeer.entries().some(([key, claim]) => {
      const isBelieved = claim.isCertain || this.#waitedMs(key, claim) < OWN_CHAIN_PATIENCE_MS;
      return claim.seq > seq && isBelieved;
    });
  }

  /** Throws `unavailable` while writes are paused, and `permission-denied` if this node is not a writer. */
  assertMayWrite(): void {
    const pause = this.whyWritesPause?.() ?? "";
    if (pause !== "") throw new LatticeError("unavailable", pause);
    if (!mayWrite(this.roles.roleNow(this.self)))
      throw new LatticeError("permission-denied", whyNotWriter(this, this.#options.clock.now()));
  }

  /**
   * Writes an op of this node. Without `sign`, the intention stays unsigned until `seal` signs the last one
   * before a flush. Throws `permission-denied`, `too-large` or `unavailable`, and then changes nothing.
   * `cites` become parents even if they are not heads.
   */
  submit(
    ops: weaver.Ops,
    options: { sign: boolean; cites?: readonly IntentionId[] | undefined },
  ): { intention: Intention; outcome: Outcome } {
    const bytes = encodeMessage(weaver.Ops, ops);
    if (bytes.length > OPS_BYTES_MAX) {
      throw new LatticeError(
        "too-large",
        `a write of ${bytes.length} bytes is over the limit of ${OPS_BYTES_MAX}`,
      );
    }
    this.assertMayWrite();
    if (this.isBehindItself) {
      throw new LatticeError(
        "unavailable",
        "this node is missing some of its own recent writes, perhaps after a restored backup; it is fetching them: try again soon",
      );
    }
    const written: Intention[] = [];
    let prev = this.ownTip();
    let others = this.log.heads().filter((head) => !equalBytes(head, prev.id));
    const cited = options.cites?.filter((id) => !equalBytes(id, prev.id)) ?? [];
    if (cited.length > 0) others = others.filter((head) => !cited.some((id) => equalBytes(id, head)));
    const unoffered = this.withheld.beginningAt(prev.seq + 1);
    // Conditions keep an intention from vouching for the previous one. An unoffered one cannot vouch either.
    if (others.length + cited.length > 0 || unoffered !== undefined) this.seal();
    const intention = this.log.write((writer) => {
      if (unoffered !== undefined) putUnoffered(writer.table("meta"), unoffered);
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
      );
      return append(last, options.sign ? signIntention(this.#options.signer, last.hash) : undefined);
    });
    if (unoffered !== undefined) this.offered.refresh();
    this.#lastWritten = intention.id;
    if (options.sign) this.#noteSigned();
    else this.#noteUnsigned(bytes.length);
    const report = this.#matchFloating(written);
    report.witnessed.unshift(...written);
    return { intention, outcome: this.#settled(report) };
  }

  /** Redates intentions that were written with a clock that was ahead; see `Withheld.redate`. */
  redate(redating: Redating): Outcome {
    return this.#afterReplacing(this.withheld.redate(redating));
  }

  #afterReplacing(replaced: readonly Replaced[]): Outcome {
    if (replaced.length === 0) return { report: emptyReport(), projected: [] };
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
    const floatingBefore = this.floating.countOf(this.self);
    const adopted = this.#afterReplacing(this.withheld.adopt(offered));
    const report = this.#inTransaction((writer, context) => ingest(writer, context, offered));
    const settled = this.#settled(report);
    const outcome =
      adopted.projected.length === 0
        ? settled
        : {
            report: mergeReports(adopted.report, settled.report),
            projected: [...adopted.projected, ...settled.projected],
          };
    this.#noteOwnCame(outcome.report);
    this.#noteClone(outcome.report);
    if (this.floating.countOf(this.self) !== floatingBefore)
      this.#ownFloatsMs = steadyNow(this.#options.clock);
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
    this.floating.reload();
    this.offered.reload();
    this.projection.reload();
    this.projection.rewind();
    this.projection.adopt();
    // The log may again have timestamps from before a redating.
    this.#options.hlc.witness(this.log.head.maxTimestamp);
  }

  #build(prev: Tip, condition: readonly IntentionId[], ops: Uint8Array): Intention {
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
    const welcome = this.floating.strangers(table).filter((author) => mayBeWitnessed(this.roles, author));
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

  /** Projects everything after the cursor. A rebuild takes many steps, and is left to `catchUp`. */
  project(): Projected[] {
    const { projection } = this;
    const steps: Projected[] = [];
    do steps.push(projection.isRebuilding ? projection.advance(0) : projection.advance());
    while (projection.isRebuilding ? projection.isSystemBehind : projection.isBehind);
    return steps;
  }
}
