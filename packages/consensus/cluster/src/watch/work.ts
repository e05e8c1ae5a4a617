/**
 * The cost of serving watches, which bounds each step. It is counted instead of timed, so that tests can rely on it. The
 * unit is the cost of offering an event to a watch.
 */
import type { KeyEvent } from "./key-event.ts";

/** About two milliseconds. */
export const STEP_WORK = 16_000;
/** For moving a watch to another scan, or for starting to read the history. */
export const MOVE_WORK = 32;
/** For a response, without its bytes. */
export const RESPONSE_WORK = 32;
const READ_WORK = 16;

export function workOfReading({ sizeBytes }: KeyEvent): number {
  return READ_WORK + workOfCopying(sizeBytes);
}

export function workOfCopying(bytes: number): number {
  return bytes >>> 7;
}
