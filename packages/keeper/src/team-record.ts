/** All that a keeper knows of a team while it is closed. */
import { toHex } from "@lattice/model";
import type { Grant } from "./accounts/grant.ts";

export interface TeamRecord {
  /** The genesis hash of the root, in hex. */
  readonly id: string;
  readonly grant: Grant;
  /** The genesis hashes of all its stores, in hex. */
  readonly stores: readonly string[];
  /** See `passOf`. */
  readonly passes: readonly string[];
  /** Its share of the account's quota. */
  readonly bytes: number;
  /** While it is set, `stores`, `passes` and `bytes` may be behind. A crash leaves it set. */
  readonly isOpen: boolean;
  /** Who has added the team, in hex, until its log has named this keeper. */
  readonly registrant?: string | undefined;
  /** Since when its log says that this keeper is removed, or that the root is destroyed. */
  readonly releasedMs?: number | undefined;
  /** What was spent of each allowance on one day; see `Allowances`. */
  readonly excess?: { readonly day: number; readonly byDevice: Readonly<Record<string, number>> } | undefined;
  /** That of the root, in hex, from which a lost log begins again. */
  readonly genesis?: { readonly body: string; readonly signature: string } | undefined;
  /** The keys of its members, in hex, who may send that log. */
  readonly members?: readonly string[] | undefined;
  /** When all its files were last read. */
  readonly scrubbedMs?: number | undefined;
  /** Since when it lacks what damage has taken. */
  readonly damagedMs?: number | undefined;
  /** Since when it is whole again, until its damaged files are deleted. */
  readonly healedMs?: number | undefined;
  /** Whether its logs were sound when they got their checksums. */
  readonly isChecked?: boolean | undefined;
  /** Whether it has archives or files that will be deleted, for which it must open even if no member comes. */
  readonly hasLeftovers?: boolean | undefined;
  /** The accounts of its people that the keeper holds at its cost. */
  readonly guests?: readonly Seat[] | undefined;
  /** It is an account without a token, and `grant` is that of a team which has it as a guest. */
  readonly isGuest?: boolean | undefined;
  /** Since when no team has it as a guest. */
  readonly hostlessMs?: number | undefined;
  /** Undefined if no device has a push subscription. */
  readonly pushDuty?: PushDuty | undefined;
  /** The `activeMs` of its last closing by a process that had push on. */
  readonly pushedMs?: number | undefined;
  /** When it was last open. */
  readonly activeMs: number;
}

/** `owed` means that the team has closed before it had delivered all pushes. */
export type PushDuty = "subscribed" | "owed";

/**
 * Whether a closed team must open for its pushes, even if no member comes. A crash leaves its record open. A process without
 * push may have taken notices, which nobody has read since.
 */
export function mayOwePushes({ pushDuty, isOpen, pushedMs, activeMs }: TeamRecord): boolean {
  return pushDuty === "owed" || (pushDuty === "subscribed" && (isOpen || pushedMs !== activeMs));
}

/** Each person of a team has one. */
export interface Seat {
  /** The first key of the person, in hex. */
  readonly person: string;
  /** The id of the guest. */
  readonly id: string;
  /** Whether the person is a member. A cut can undo a removal, so the seat stays. */
  readonly isPresent: boolean;
}

/** The ids of the guests that a team pays for: those of its members, while it uses this keeper. */
export function guestsOf(record: TeamRecord): string[] {
  if (certainReleaseMs(record) !== undefined) return [];
  return (record.guests ?? []).flatMap(({ id, isPresent }) => (isPresent ? id : []));
}

/** Damage may have taken the write that names this keeper, so a release after it counts only once the team is whole. */
export function certainReleaseMs({ releasedMs, damagedMs = Infinity }: TeamRecord): number | undefined {
  return releasedMs !== undefined && releasedMs < damagedMs ? releasedMs : undefined;
}

/**
 * The time from which an ending releases a team whose log has a gap. The gap may hide the write that has undone the
 * ending, so members get the whole time to send that: an earlier ending counts from the damage, and a later one is not
 * certain.
 */
export function releaseDespiteDamageMs(endedMs: number, damagedMs: number): number {
  return Math.max(endedMs, damagedMs - 1);
}

/** An identity, the id of an invite or the tag of a recovery key lets its holder open a closed team. The team then checks it in full. */
export function passOf(bytes: Uint8Array): string {
  return toHex(bytes.subarray(0, 8));
}

export function mayOpen({ isOpen, passes }: TeamRecord, shown: readonly Uint8Array[]): boolean {
  return isOpen || shown.some((each) => passes.includes(passOf(each)));
}
