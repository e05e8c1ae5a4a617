/** Everything that `lattice` gets from its process. Tests pass their own. */
import type { Readable, Writable } from "node:stream";
import type { SignalName } from "@lattice/system";
import type { NodeAccess } from "./node-access.ts";

export type { SignalName };
export type Environment = Readonly<Record<string, string | undefined>>;

export interface World {
  /** Without the paths of Node and the script. */
  readonly argv: readonly string[];
  /** Why `argv` may differ from what the user has written. */
  readonly argumentProblem?: string | undefined;
  readonly env: Environment;
  readonly input: Readable & { readonly isTTY?: boolean; readonly fd?: number };
  readonly output: Writable & { readonly isTTY?: boolean };
  readonly errors: Writable & { readonly isTTY?: boolean; readonly columns?: number };
  /** Aborts when the reader of the output is gone. */
  readonly unread: AbortSignal;
  /** From now on, errors when writing output are ignored. */
  outliveReader(): void;
  /** Tunes the garbage collector for a node that has started or a long download, if the process is its own. */
  readonly keepHeapSmall?: () => void;
  readonly node: NodeAccess;
  /** Lets a daemon run the simple commands of other processes, if the process is its own. */
  readonly serveCommands?: (dataDirectory: string) => Promise<AsyncDisposable>;
  /** Returns a function that removes the handler. */
  onSignal(name: SignalName, handler: () => void): () => void;
  /** Sends SIGINT to the whole foreground job, like Ctrl-C at a terminal. */
  interrupt(): void;
}
