import { partitionPoint } from "@lattice/model/internal/partition-point";

/** Returns how many numbers are at most `max`. */
export function countUpTo(sorted: readonly number[], max: number): number {
  return partitionPoint(0, sorted.length, (at) => sorted[at]! <= max);
}
