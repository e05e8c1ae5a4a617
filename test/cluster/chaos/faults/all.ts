import { compact, moveLeader, replaceMember } from "./administration.ts";
import { bridge, clientsAway, isolate, oneWay, reset } from "./connections.ts";
import { fullDisk } from "./disks.ts";
import type { Fault } from "./fault.ts";
import { flipLog, flipRunningState, flipSnapshot, flipState } from "./flipped-bits.ts";
import { huge, hugeAlone } from "./huge-requests.ts";
import { unmount, wipe } from "./lost-directories.ts";
import { kill, killAll, pause, stop } from "./processes.ts";
import { slowDisk, slowProcessor, stalledDisk } from "./sickness.ts";

export const allFaults: readonly Fault[] = [
  kill,
  killAll,
  stop,
  pause,
  slowDisk,
  stalledDisk,
  slowProcessor,
  isolate,
  oneWay,
  bridge,
  clientsAway,
  reset,
  fullDisk,
  unmount,
  wipe,
  flipLog,
  flipState,
  flipRunningState,
  flipSnapshot,
  moveLeader,
  compact,
  huge,
  hugeAlone,
  replaceMember,
];
