/** Opens or creates a log in a directory. */
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { LatticeError } from "@lattice/model";
import { system } from "@lattice/system";
import { toLatticeError } from "./fault.ts";
import { SEGMENT_BYTES_DEFAULT } from "./limits.ts";
import { RaftLog } from "./raft-log.ts";
import { recoverLog, type RecoveredLog } from "./recover-log.ts";
import { listSegments, SegmentFiles, segmentPath } from "./segment-files.ts";

export interface OpenRaftLogOptions {
  /**
   * Created if it does not exist. The caller must make sure that nothing else uses it, nor another process.
   */
  readonly directory: string;
  /** The size of new segments, a multiple of 512. Default: 16 MiB. */
  readonly segmentBytes?: number;
  /** Called after each sync of new entries, with the time that it took. */
  readonly onSync?: (durationMs: number) => void;
  /**
   * Calls `begin` soon. Writes until then share a sync. Default: `setImmediate`. A caller that groups its writes itself
   * can use `queueMicrotask`, but must then let the event loop run between them.
   */
  readonly schedule?: (begin: () => void) => void;
}

/**
 * Opens the log, or rejects with `corrupt` and the position of the damage. It never opens a log that has lost
 * durable data: a member that forgets its vote or its entries could violate the guarantees of Raft.
 */
export async function openRaftLog(options: OpenRaftLogOptions): Promise<RaftLog> {
  const {
    directory,
    segmentBytes = SEGMENT_BYTES_DEFAULT,
    onSync = () => {},
    schedule = setImmediate,
  } = options;
  try {
    const made = mkdirSync(directory, { recursive: true });
    if (made !== undefined) system.sync(dirname(made));
    const recovered = recover(directory);
    return await goOn(recovered, { directory, segmentBytes, onSync, schedule });
  } catch (error) {
    throw toLatticeError(error, directory);
  }
}

async function goOn(recovered: RecoveredLog, options: Required<OpenRaftLogOptions>): Promise<RaftLog> {
  const files = new SegmentFiles({ ...options, current: recovered.end });
  try {
    const { segmentBytes, schedule } = options;
    const log = new RaftLog({ recovered, disk: files, segmentBytes, schedule });
    files.secure(recovered.end);
    await files.removeNow(recovered.removable);
    return log;
  } catch (error) {
    await files.close();
    throw error;
  }
}

function recover(directory: string): RecoveredLog {
  try {
    return recoverLog(listSegments(directory));
  } catch (error) {
    if (!(error instanceof LatticeError) || error.code !== "corrupt") throw error;
    const file = segmentPath(directory, Number(error.details["segment"]));
    throw new LatticeError("corrupt", `${file} is damaged (${error.message}); ${WHAT_TO_DO}`, {
      details: { ...error.details, file },
      cause: error,
    });
  }
}

const WHAT_TO_DO =
  "nothing was changed: remove this member from its cluster and add it again with an empty directory, " +
  "or restore a snapshot if it is the only member; an older copy of its directory can lose acknowledged writes";
