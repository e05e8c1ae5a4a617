/** A group of parts that many features need together. Their options extend it. */
import type { Clock } from "@lattice/model";
import type { StoreCatalog } from "../stores/store-catalog.ts";
import type { Connector } from "./connector.ts";

/** The parts of a node with which a feature finds stores and uses their sessions. */
export interface SessionPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly connector: Connector;
}
