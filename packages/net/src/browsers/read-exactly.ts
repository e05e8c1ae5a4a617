import type { Readable } from "node:stream";

const EVENTS = ["readable", "end", "close"];

/** Leaves the rest in the stream. Rejects if the stream ends before. */
export function readExactly(stream: Readable, count: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const look = (): void => {
      const bytes = count === 0 ? Buffer.alloc(0) : (stream.read(count) as Buffer | null);
      if (bytes === null && stream.readable) return;
      for (const event of EVENTS) stream.off(event, look);
      if (bytes?.length === count) resolve(bytes);
      else reject(new Error("the stream has ended early"));
    };
    for (const event of EVENTS) stream.on(event, look);
    look();
  });
}
