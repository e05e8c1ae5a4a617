import { readFileSync } from "node:fs";
import { toHex, type Random } from "@lattice/model";

/** Returns an id that changes each time the machine starts; on every call if the system has no such id. */
export function bootId(random: Random): string {
  try {
    return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    return `unknown-${toHex(random.bytes(8))}`;
  }
}
