/** The side of the worker: it runs the member for the tab that has started it. */
import { checkType, HANDLE_VERSION } from "@lattice/handle";
import { checkOptions, LatticeError } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { addPolyfills } from "../polyfills.ts";
import { outdatedPage, versionOf } from "../storage/indexed-db.ts";
import { leadHere } from "../tabs/lead-here.ts";
import type { Term } from "../tabs/term.ts";
import { FIRST_NAMED_VERSION } from "../versions/tabs-name.ts";
import type { FromWorker, Start, ToWorker } from "./worker-message.ts";

export interface ServeOptions {
  /** All store types that the pages of this site open, besides `kvstore`. */
  readonly types?: readonly StoreType[] | undefined;
}

/** Call it once in the file that the option `worker` starts. */
export function serve(options: ServeOptions = {}): void {
  addPolyfills();
  checkOptions("serve", options, { types: "array?" });
  if (!("DedicatedWorkerGlobalScope" in globalThis))
    throw new LatticeError(
      "failed-precondition",
      "serve runs only in a worker: start its file with the option worker",
    );
  const { types = [] } = options;
  for (const type of types) checkType(type);
  let term: Term | undefined;
  addEventListener("message", ({ data }: MessageEvent<ToWorker>) => {
    if (data.kind === "start") void start(data, types).then((started) => (term = started));
    else if (data.kind === "close") void term?.close().then(() => post({ kind: "closed" }));
    else term?.receive(data);
    if (data.kind === "ping") post({ kind: "alive" });
  });
  post({ kind: "ready" });
}

async function start(request: Start, types: readonly StoreType[]): Promise<Term | undefined> {
  try {
    if (!(await mayServe(request))) throw outdatedPage("this page and its worker are of different versions");
    const term = await leadHere({
      ...request,
      types,
      send: post,
      onEnd: () => post({ kind: "end" }),
      onStale: (store) => post({ kind: "stale", store }),
      borrowWebRtc: request.hasWebRtc
        ? (address, port) => post({ kind: "dial", address, port: port as MessagePort }, [port as MessagePort])
        : undefined,
    });
    post({ kind: "started", term: term.term, identity: term.identity, types: term.types });
    return term;
  } catch (error) {
    const { code, message, details } = LatticeError.from(error);
    post({ kind: "refused", code, message, details });
    return undefined;
  }
}

/**
 * If the file of the worker keeps its name, a tab from before an update can start the one from after it. A tab that names
 * no version would drop its writes in flight at a refusal, so it is served for as long as the database is its own.
 */
async function mayServe({ version, database }: Start): Promise<boolean> {
  return version === undefined
    ? (await versionOf(database)) < FIRST_NAMED_VERSION
    : version === HANDLE_VERSION;
}

function post(message: FromWorker, transfer: Transferable[] = []): void {
  postMessage(message, { transfer });
}
