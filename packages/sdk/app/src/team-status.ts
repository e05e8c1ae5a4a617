/**
 * Computes the value of `team.status`. That is the status of the node, corrected by what only the app
 * knows: the edits that have not reached the node, and the rows that are a problem under the app's schema.
 */
import { problemIn, type StoreStatus } from "@lattice/handle";
import { coded, counted, type Reason } from "@lattice/model";
import { INVALID_ID_COUNT_MAX } from "./limits.ts";
import type { Watched } from "./reading/watched.ts";
import type { TeamStatus } from "./team.ts";

/**
 * The node's status until its first report. It says "member", because any other value would make `team.me` lose its
 * role meanwhile.
 */
export const UNKNOWN_STATUS: StoreStatus = {
  isOnline: false,
  isInSync: false,
  unconfirmedCount: 0,
  unconfirmedFileCount: 0,
  membership: "member",
  isPersistent: false,
  warnings: [],
};

/** The rows of one table that queries have left out, because they fail the schema. */
interface InvalidTable {
  readonly name: string;
  readonly origin: { readonly circleId: string } | undefined;
  readonly problemById: ReadonlyMap<string, string>;
}

interface KnownToApp {
  /** The number of writes that are not on this device's disk yet. */
  readonly unsavedCount: number;
  /** The warnings about rows that have lost their parent, and about circles that are not open. */
  readonly otherProblems: readonly Reason[];
  readonly tables: readonly InvalidTable[];
}

export function teamStatusOf(
  nodeStatus: Watched<StoreStatus>,
  { unsavedCount, otherProblems, tables }: KnownToApp,
): TeamStatus {
  const { value: status, isReady } = nodeStatus.read();
  const { isCurrent } = nodeStatus;
  // After a write, the node's status is outdated for a moment, and may not count that write. Nobody has confirmed it
  // yet, so at least one write counts as unconfirmed. Before the first status, nothing is assumed.
  const unconfirmedCountMin = isReady && !isCurrent ? 1 : 0;
  const unconfirmedCount = Math.max(status.unconfirmedCount, unconfirmedCountMin) + unsavedCount;

  const invalidTables = tables.filter(({ problemById }) => problemById.size > 0);
  // The node sends a problem only for the warnings that have a code or advice, but the app gets one for each.
  const problems = [
    ...status.warnings.map((text) => status.problems?.find((each) => each.text === text) ?? problemIn(text)),
    ...otherProblems.map((each) => problemIn(each)),
    ...invalidTables.map((table) => problemIn(invalidRowsReason(table))),
  ];

  return {
    ...status,
    problems,
    invalidRowCount: invalidTables.reduce((sum, { problemById }) => sum + problemById.size, 0),
    warnings: problems.map(({ text }) => text),
    unconfirmedCount,
    isInSync: status.isInSync && unsavedCount === 0,
    // Here "saved" means that another member or a keeper has confirmed everything. An outdated status cannot show that.
    isSaved:
      isCurrent && status.membership !== "deleted" && unconfirmedCount + status.unconfirmedFileCount === 0,
  };
}

/**
 * An erasure removes the values of deleted rows. An edit that was made at the same time brings such a row back with
 * only the edited fields, so it may fail the schema although no newer app has written it.
 */
function invalidRowsReason({ name: table, origin, problemById }: InvalidTable): Reason {
  const count = problemById.size;
  const [example] = problemById.values();
  // The data of this problem is public, and has the ids as one text, one on each line.
  const ids = [...problemById.keys()].slice(0, INVALID_ID_COUNT_MAX).join("\n");
  const text = `${counted(count, `row of "${table}" is`, `rows of "${table}" are`)} left out (for example, ${example}). A newer version of this app may have written that: reload or update it. If that does not help, as after an erasure or with a new required field, set the fields or delete each row by its id`;
  return coded("invalid-rows", { count, table, ids, ...origin }, text);
}
