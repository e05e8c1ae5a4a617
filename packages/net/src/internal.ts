/** The network in memory. Unlike the main entry, this leads no bundler to libp2p. */
export { MemoryNetwork } from "./memory/memory-network.ts";
