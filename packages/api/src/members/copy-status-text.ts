/** Words for the copy status of a member or a keeper. Each text completes a sentence that starts with its name. */
import { counted, durationText } from "@lattice/model";
import type { CopyStatus } from "@lattice/node";

const NAMED_STORE_COUNT_MAX = 3;

/** A member gives a stranger no reason, so this names the possible ones. */
export const REFUSES_DEVICE =
  "refuses this device (it has no copy of the store, has not heard of this device yet, or you were removed)";

/** Such as "lacks 12 writes, last seen 3 days ago". */
export function copyStatusText(copyStatus: CopyStatus, nowMs: number): string {
  return [copyText(copyStatus), ...(copyStatus.isOnline ? [] : [lastSeenText(copyStatus, nowMs)])].join(", ");
}

/** A member without a session may still be online for others, so this does not call it offline. */
export function lastSeenText({ activeMs }: CopyStatus, nowMs: number): string {
  return activeMs === 0 ? "never seen" : `last seen ${durationText(Math.max(0, nowMs - activeMs))} ago`;
}

export function copyText(copyStatus: CopyStatus): string {
  const { verdict, isAbsent, lackedCount, hasOwnWrites, lackedFileCount, apart } = copyStatus;
  if (verdict === "complete") return "has everything";
  if (isAbsent) return "does not keep this store";
  if (lackedCount === undefined && apart.length === 0) return "cannot confirm (no receipt yet)";
  const stores = [
    ...listed("does not keep", copyStatus.notKept),
    ...listed("has not confirmed", copyStatus.unconfirmed),
  ];
  const writes = lackedCount
    ? [`lacks ${counted(lackedCount, "write")}`]
    : stores.length + apart.length > 0
      ? []
      : // This node may have lost writes that the receipt names, so that it cannot tell which of its writes they follow.
        [hasOwnWrites ? "has every write of this node's copy" : "has not confirmed your latest write"];
  const files =
    lackedFileCount > 0 && verdict !== "unknown" ? [`may lack ${counted(lackedFileCount, "file")}`] : [];
  return [...writes, ...stores, ...files, ...obstacleTexts(copyStatus)].join(", ");
}

/** For the list of keepers, which says what they lack of all stores. */
export function keeperText(copyStatus: CopyStatus): string {
  const { verdict, unheldCount, lackedFileCount, unchecked } = copyStatus;
  const lacked = [
    ...(unheldCount > 0 ? [counted(unheldCount, "write")] : []),
    ...(lackedFileCount > 0 ? [counted(lackedFileCount, "file")] : []),
  ];
  if (verdict === "unchecked") return `unknown: this node cannot check ${storesText(unchecked)}`;
  if (lacked.length === 0) return copyText(copyStatus);
  return [
    `lacks ${lacked.join(" and ")}`,
    ...obstacleTexts({ ...copyStatus, isFull: false }),
    ...(copyStatus.outage === undefined ? [] : [`because ${copyStatus.outage}`]),
  ].join(", ");
}

function obstacleTexts({ verdict, apart, unchecked, isFull, outage }: CopyStatus): string[] {
  return [
    ...listed("is on another checkpoint of", apart),
    ...(isFull && verdict === "behind"
      ? [outage ? `takes nothing, because ${outage}` : "has a full quota"]
      : []),
    ...listed("may lack", unchecked).map((text) => `${text}, which this node cannot check`),
  ];
}

function listed(verb: string, paths: readonly string[]): string[] {
  return paths.length === 0 ? [] : [`${verb} ${storesText(paths)}`];
}

function storesText(paths: readonly string[]): string {
  return paths.length > NAMED_STORE_COUNT_MAX
    ? `${paths.length} child stores`
    : paths.map((path) => `"${path}"`).join(" and ");
}
