import type { Upgrader } from "@libp2p/interface";
import type { Libp2p } from "libp2p";

/** The part of libp2p that nodes and pages both have. */
export interface Host {
  readonly libp2p: Pick<Libp2p, "peerId" | "logger" | "getConnections" | "handle" | "stop">;
  readonly upgrader: Pick<Upgrader, "upgradeOutbound">;
}
