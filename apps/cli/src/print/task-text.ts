import type { daemon } from "@lattice/proto";

const STAGES: Readonly<Record<string, string>> = {
  "check-log": "checking the log (1/3)",
  "check-state": "checking the state (2/3)",
  replay: "replaying the log (3/3)",
  copy: "copying the log",
};

/** Describes the progress of a verification or a rebuild in one line. */
export function taskText({ kind, stage, done, total }: daemon.Task): string {
  const percent = total === 0n ? 100n : (100n * done) / total;
  return `store ${kind}: ${STAGES[stage] ?? stage}, ${percent}%`;
}
