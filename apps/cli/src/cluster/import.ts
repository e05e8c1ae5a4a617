/** Moves a running etcd into the cluster. */
import type { ImportEvent, ImportOptions } from "@lattice/cluster";
import { counted, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { clientOptions, tlsOf } from "./client.ts";
import { listOf, userOfWord } from "./endpoint-words.ts";
import { withLatticeErrors } from "./errors.ts";

const REDRAWN_EVERY_MS = 250;
/** Without a terminal, each report is a line. */
const LOGGED_EVERY_MS = 10_000;

export async function runImport(context: Context, args: CommandArguments): Promise<void> {
  const options = importOptions(context, args);
  const { abortImport, importEtcd } = await import("@lattice/cluster");
  try {
    if (args.has("abort")) {
      await withLatticeErrors(() => abortImport(options));
      show(context, { kind: "aborted" }, "the import is aborted, and the cluster has no keys");
      return;
    }
    const { revision } = await withLatticeErrors(() => importEtcd(options));
    const text = `switched at revision ${revision}: point the clients to the cluster and stop etcd now`;
    show(context, { kind: "switched", revision }, text);
  } catch (error) {
    if (!context.signal.aborted) throw error;
    throw new LatticeError("cancelled", "stopped before the end: run the same command to continue", {
      cause: error,
    });
  } finally {
    context.session.options.console.progress(undefined);
  }
}

function importOptions(context: Context, args: CommandArguments): ImportOptions {
  const endpoints = listOf(args.value("from") ?? "");
  if (endpoints.length === 0) throw new UsageError("--from is required: the client address of etcd");
  if (args.has("switch") && args.has("abort")) throw new UsageError("use only one of --switch and --abort");
  const target = clientOptions(context, args);
  const user = userOfWord(args.value("from-user") ?? context.session.options.env["LATTICE_FROM_USER"]);
  return {
    source: { endpoints, user, tls: tlsOf(args, endpoints, "from-"), timeoutMs: target.timeoutMs },
    target,
    switches: args.has("switch"),
    skipsHashCheck: args.has("skip-hash-check"),
    onEvent: reporter(context, args.has("switch")),
    signal: context.signal,
  };
}

function reporter(context: Context, switches: boolean): (event: ImportEvent) => void {
  const { console } = context.session.options;
  let shownMs = performance.now();
  return (event) => {
    if (event.kind === "warning") return context.output.warn(event.text);
    const text = textOf(event, switches);
    if (!("bytes" in event || "sourceRevision" in event)) return show(context, event, text);
    if (performance.now() - shownMs < (console.isTerminal ? REDRAWN_EVERY_MS : LOGGED_EVERY_MS)) return;
    shownMs = performance.now();
    if (console.isTerminal) console.progress(text);
    else show(context, event, text);
  };
}

function textOf(event: Exclude<ImportEvent, { kind: "warning" }>, switches: boolean): string {
  switch (event.kind) {
    case "downloading":
      return `downloading a snapshot: ${counted(event.bytes, "byte")}`;
    case "copying":
    case "following":
      return `${event.kind}: revision ${event.revision} of ${event.sourceRevision}`;
    case "copied":
      return `copied up to revision ${event.revision}`;
    case "caught-up":
      return `caught up at revision ${event.revision}${switches ? "" : "; following until you run it with --switch"}`;
    case "verified":
      return `hashes are equal at revision ${event.revision}`;
    case "fenced":
      return `etcd refuses writes after revision ${event.revision}`;
  }
}

function show({ output }: Context, document: Readonly<Record<string, string | number>>, text: string): void {
  if (output.json) output.document(document);
  else output.line(text);
}
