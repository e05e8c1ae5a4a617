import type { ReactNode } from "react";
import { agoText, timeText } from "../text/times.ts";
import { useNow } from "./use-now.ts";

interface AgoProps {
  readonly ms: number;
  /** Whether to show it as past even if it is dated slightly ahead, as a revocation can be. */
  readonly isPast?: boolean;
}

/** Shows how long ago something was, with the exact time as a tooltip. */
export function Ago({ ms, isPast = false }: AgoProps): ReactNode {
  const now = useNow();
  if (ms === 0) return <span className="muted">never</span>;
  return (
    <time dateTime={isoText(ms)} title={timeText(ms)}>
      {agoText(isPast ? Math.min(ms, now) : ms, now)}
    </time>
  );
}

export function Time({ ms }: { readonly ms: number }): ReactNode {
  return <time dateTime={isoText(ms)}>{timeText(ms)}</time>;
}

function isoText(ms: number): string | undefined {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString();
}
