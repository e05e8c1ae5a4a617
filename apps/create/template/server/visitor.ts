import type { IncomingMessage } from "node:http";
import { isIP, SocketAddress } from "node:net";

/** Names the sender of a request for a rate limit. All senders without a valid address share one name. */
export function visitorOf({ headers, socket }: IncomingMessage): string {
  // Your proxy adds the last entry, and a visitor can forge all before it.
  const entries = String(headers["x-forwarded-for"] ?? socket.remoteAddress).split(",");
  const entry = entries.at(-1)!.trim();
  // Some proxies add the port, which changes with each connection.
  const address = isIP(entry) ? entry : entry.replace(/^\[|\]?(:\d+)?$/g, "");
  if (isIP(address) === 6) return networkOf(new SocketAddress({ address, family: "ipv6" }).address);
  return isIP(address) ? address : "unknown";
}

/** One customer of a provider can have a whole /48 of the public addresses, which begin with 2 or 3. */
function networkOf(ipv6: string): string {
  if (!/^[23]\w{3}:/.test(ipv6)) return ipv6.replace(/^::ffff:/, "");
  const groups = ipv6.replace("::", ":0:0:").split(":");
  return `${groups.slice(0, 3).join(":")}::/48`;
}
