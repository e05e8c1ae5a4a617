/** Test doubles. Only tests, benchmarks and the simulator may import them. */
export { MemoryPeers, type Delivery } from "./memory-peers.ts";
