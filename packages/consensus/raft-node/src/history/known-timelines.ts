/** What a member knows about its own timeline and those of the others. */
import { equalBytes } from "@lattice/model";
import { maxIndex, minIndex, NO_INDEX, type LogIndex, type MemberId } from "@lattice/raft";
import { TIMELINES_MAX } from "../limits.ts";
import type { HistoryFault } from "./judge-message.ts";
import { encodeTimelineFile, encodeTimelines } from "./timeline-file.ts";
import type { SavedTimelines, TimelineFile, Timelines } from "./timeline-file.ts";
import { areForked, isAhead, latestNumber, withIncarnation } from "./timeline.ts";
import type { Incarnation, Timeline } from "./timeline.ts";

export interface KnownTimelinesOptions {
  readonly id: MemberId;
  /** Without a file, this member has no incarnations and finds no faults. */
  readonly file: TimelineFile | undefined;
  readonly saved: SavedTimelines;
  /** The end of the log at the start. */
  readonly from: LogIndex;
  readonly applied: () => LogIndex;
  readonly random: () => number;
}

export class KnownTimelines {
  readonly #options: KnownTimelinesOptions;
  /** The one that has been unchanged for longest comes first. */
  readonly #others: Timelines;
  /** Only saved incarnations are told to others, or a crash would look like a rollback. */
  #own: readonly Incarnation[];
  /** The same with the incarnation of this run. */
  readonly #withThisRun: readonly Incarnation[];
  #hasVoted = false;
  /** The bytes that need no saving. */
  #saved: Uint8Array;

  constructor(options: KnownTimelinesOptions) {
    const { id, saved, from, file, random } = options;
    this.#options = options;
    this.#others = new Map(saved.timelines);
    this.#own = this.#others.get(id)?.incarnations ?? [];
    this.#others.delete(id);
    this.#withThisRun =
      file === undefined
        ? this.#own
        : withIncarnation(this.#own, { id: Math.floor(random() * 2 ** 48), from });
    this.#saved = saved.damage === undefined ? this.#encodeFile(this.#own) : new Uint8Array();
  }

  /** Whether the incarnation of this run is saved, or none ever will be. */
  get isRunSaved(): boolean {
    return this.#own === this.#withThisRun;
  }

  /** Whether this run has voted or applied new entries, but has no saved incarnation yet. */
  get isIncarnationDue(): boolean {
    return !this.isRunSaved && (this.#hasVoted || this.#options.applied() > this.#options.from);
  }

  noteVote(): void {
    this.#hasVoted = true;
  }

  /** For another member. */
  encode(): Uint8Array {
    const { applied, from } = this.#options;
    const index = this.isRunSaved ? applied() : minIndex(applied(), from);
    return encodeTimelines(this.#with({ incarnations: this.#own, index }));
  }

  /** Compares with the timelines that another member knows. */
  judge(told: Timelines): HistoryFault | undefined {
    const { id, file, applied, from } = this.#options;
    if (file === undefined) return undefined;
    const own = { incarnations: this.#own, index: maxIndex(applied(), from) };
    const ofOwn = told.get(id);
    if (ofOwn !== undefined && areForked(ofOwn, { ...own, index: NO_INDEX })) return "forked";
    if (ofOwn !== undefined && isAhead(ofOwn, own)) return "rolled-back";
    const isForked = ([member, timeline]: [MemberId, Timeline]): boolean =>
      areForked(timeline, told.get(member) ?? timeline);
    return this.#others.entries().some(isForked) ? "forked" : undefined;
  }

  /** Returns whether the timeline has an incarnation that was not known. */
  learn(member: MemberId, timeline: Timeline): boolean {
    const known = this.#others.get(member);
    if (member === this.#options.id || (known !== undefined && !isAhead(timeline, known))) return false;
    this.#others.delete(member);
    this.#others.set(member, timeline);
    if (this.#others.size > TIMELINES_MAX) this.#others.delete(this.#others.keys().next().value!);
    return known === undefined || latestNumber(timeline) > latestNumber(known);
  }

  /** One call at a time. Returns whether it has saved the incarnation of this run. */
  async save(): Promise<boolean> {
    const isNew = this.isIncarnationDue;
    const incarnations = isNew ? this.#withThisRun : this.#own;
    const bytes = this.#encodeFile(incarnations);
    if (!equalBytes(bytes, this.#saved)) await this.#options.file?.write(bytes);
    this.#saved = bytes;
    this.#own = incarnations;
    return isNew;
  }

  #encodeFile(incarnations: readonly Incarnation[]): Uint8Array {
    return encodeTimelineFile(this.#with({ incarnations, index: NO_INDEX }));
  }

  #with(own: Timeline): Timelines {
    const all = new Map(this.#others);
    return own.incarnations.length > 0 ? all.set(this.#options.id, own) : all;
  }
}
