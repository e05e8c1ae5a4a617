/** Formats times and durations. */
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "@lattice/model/internal/time-units";

/** Returns the local time, such as `2026-11-30 14:03:22`. Empty for 0, which means never. */
export function timeText(ms: number): string {
  if (ms === 0) return "";
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return String(ms);
  const two = (part: number): string => String(part).padStart(2, "0");
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

/** Returns the local time, such as `14:03:22`. */
export function clockText(ms: number): string {
  return timeText(ms).slice(11);
}

/** Returns a text such as `12 s ago` or `in 6 days`. */
export function agoText(ms: number, nowMs: number): string {
  if (ms === 0) return "never";
  const elapsedMs = nowMs - ms;
  if (elapsedMs < 0) return elapsedMs > -SECOND_MS ? "just now" : `in ${durationText(-elapsedMs)}`;
  return elapsedMs < 2 * SECOND_MS ? "just now" : `${durationText(elapsedMs)} ago`;
}

/** Uses the largest unit that fits: `45 s`, `3 min`, `2 h`, `5 days`. */
export function durationText(ms: number): string {
  if (ms < MINUTE_MS) return `${Math.max(0, Math.floor(ms / SECOND_MS))} s`;
  if (ms < HOUR_MS) return `${Math.floor(ms / MINUTE_MS)} min`;
  if (ms < DAY_MS) return `${Math.floor(ms / HOUR_MS)} h`;
  const days = Math.floor(ms / DAY_MS);
  return days === 1 ? "1 day" : `${days} days`;
}
