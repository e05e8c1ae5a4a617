import { freePorts } from "../../../packages/testkit/src/clusters/free-ports.ts";
import type { Seat } from "../../../packages/testkit/src/clusters/server-program.ts";

/** Ports for a member. No other test gets them, not even while the member is stopped. */
export async function freeSeat(name: string): Promise<Seat> {
  const [clientPort, peerPort] = [await freePort(), await freePort()];
  return { name, clientPort, peerPort, peerPortSeen: peerPort };
}

export async function freePort(): Promise<number> {
  const [port] = await freePorts(1);
  return port!;
}
