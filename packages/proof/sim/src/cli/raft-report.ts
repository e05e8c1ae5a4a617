/** The figures of a search of simulated clusters. */
import { HOUR_MS } from "@lattice/model/internal/time-units";
import type { RaftOutcome } from "../raft/simulate-raft.ts";
import { countsText, type Totals } from "./totals.ts";

const DEEDS: ReadonlySet<string> = new Set(["write", "read", "change", "transfer", "snapshot"]);

export type RaftFigures = Pick<RaftOutcome, "eventCount" | "simulatedMs" | "settledAfter" | "counts">;

export function raftReport(totals: Totals<RaftFigures>): string[] {
  const hours = totals.sum(({ simulatedMs }) => simulatedMs) / HOUR_MS;
  const { median, max } = totals.spread(({ settledAfter }) => settledAfter);
  return [
    `${hours.toFixed(1)} simulated hours, ${totals.sum(({ eventCount }) => eventCount)} events`,
    `${totals.count("entries committed")} entries committed, ${totals.count("answers")} requests answered, ` +
      `${totals.count("refused")} rejected, ${totals.count("unknown")} with unknown outcome; ${totals.count("messages")} messages, ` +
      `${totals.count("messages lost")} lost, ${totals.count("messages doubled")} duplicated`,
    `${totals.count("action change")} membership changes, ${totals.count("action transfer")} leadership transfers requested`,
    `faults: ${countsText(totals.named("action ").filter(([name]) => !DEEDS.has(name)))}`,
    ...historyLines(totals),
    `recovered within ${median.toFixed(1)} election timeouts (median), ${max.toFixed(1)} at most`,
  ];
}

/** Only whole servers have their histories checked. */
function historyLines(totals: Totals<RaftFigures>): string[] {
  const linearizable = totals.count("history linearizable");
  const unknown = totals.count("history unknown");
  if (linearizable + unknown === 0) return [];
  return [
    `${linearizable} histories are linearizable, ${unknown} took too long to check`,
    `${totals.count("leases renewed")} leases granted or renewed; ${totals.count("leases expired")} expired`,
    `${totals.count("store answers")} calls of the hosted store answered; ${totals.count("store ops overtaken")} ops overtaken`,
    `${totals.count("members restored")} members restored from old copies, and ${totals.count("members restored unseen")} more beside stale voters`,
    `${totals.count("majorities wiped")} majorities wiped, ${totals.count("survivors damaged")} of them with a damaged survivor`,
  ];
}
