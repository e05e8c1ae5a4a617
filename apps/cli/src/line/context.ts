/** The context of a command: its session and the options of its line. */
import type { LatticeClient } from "@lattice/rpc";
import type { daemon } from "@lattice/proto";
import type { Output } from "../terminal/output.ts";
import type { Session } from "../session/session.ts";
import type { StreamSource } from "../session/subscriptions.ts";

/** Returns one answer for each prompt. The terminal hides them by default. */
export type Ask = (prompts: readonly string[], options?: { isShown: boolean }) => Promise<readonly string[]>;

export interface Context {
  readonly session: Session;
  readonly output: Output;
  /** Aborts on Ctrl-C. */
  readonly signal: AbortSignal;
  /** Until the result is disposed, Ctrl-C gives the command some seconds to end by itself. */
  readonly allowWindingUp: () => Disposable;
  readonly client: () => Promise<LatticeClient>;
  /** Returns the store given with `--store`, or else the selected one. Throws if there is none. */
  readonly store: () => Promise<daemon.Store>;
  /** The value of `--store` on this line. */
  readonly storeQuery: string | undefined;
  /** Allows reading a store that needs newer software, as it was before. */
  readonly stale: boolean;
  /** Whether a command hides the method with this name. */
  readonly isHidden: (method: string) => boolean;
  /** Prints the items of a stream until it ends. */
  readonly follow: (source: StreamSource) => Promise<void>;
  /** Shows progress on a terminal. `undefined` removes the text. */
  readonly progress: (text: string | undefined) => void;
  /** Undefined without a terminal. */
  readonly ask: Ask | undefined;
  /** Prints help for these words, or else the first steps, or everything. */
  readonly help: (words: readonly string[], options?: { readonly wantsAll?: boolean }) => Promise<void>;
  /** Runs a line in another session. */
  readonly runIn: (session: Session, words: readonly string[]) => Promise<void>;
  /** Calls a method of the store. The first word is its name. */
  readonly callMethod: (words: readonly string[]) => Promise<void>;
}
