/** Checks the address at which a process of a fleet listens, and which the other processes dial. */
import { LatticeError } from "@lattice/model";

/** A server can listen on these, but they name no machine that others could dial. */
const WILDCARD_HOSTS: ReadonlySet<string> = new Set(["0.0.0.0", "[::]", "[::ffff:0:0]"]);

export function checkPeerAddress({ host, port }: { host: string; port: number }): void {
  // The others dial a URL. That also gives each address one spelling, such as 0.0.0.0 for 0.
  const url = URL.parse(`https://${host.includes(":") ? `[${host}]` : host}:${port}`);
  if (url !== null && !WILDCARD_HOSTS.has(url.hostname)) return;
  throw new LatticeError(
    "invalid-argument",
    `other processes cannot reach ${host} on port ${port}: give the private address of this machine as its peer address`,
  );
}
