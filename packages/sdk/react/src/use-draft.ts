/** Holds text that is not in a row yet. Another member's change can unmount any form, so its own state is no safe place. */
import type { AppSchema, Team } from "@lattice/app";
import { useSyncExternalStore } from "react";

/** Drafts stay in memory, because they may be private, and must not outlast a sign-out. */
const draftsByTeam = new WeakMap<object, Map<string, string>>();
const listeners = new Set<() => void>();

/**
 * Like `useState("")`, but the text stays while the team is open, also if the component unmounts. Components that use
 * the same name share the text.
 *
 * @example
 * ```tsx
 * import { useDraft, useTeam } from "@lattice/react";
 *
 * function NewComment({ task }: { task: string }) {
 *   const [text, setText] = useDraft(useTeam(app), `comment ${task}`);
 *   return <input aria-label="Comment" value={text} onChange={(event) => setText(event.target.value)} />;
 * }
 * ```
 */
export function useDraft<Schema extends AppSchema>(
  team: Team<Schema>,
  name: string,
): [text: string, setText: (text: string) => void] {
  const read = (): string => draftsByTeam.get(team)?.get(name) ?? "";

  function write(text: string): void {
    const drafts = draftsByTeam.get(team) ?? new Map<string, string>();
    draftsByTeam.set(team, drafts);
    if (text === "") drafts.delete(name);
    else drafts.set(name, text);
    for (const listener of listeners) listener();
  }

  return [useSyncExternalStore(subscribe, read, read), write];
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
