/** The calls that change who is a member. A page loads them on first use. */
import { changeRole, handOver as handOverStore, revokeDevice } from "@lattice/api/internal";
import { parseRole } from "@lattice/kernel";
import type { Argument } from "../calls.ts";
import type { Host } from "./host.ts";

export { addDevice, invite } from "./invite.ts";

/** A change of a role that takes effect now, and cuts no earlier writes. */
const FROM_NOW = { sinceMs: 0n, keepAdmitted: false, dryRun: false };

export async function setRole(
  { node }: Host,
  { role, phrase, ...request }: Argument<"setRole">,
  signal: AbortSignal,
): Promise<void> {
  const change = { ...request, ...FROM_NOW, ...given(phrase), force: false };
  await changeRole(node, change, { role: parseRole(role), signal });
}

export async function remove(
  { node }: Host,
  { phrase, ...request }: Argument<"remove">,
  signal: AbortSignal,
): Promise<void> {
  await changeRole(node, { ...request, ...FROM_NOW, ...given(phrase) }, { role: undefined, signal });
}

export async function removeDevice(
  { node }: Host,
  { sinceMs, keep, phrase, ...request }: Argument<"removeDevice">,
  signal: AbortSignal,
): Promise<void> {
  const cut = { sinceMs: BigInt(sinceMs), keep: [...keep] };
  await revokeDevice(node, { ...request, ...FROM_NOW, ...cut, ...given(phrase) }, signal);
}

export async function handOver({ node }: Host, { phrase, ...request }: Argument<"handOver">): Promise<void> {
  await handOverStore(node, { ...request, ...given(phrase), dryRun: false });
}

function given(phrase: string | undefined): { phrase?: string } {
  return phrase === undefined ? {} : { phrase };
}
