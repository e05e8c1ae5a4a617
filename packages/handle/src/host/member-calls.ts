/** The calls that create a team, and that change its members and keepers. A page loads them on first use. */
import {
  changeRole,
  handOver as handOverStore,
  keepWrites as keep,
  revokeDevice,
} from "@lattice/api/internal";
import { parseRole } from "@lattice/kernel";
import type { Argument } from "../calls.ts";
import type { Host } from "./host.ts";
import { tellKeepers } from "./keeper-calls.ts";

export { addDevice, invite } from "./invite.ts";
export { addKeeper, createTeam, keepers, removeKeeper } from "./keeper-calls.ts";

/** A change of a role that takes effect now, and cuts no earlier writes. */
const FROM_NOW = { sinceMs: 0n, keepAdmitted: false, dryRun: false };

export async function setRole(
  host: Host,
  { role, phrase, ...request }: Argument<"setRole">,
  signal: AbortSignal,
): Promise<void> {
  const change = { ...request, ...FROM_NOW, ...given(phrase), force: false };
  await changeRole(host.node, change, { role: parseRole(role), signal });
  await tellKeepers(host, request.store);
}

export async function remove(
  host: Host,
  { phrase, ...request }: Argument<"remove">,
  signal: AbortSignal,
): Promise<void> {
  await changeRole(host.node, { ...request, ...FROM_NOW, ...given(phrase) }, { role: undefined, signal });
  await tellKeepers(host, request.store);
}

export async function removeDevice(
  host: Host,
  { sinceMs, phrase, ...request }: Argument<"removeDevice">,
  signal: AbortSignal,
): Promise<void> {
  const cut = { sinceMs: BigInt(sinceMs), keep: [...request.keep] };
  await revokeDevice(host.node, { ...request, ...FROM_NOW, ...cut, ...given(phrase) }, signal);
  await tellKeepers(host, request.store);
}

export async function keepWrites(host: Host, request: Argument<"keepWrites">): Promise<number> {
  const { kept } = await keep(host.node, { ...request, untilMs: 0n, dryRun: false });
  return kept.stores.reduce((sum, { keptCount }) => sum + keptCount, 0);
}

export async function handOver(host: Host, { phrase, ...request }: Argument<"handOver">): Promise<void> {
  await handOverStore(host.node, { ...request, ...given(phrase), dryRun: false });
  await tellKeepers(host, request.store);
}

function given(phrase: string | undefined): { phrase?: string } {
  return phrase === undefined ? {} : { phrase };
}
