/**
 * How a command hands itself over to the daemon, which has its code loaded already. Both sides are the same program, so
 * nothing here is promised to others.
 *
 *   daemon   hello: which program it is
 *   command  request; later a signal, or that nobody reads the output
 *   daemon   output and errors, then the exit code
 *
 * A frame is kind u8 ‖ length u32 ‖ bytes. This file and client.ts must load fast, so they import only from Node and the basics of `system`.
 */
import { statSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import process from "node:process";

export const Kind = { hello: 1, request: 2, signal: 3, unread: 4, output: 5, errors: 6, exit: 7 } as const;

export interface Request {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly isTerminal: { readonly input: boolean; readonly output: boolean; readonly errors: boolean };
  readonly columns: number | undefined;
}

const HEADER_BYTES = 5;

export function relayPath(dataDirectory: string): string {
  return join(dataDirectory, "command.sock");
}

/** Changes when the program is updated. It has the time zone too, because output may have local times. */
export function programName(): string {
  const { ino, mtimeMs } = statSync(process.argv[1]!);
  return JSON.stringify([ino, mtimeMs, process.env["TZ"]]);
}

export function frameOf(kind: number, content: string | Uint8Array = ""): Buffer {
  const frame = Buffer.concat([Buffer.alloc(HEADER_BYTES, kind), Buffer.from(content)]);
  frame.writeUInt32BE(frame.length - HEADER_BYTES, 1);
  return frame;
}

export function readFrames(socket: Socket, onFrame: (kind: number, content: Buffer) => void): void {
  let pieces: Buffer[] = [];
  let missingBytes = HEADER_BYTES;
  socket.on("data", (piece: Buffer) => {
    pieces.push(piece);
    missingBytes -= piece.length;
    // Joining after each piece would copy a large frame many times.
    if (missingBytes > 0) return;
    let pending = Buffer.concat(pieces);
    while (pending.length >= frameBytes(pending)) {
      const frame = pending.subarray(0, frameBytes(pending));
      pending = pending.subarray(frame.length);
      onFrame(frame[0]!, frame.subarray(HEADER_BYTES));
    }
    pieces = [pending];
    missingBytes = frameBytes(pending) - pending.length;
  });
}

/** The size of the frame that begins here, as far as it is known. */
function frameBytes(start: Buffer): number {
  return HEADER_BYTES + (start.length < HEADER_BYTES ? 0 : start.readUInt32BE(1));
}
