import type { PlainReply } from "./operations.ts";
import type { Problem } from "./types.ts";

/** Lists what a dry run has found. Without `force`, the removal fetches what is at risk, or fails. */
export function lossesIn({ name, warnings, atRisk }: PlainReply<"revoke">, force: boolean): Problem[] {
  if (!force || atRisk.length === 0) return warnings;
  const text = `only ${name} may hold ${atRisk.join(", ")}`;
  return [...warnings, { code: "only-there", data: { member: name }, text, advice: [] }];
}
