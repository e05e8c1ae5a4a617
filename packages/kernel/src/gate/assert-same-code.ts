import { blockError } from "./block-error.ts";
import type { Gate } from "./gate.ts";

/** Throws if the store is paused because its code gives earlier writes other results. Outdated code passes. */
export function assertSameCode(gate: Gate): void {
  const block = gate.find("needs-update");
  if (block?.cause === "changed-code") throw blockError(block);
}
