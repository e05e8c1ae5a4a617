import { createSocket } from "node:dgram";
import { isIP } from "node:net";
import { LatticeError } from "@lattice/model";
import { DIAL_STAGGER_MS } from "../limits.ts";

/** These errors prove that nobody can answer. Others are local problems and prove nothing. */
const REFUSALS: ReadonlySet<string | undefined> = new Set(["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH"]);
/** Too short for a QUIC packet, so a listening peer ignores it. */
const PROBE = Uint8Array.of(0);

/**
 * Rejects if nobody listens on a UDP port; never resolves. QUIC ignores such reports and waits for its
 * handshake timeout, but the system also gives them to any other socket that is connected to the port. A peer
 * that answers within `DIAL_STAGGER_MS` gets no probe.
 */
export function rejectIfPortRefuses(
  { host, port }: { host: string; port: number },
  signal: AbortSignal,
): Promise<never> {
  return new Promise((_, reject) => {
    const socket = createSocket(isIP(host) === 6 ? "udp6" : "udp4").unref();
    let waitMs = DIAL_STAGGER_MS;
    let timer: NodeJS.Timeout | undefined;
    const askLater = (): void => {
      timer = setTimeout(ask, waitMs).unref();
    };
    const ask = (): void => {
      socket.send(PROBE);
      // The probe is repeated, because the ICMP error that answers it can get lost.
      waitMs *= 2;
      askLater();
    };
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      socket.off("connect", askLater).off("error", onError);
      socket.on("error", () => undefined).close();
    };
    const onError = (cause: NodeJS.ErrnoException): void => {
      end();
      if (!REFUSALS.has(cause.code)) return;
      reject(new LatticeError("unavailable", `no program listens on UDP port ${port} of ${host}`, { cause }));
    };
    socket.once("connect", askLater).once("error", onError);
    signal.addEventListener("abort", end, { once: true });
    socket.connect(port, host);
  });
}
