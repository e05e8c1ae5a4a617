/**
 * A notice of what an action has done, often with Undo. It stays until it is closed or replaced, because people who use
 * a keyboard or a screen reader need time to reach it.
 */
import { useSyncExternalStore } from "react";
import { problemText } from "../connection/call-problem.ts";
import { sentence } from "../text/sentence.ts";
import { Listeners } from "../data/listeners.ts";

export interface Toast {
  readonly text: string;
  readonly action?: { readonly label: string; readonly run: () => Promise<unknown> } | undefined;
  /** The failure that it reports. If the node was unreachable, the toast closes when the node is back. */
  readonly error?: unknown;
  /** Called repeatedly. The toast closes when its cause is gone. */
  readonly isOver?: (() => Promise<boolean>) | undefined;
}

let shown: (Toast & { readonly id: number }) | undefined;
let count = 0;
const listeners = new Listeners();

export function toast(next: Toast): void {
  shown = { ...next, id: ++count };
  listeners.notify();
}

/** Says what a call has done, followed by its warnings. */
export function toastDone(text: string, { warnings }: { readonly warnings: readonly string[] }): void {
  toast({ text: [text, ...warnings.map(sentence)].join(" ") });
}

export function toastProblem(what: string, error: unknown): void {
  toast({ text: `${what}: ${problemText(error)}`, error });
}

/** Does nothing if another toast has replaced that one. */
export function closeToast(id: number): void {
  if (shown?.id !== id) return;
  shown = undefined;
  listeners.notify();
}

export function useToast(): typeof shown {
  return useSyncExternalStore(listeners.subscribe, () => shown);
}
