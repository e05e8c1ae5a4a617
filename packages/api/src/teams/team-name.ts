/** A team has one name. Calls about its data that give that name go to the child with the data. An id always means one store. */
import { idText } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";
import type { CallContext, Handlers, ServiceHandlers } from "@lattice/rpc";

const ABOUT_DATA = [
  ["describe", "call", "subscribe", "pipeline", "callAt", "restore", "revert", "explain", "holders"],
  ["putChunk", "putFile", "readFile", "listFiles", "freeFiles", "dropFiles", "checkFiles"],
  ["prune", "erase", "keepArchives"],
].flat();

type Handler = (request: { readonly store: string }, context: CallContext) => unknown;

export function withTeamNames<Client>(
  node: Node,
  { service, methods }: ServiceHandlers<Client>,
): ServiceHandlers<Client> {
  const handlers = { ...methods } as Record<string, Handler | undefined>;
  for (const name of ABOUT_DATA) {
    const run = handlers[name];
    if (run === undefined) continue;
    handlers[name] = (request, context) => {
      const data = dataOfName(node, request.store);
      return run(data === undefined ? request : { ...request, store: idText(data.row.id) }, context);
    };
  }
  return { service, methods: handlers as Handlers<Client> };
}

/** Undefined for any other text. The call then reports what is wrong with that. */
export function dataOfName(node: Node, text: string): Entry | undefined {
  try {
    // Most programs give ids, and a search for a name reads every store's.
    if (/^[\da-f]{8}-[\da-f-]{27}$/.test(text)) return undefined;
    const entry = node.resolve(text);
    const data = node.dataChildOf(entry);
    return data && node.storeName(entry) === text.trim() ? data : undefined;
  } catch {
    return undefined;
  }
}
