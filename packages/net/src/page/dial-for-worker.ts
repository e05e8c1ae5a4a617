import { nextAbort, SEED_BYTES, systemRandom } from "@lattice/model";
import { Cancellation } from "../cancellation.ts";
import type { BytePort } from "./byte-port.ts";
import { PageHost } from "./page-host.ts";
import { dial } from "./webrtc.ts";

/** Passes bytes between a gateway and the port, until either ends. They are encrypted, and the worker has the key. */
export async function dialForWorker(address: string, port: BytePort, signal: AbortSignal): Promise<void> {
  using call = new Cancellation({ parents: [signal] });
  port.addEventListener("message", ({ data }) => data === "end" && call.abort());
  port.start();
  const stream = await dial(new PageHost(systemRandom.bytes(SEED_BYTES)), address, call.signal);
  port.addEventListener("message", ({ data }) => {
    if (typeof data !== "string" && stream.status === "open") stream.send(data);
  });
  stream.addEventListener("message", ({ data }) => port.postMessage(data.slice()));
  stream.addEventListener("close", () => call.abort());
  port.postMessage("open");
  if (!call.signal.aborted) await nextAbort(call.signal);
  stream.abort(new Error("the worker has ended the connection"));
}
