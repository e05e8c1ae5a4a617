/** Test doubles. Only tests, benchmarks and the simulator may import them. */
export { MemoryPeers, type Delivery, type MemoryMember, type MemoryPeersOptions } from "./memory-peers.ts";
