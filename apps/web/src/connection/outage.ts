/** Relates errors to the times when the node does not answer, which the connection bar reports. */
import { useNodeStatus } from "../data/queries.ts";

const seenDuringOutage = new WeakSet<object>();

/** Takes an error for which `isAway` holds. Returns "none" if the node has answered all the time. */
export function useOutage(error: object): "none" | "current" | "over" {
  const { error: statusError } = useNodeStatus();
  if (statusError === null) return seenDuringOutage.has(error) ? "over" : "none";
  seenDuringOutage.add(error);
  return "current";
}
