/**
 * Decides which cuts of a child store count (weaver.md §7). Core.
 *
 * A revocation in the root names the member's last valid writes in the root only. Each child store has a log of its own,
 * so an admin writes a `Cut` into each child to draw the same line there.
 *
 * A cut counts if its author was an admin when it wrote the cut, which can depend on other cuts. So the cuts of present
 * admins are judged first, and then those of former admins by rank. If several admins write a cut for one revocation, a
 * write counts if any of the cuts includes it. So an admin whose copy is behind erases nothing.
 */
import { bytesKey, compareBytes, equalBytes } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isSoundCut, type Ancestry } from "./ancestry.ts";
import type { SystemOpAt } from "./apply-op.ts";
import { NONCE_BYTES } from "./limits.ts";
import { mayAdminister, type RoleSource } from "./roles.ts";
import { compareRanks, rankOf, roleOfSystemOp, withCuts, type Rank, type Standing } from "./standing.ts";

export interface SettledCuts {
  /** By the name of the revocation. */
  readonly cuts: ReadonlyMap<string, weaver.CutRow>;
  /** Has the id of each cut that counts. */
  readonly verdicts: ReadonlyMap<string, "">;
}

/** `ops` must be in the order of their ids. Those that a snapshot covers must count. */
export function settleCuts(ops: readonly SystemOpAt[], roles: RoleSource, ancestry: Ancestry): SettledCuts {
  const cuts = new Map<string, weaver.CutRow>();
  const verdicts = new Map<string, "">();
  const { covered = [], open = [] } = Object.groupBy(ops, ({ id }) =>
    ancestry.isCovered?.(id) === true ? "covered" : "open",
  );
  // The tips of a covered cut are covered too, so it keeps none of the writes in the log.
  for (const { op, ...by } of covered) {
    const name = op.op.oneofKind === "cut" && bytesKey(op.op.cut.revocation);
    if (name) cuts.set(name, extend(cuts.get(name), [], by));
  }
  const authors = [...Map.groupBy(open, ({ author }) => bytesKey(author)).values()].flatMap((written) => {
    const standing = roles.standingOf?.(written[0]!.author);
    return standing === undefined || standing.terms.length === 0 ? [] : { standing, written };
  });
  for (const { standing, written } of authors.sort((a, b) => compareAuthors(b.standing, a.standing))) {
    const here = withCuts(standing, (name) => cuts.get(bytesKey(name)));
    for (const {
      id,
      author,
      op: { op },
    } of written) {
      if (op.oneofKind !== "cut" || !countsAsCut({ ...op.cut, id }, here, ancestry)) continue;
      const { revocation, tips } = op.cut;
      const kept = ancestry.uncovered?.(id, tips) ?? tips;
      cuts.set(bytesKey(revocation), extend(cuts.get(bytesKey(revocation)), kept, { id, author }));
      verdicts.set(bytesKey(id), "");
    }
  }
  return { cuts, verdicts };
}

/** `standing` is that of its author, which must be an admin, and must not choose its own cut. */
export function countsAsCut(
  { id, revocation, tips }: weaver.Cut & Pick<SystemOpAt, "id">,
  standing: Standing,
  ancestry: Ancestry,
): boolean {
  if (revocation.length !== NONCE_BYTES || !isSoundCut(ancestry, id, tips)) return false;
  if (standing.revocations.some((each) => equalBytes(each, revocation))) return false;
  return mayAdminister(roleOfSystemOp(standing, ancestry.positionOf(id)));
}

function compareAuthors(a: Standing, b: Standing): number {
  const isAdmin = (standing: Standing): number => Number(mayAdminister(rankOf(standing).role));
  return isAdmin(a) - isAdmin(b) || compareRanks(bestGrant(a), bestGrant(b));
}

function bestGrant({ terms }: Standing): Rank {
  return terms.reduce((best, term) => (compareRanks(term, best) > 0 ? term : best));
}

function extend(
  cut: weaver.CutRow | undefined,
  tips: readonly Uint8Array[],
  { id, author }: Omit<SystemOpAt, "op">,
): weaver.CutRow {
  return {
    tips: distinct([...(cut?.tips ?? []), ...tips]),
    kept: [],
    by: distinct([...(cut?.by ?? []), author]),
    id: cut?.id ?? id,
  };
}

export function distinct(items: readonly Uint8Array[]): Uint8Array[] {
  return [...new Map(items.map((item) => [bytesKey(item), item])).values()].sort(compareBytes);
}
