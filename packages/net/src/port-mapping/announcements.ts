/** Routers with PCP or NAT-PMP announce a restart or a new outside address (RFC 6886 §3.2.1, RFC 6887 §14.1.3). */
import { createSocket } from "node:dgram";
import type { UdpAddress } from "./gateway.ts";

const GROUP: UdpAddress = { host: "224.0.0.1", port: 5350 };
const ANSWER = 128;
/** The epoch counts whole seconds, and packets can be late. */
const SLACK_MS = 3_000;

/** Calls `onAnnouncement` once for each event, although a router repeats its announcement. */
export function watchAnnouncements(
  onAnnouncement: (router: string) => void,
  group: UdpAddress = GROUP,
): Disposable {
  // A router may announce in both protocols by turns.
  const latest = new Map<boolean, { startedMs: number; about: string }>();
  // Without announcements, the next renewal repairs the mapping.
  const socket = createSocket({ type: "udp4", reuseAddr: true }).on("error", () => undefined);
  socket.on("message", (packet, { address }) => {
    if (packet.length < 12 || packet[1] !== ANSWER) return;
    const isPcp = packet[0] !== 0;
    const startedMs = Date.now() - 1000 * packet.readUInt32BE(isPcp ? 8 : 4);
    const about = isPcp ? address : `${address} ${packet.readUInt32BE(8)}`;
    const last = latest.get(isPcp);
    if (about !== last?.about || Math.abs(startedMs - last.startedMs) > SLACK_MS) onAnnouncement(address);
    latest.set(isPcp, { startedMs, about });
  });
  socket.bind({ address: group.host, port: group.port, exclusive: true }).unref();
  return { [Symbol.dispose]: () => void socket.close() };
}
