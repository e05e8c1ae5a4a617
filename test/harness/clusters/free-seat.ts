import type { Seat } from "../../../packages/proof/testkit/src/clusters/server-program.ts";
import { freePort } from "../free-port.ts";

/** Ports for a member. */
export async function freeSeat(name: string): Promise<Seat> {
  const clientPort = await freePort();
  const peerPort = await freePort();
  return { name, clientPort, peerPort, peerPortSeen: peerPort };
}
