/**
 * Writes the lines of a log without ever blocking the process. Lines wait in memory for an output that is slow. If too
 * many wait, or the output fails, they are dropped, and the log says so when it works again.
 */
import { constants, writeFile } from "node:fs";
import { Writable } from "node:stream";
import { foregroundTimers, waitAtMost } from "@lattice/model/internal/waiting";

export type WriteLine = (line: string) => void;
/** Returns the line that reports dropped lines. */
export type DroppedLine = (text: string) => string;

const WAITING_BYTES_MAX = 1 << 20;
/** How long the end of the process waits for its logs. */
const FLUSH_MS_MAX = 2_000;
/** Without `O_NONBLOCK`, a named pipe that nobody reads would hold a thread. */
export const APPEND = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK;

/** Node takes flags as a number too, although its types do not say so. */
const APPENDING = { flag: APPEND as unknown as string };

const unwritten = new Set<Promise<void>>();

/** Node writes to files and terminals synchronously, so a stalled disk or Ctrl-S would stop the process. */
export function streamOutput(
  stream: Writable & { readonly isTTY?: boolean },
  dropped: DroppedLine,
): WriteLine {
  const { fd, _handle: handle } = stream as { fd?: unknown; _handle?: { setBlocking?(is: boolean): void } };
  // There is no public way to do this. A thread that waits for a terminal would keep the process from ending.
  if (stream.isTTY === true) handle?.setBlocking?.(false);
  const isFile = typeof fd === "number" && !("connect" in stream);
  return isFile ? fileOutput(fd, dropped) : boundedOutput(stream, dropped);
}

/** A path is opened for each write, which lets logrotate move the file. `failed` gets what could not be written. */
export function fileOutput(file: string | number, dropped: DroppedLine, failed?: WriteLine): WriteLine {
  let lostCount = 0;
  const stream = new Writable({
    decodeStrings: false,
    writev(chunks, done) {
      const text = chunks.map(({ chunk }) => chunk as string).join("");
      writeFile(file, notice(lostCount, dropped) + text, APPENDING, (error) => {
        lostCount = error === null ? 0 : lostCount + chunks.length;
        if (error !== null) failed?.(text.trimEnd());
        done();
      });
    },
  });
  return boundedOutput(stream, dropped);
}

function boundedOutput(stream: Writable, dropped: DroppedLine): WriteLine {
  let lostCount = 0;
  return (line) => {
    if (stream.writableLength > WAITING_BYTES_MAX) {
      lostCount += 1;
      return;
    }
    const text = `${notice(lostCount, dropped)}${line}\n`;
    lostCount = 0;
    const written = new Promise<void>((resolve) => stream.write(text, () => resolve()));
    unwritten.add(written);
    void written.then(() => unwritten.delete(written));
  };
}

function notice(lostCount: number, dropped: DroppedLine): string {
  return lostCount === 0
    ? ""
    : `${dropped(`the log's output was blocked or full; lines lost: ${lostCount}`)}\n`;
}

/** Resolves when all logs are written, or after a short time if an output is blocked. */
export async function flushLogs(): Promise<void> {
  if (unwritten.size > 0) await withinFlushTime(Promise.all(unwritten));
}

export async function withinFlushTime(written: Promise<unknown>): Promise<void> {
  await waitAtMost(foregroundTimers, FLUSH_MS_MAX, written);
}
