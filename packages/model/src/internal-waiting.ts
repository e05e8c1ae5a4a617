/** Waiting for time, for work and for an abort. These files import nothing else, so that small pages can use them. */
export { backOffMs } from "./waiting/back-off.ts";
export { importLateCode } from "./waiting/late-imports.ts";
export { pause } from "./waiting/pause.ts";
export { raceSignal } from "./waiting/race-signal.ts";
export { foregroundTimers, type Timers } from "./waiting/timers.ts";
export { waitAtMost } from "./waiting/wait-at-most.ts";
