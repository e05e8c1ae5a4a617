/**
 * Gives the calls of a short program the members as they are now, and not as they were in its last run.
 *
 * A program that ends at its first error never syncs. So a refusal by an outdated role would repeat in every run.
 */
import { untilFirstSync } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { CallName, Handlers } from "../../calls.ts";
import { openedStore } from "../find-store.ts";
import type { Host } from "../host.ts";

type Naming = string | { readonly store?: string; readonly parent?: string };
type Handler = (argument: Naming, signal: AbortSignal) => Promise<unknown>;

const READS_MEMBERS = ["members", "invites"] satisfies CallName[];

/** The methods of a store's type are missing here, because they always wait for the first sync. */
const NEEDS_ROLE = [
  "operate",
  "invite",
  "uninvite",
  "setRole",
  "remove",
  "removeDevice",
  "handOver",
  "keepWrites",
  "addKeeper",
  "removeKeeper",
  "createChild",
  "ensureChild",
  "putChunk",
  "putFile",
  "prune",
  "upgrade",
] satisfies CallName[];

export function withCurrentMembers(host: Host, handlers: Handlers): Handlers {
  const reads = READS_MEMBERS.map((name) => [name, afterFirstSync(host, handlers[name] as Handler)]);
  const changes = NEEDS_ROLE.map((name) => [name, againWithNewRole(host, handlers[name] as Handler)]);
  return { ...handlers, ...Object.fromEntries([...reads, ...changes]) } as Handlers;
}

function afterFirstSync(host: Host, handler: Handler): Handler {
  return async (argument, signal) => {
    await untilRootSynced(host, argument);
    return await handler(argument, signal);
  };
}

/** Only a refusal waits, so that an allowed call works at once, also offline. A refused one has changed nothing. */
function againWithNewRole(host: Host, handler: Handler): Handler {
  return async (argument, signal) => {
    try {
      return await handler(argument, signal);
    } catch (error) {
      if (LatticeError.from(error).code !== "permission-denied") throw error;
      const refusedRole = rootOf(host, argument)?.roster.roleOf();
      await untilRootSynced(host, argument);
      if (rootOf(host, argument)?.roster.roleOf() === refusedRole) throw error;
      return await handler(argument, signal);
    }
  };
}

async function untilRootSynced(host: Host, argument: Naming): Promise<void> {
  const root = rootOf(host, argument);
  // This fails only for a copy that a join has not completed, whose members are still worth showing.
  if (root !== undefined) await untilFirstSync(host.node, root)?.catch(() => undefined);
}

/** Undefined for a call of the whole node. */
function rootOf(host: Host, argument: Naming): Store | undefined {
  const store = typeof argument === "string" ? argument : (argument.store ?? argument.parent);
  try {
    return store === undefined ? undefined : host.node.rootOf(openedStore(host, store));
  } catch {
    // The handler itself reports a store that is not open.
    return undefined;
  }
}
