import { readFileSync } from "node:fs";

/**
 * Returns the bytes that the loopback interface has carried, including headers and the traffic of other
 * processes.
 */
export function readNetworkBytes(): number {
  const line = readFileSync("/proc/net/dev", "utf8")
    .split("\n")
    .find((text) => text.trim().startsWith("lo:"));
  return Number(line?.trim().split(/\s+/)[9] ?? 0);
}
