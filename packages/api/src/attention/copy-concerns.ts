/** Puts into words what custody knows about the copies of a root store and those below it. */
import { advice, bytesKey, counted, durationText, reason, say } from "@lattice/model";
import type { MemberHolding, PartReport, SingleReport } from "@lattice/node";
import type { Concern } from "@lattice/rpc/checks";
import { memberLabel } from "../members/find-member.ts";

/** What one member lacks, summed over the stores of a family. */
export class MemberLag {
  readonly member: MemberHolding;
  /** Grows while the member makes progress, in either direction. */
  heldCount = 0;
  #lackedCount = 0;
  #hasMore = false;
  #isUnknown = false;
  readonly #notKept: string[] = [];

  constructor(member: MemberHolding) {
    this.member = member;
  }

  add({ store, path, copies, aheadMembers }: SingleReport): void {
    const key = bytesKey(this.member.key);
    const copy = copies.get(key);
    if (copy?.isAbsent === true) this.#notKept.push(path);
    else if (copy?.lackedCount === undefined) this.#isUnknown = true;
    else {
      this.#lackedCount += copy.lackedCount;
      this.#hasMore ||= aheadMembers.has(key);
      this.#isUnknown ||= copy.lackedCount === 0 && !copy.hasOwnWrites;
      this.heldCount += store.history.local.summary().count - copy.lackedCount;
    }
  }

  /** Undefined if the member has the same changes as this node, in all stores that it keeps. */
  concern(nowMs: number): Concern | undefined {
    const { key: peer, isOnline, isAbsent, isOutdated, activeMs } = this.member;
    const name = memberLabel(this.member);
    const offline =
      activeMs === 0 ? "never seen" : `offline for ${durationText(Math.max(0, nowMs - activeMs))}`;
    const about = (kind: string, text: string, count = 0): Concern => ({
      kind,
      verdict: "warning",
      peer,
      count,
      text: isOnline ? text : `${text}, ${offline}`,
    });
    const count = this.#lackedCount;
    if (isAbsent) return undefined;
    if (count > 0) return about("member-behind", `${name} lacks ${counted(count, "change")}`, count);
    if (this.#hasMore) return about("member-ahead", `${name} has changes that this node lacks`);
    if (!this.#isUnknown) return undefined;
    return about(
      "member-unknown",
      `${name} ${isOutdated ? "has software too old to confirm" : "has not confirmed"} what it holds`,
    );
  }

  /** A member may choose the stores that it keeps, so this is only a note. */
  notKept(): Concern[] {
    if (this.#notKept.length === 0) return [];
    const what = this.member.isAbsent ? "this store" : storesText(this.#notKept);
    return [
      {
        kind: "not-kept",
        verdict: "note",
        peer: this.member.key,
        text: `${memberLabel(this.member)} does not keep ${what}`,
      },
    ];
  }
}

export function storesText(paths: readonly string[]): string {
  return paths.length === 1 ? `"${paths[0]}"` : `${paths.length} child stores`;
}

/** Whether the store has other members, and all of them are known not to keep it. */
export function isKeptOnlyHere({ copies, isHeardFromAll }: PartReport): boolean {
  return isHeardFromAll && copies.size > 0 && copies.values().every(({ isAbsent }) => isAbsent);
}

/** In a store without other members, everything is only here. Its root says that once. */
export function* partConcerns(part: PartReport, { isShared }: { isShared: boolean }): Iterable<Concern> {
  const { lostFileCount, onlyHereFileCount, filesProblem } = part;
  if (lostFileCount > 0)
    yield {
      kind: "lost-files",
      verdict: "problem",
      count: lostFileCount,
      text: `${counted(lostFileCount, "file is", "files are")} damaged or missing here`,
      remedy: advice("verify", "verify the store to fetch them again"),
    };
  if (say(filesProblem) !== "" && part.store.gate.check("read") === undefined)
    yield {
      kind: "files-unknown",
      verdict: "warning",
      text: reason`its files cannot be counted: ${filesProblem}`,
    };
  const elsewhereCount = part.absentFileCount - lostFileCount;
  if (elsewhereCount > 0)
    yield {
      kind: "files-elsewhere",
      verdict: "note",
      count: elsewhereCount,
      text: `${counted(elsewhereCount, "file is", "files are")} not on this node, and can be read only while a member with a copy is online`,
    };
  if (isKeptOnlyHere(part))
    yield {
      kind: "only-here",
      verdict: "warning",
      text: "no other member keeps this store",
      remedy: reason`on another member, ${advice("choose-children", "choose to fetch it")}`,
    };
  else if (isShared && onlyHereFileCount > 0)
    yield {
      kind: "files-only-here",
      verdict: "warning",
      count: onlyHereFileCount,
      text: `${counted(onlyHereFileCount, "file")} may exist only on this node`,
      remedy: reason`${advice("await-copy", "ask a member")} for a second copy`,
    };
}
