/** Puts into words what custody knows about the copies of a root store and those below it. */
import { advice, counted, reason, say } from "@lattice/model";
import { hasAllWrites, type PartReport, type CopyStatus } from "@lattice/node";
import type { Finding } from "@lattice/model/internal/finding";
import { memberLabel } from "../members/find-member.ts";
import { lastSeenText } from "../members/copy-status-text.ts";

/** Undefined if the holder has the same changes as this node, in all stores that both keep. */
export function lagOf(copyStatus: CopyStatus, nowMs: number): Finding | undefined {
  const {
    key: peer,
    isOnline,
    isAbsent,
    isAhead,
    isFull,
    outage,
    apart,
    lackedCount: count = 0,
  } = copyStatus;
  const about = (check: string, what: string): Finding => ({
    check,
    verdict: "warning",
    peer,
    count,
    text: `${memberLabel(copyStatus)} ${what}${isOnline ? "" : `, ${lastSeenText(copyStatus, nowMs)}`}`,
    ...(isFull && {
      remedy: outage
        ? `${outage}: tell its operator`
        : "its quota is full: ask its operator for a larger token",
    }),
  });
  if (isAbsent) return undefined;
  if (count > 0) return about("member-behind", `lacks ${counted(count, "write")}`);
  if (apart.length > 0) return about("member-behind", `is on another checkpoint of ${storesText(apart)}`);
  if (isAhead) return about("member-ahead", "has writes that this node lacks");
  if (hasAllWrites(copyStatus)) return undefined;
  return about("member-unknown", "has not confirmed what it holds");
}

/** A member may choose the stores that it keeps, so this is only a note. */
export function notKeptBy(copyStatus: CopyStatus): Finding[] {
  const { key: peer, isAbsent, notKept } = copyStatus;
  if (!isAbsent && notKept.length === 0) return [];
  const text = `${memberLabel(copyStatus)} does not keep ${isAbsent ? "this store" : storesText(notKept)}`;
  return [{ check: "not-kept", verdict: "note", peer, text }];
}

export function storesText(paths: readonly string[]): string {
  return paths.length === 1 ? `"${paths[0]}"` : `${paths.length} child stores`;
}

/** Whether the store has other members, and all of them are known not to keep it. */
export function isKeptOnlyHere({ copies, isHeardFromAll }: PartReport): boolean {
  return isHeardFromAll && copies.size > 0 && copies.values().every(({ isAbsent }) => isAbsent);
}

/** In a store without other members, everything is only here. Its root says that once. */
export function* partConcerns(part: PartReport, { isShared }: { isShared: boolean }): Iterable<Finding> {
  const { lostFileCount, onlyHereFileCount, filesProblem } = part;
  if (lostFileCount > 0)
    yield {
      check: "lost-files",
      verdict: "problem",
      count: lostFileCount,
      text: `${counted(lostFileCount, "file is", "files are")} damaged or missing here`,
      remedy: advice("verify", "verify the store to fetch them again"),
    };
  if (say(filesProblem) !== "" && part.store.gate.check("read") === undefined)
    yield {
      check: "files-unknown",
      verdict: "warning",
      text: reason`its files cannot be counted: ${filesProblem}`,
    };
  const elsewhereCount = part.absentFileCount - lostFileCount;
  if (elsewhereCount > 0)
    yield {
      check: "files-elsewhere",
      verdict: "note",
      count: elsewhereCount,
      text: `${counted(elsewhereCount, "file is", "files are")} not on this node, and can be read only while a member with a copy is online`,
    };
  if (isKeptOnlyHere(part))
    yield {
      check: "only-here",
      verdict: "warning",
      text: "no other member keeps this store",
      remedy: reason`on another member, ${advice("choose-children", "choose to fetch it")}`,
    };
  else if (isShared && onlyHereFileCount > 0)
    yield {
      check: "files-only-here",
      verdict: "warning",
      count: onlyHereFileCount,
      text: `${counted(onlyHereFileCount, "file")} may exist only on this node`,
      remedy: reason`${advice("await-copy", "ask a member")} for a second copy`,
    };
}
