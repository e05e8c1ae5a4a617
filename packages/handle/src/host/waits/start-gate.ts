/** Holds calls back while a node starts. A read of one team waits only for that team, and any other call for all stores and the network. */
import { idText } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { CallName } from "../../calls.ts";

export interface GatedCall {
  readonly name: string;
  readonly argument: unknown;
  readonly isWrite?: boolean | undefined;
}

type Naming = string | { readonly store?: string; readonly parent?: string } | undefined;

const NEEDS_ONE_TEAM: readonly string[] = [
  "find",
  "list",
  "findChild",
  "findData",
  "firstSync",
  "handOn",
  "watchMembers",
  "watchHoldings",
  "watchKeepers",
  "watchNotices",
  "watchCircles",
  "call",
  "subscribe",
] satisfies CallName[];

export class StartGate {
  /** A read must not overtake a write. */
  #hasWrite = false;

  /** Undefined if there is no need to wait. */
  whenReady(node: NodeCore, { name, argument, isWrite = false }: GatedCall): Promise<void> | undefined {
    this.#hasWrite ||= isWrite;
    const naming = !this.#hasWrite && NEEDS_ONE_TEAM.includes(name) ? (argument as Naming) : undefined;
    let store = typeof naming === "string" ? naming : (naming?.store ?? naming?.parent);
    if (name === "find" && naming !== undefined) store ??= onlyRootOf(node);
    return store === undefined ? node.whenStarted() : node.whenFamilyOpen(store);
  }
}

/** The id of the team that a call without a name means. Undefined if there is none, or a choice. */
function onlyRootOf(node: NodeCore): string | undefined {
  const [first, ...others] = node.entries().filter(({ row }) => row.parentHash === undefined);
  return first && others.length === 0 ? idText(first.row.id) : undefined;
}
