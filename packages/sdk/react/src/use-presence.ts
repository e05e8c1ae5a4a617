import type { Live } from "@lattice/app";
import { useEffect, useRef } from "react";
import { useLatest } from "./use-latest.ts";
import { useSnapshot } from "./use-live.ts";

interface WithPresence<State, Others> {
  readonly presence: Live<Others>;
  readonly setPresence: (state: State | undefined) => void;
}

/** For each team, the states of the mounted components, in the order in which they were set. */
const statesOf = new WeakMap<object, Map<object, unknown>>();

/**
 * Shows `state` to the others while the component is mounted, and returns theirs. Without a state, it only reads. A tab has
 * one state: if several components give one, the latest counts.
 */
export function usePresence<State, Others>(
  team: WithPresence<State, Others>,
  state?: NoInfer<State>,
): Others {
  const owner = useRef(undefined);
  const latest = useLatest(state);
  const json = JSON.stringify(state);
  useEffect(() => {
    if (latest.current === undefined) return undefined;
    team.setPresence(latest.current);
    const states = statesOf.get(team) ?? new Map<object, unknown>();
    statesOf.set(team, states.set(owner, latest.current));
    return () => {
      states.delete(owner);
      // A changed state is set before this runs, so the others never see this tab go in between.
      queueMicrotask(() => team.setPresence([...states.values()].at(-1) as State | undefined));
    };
  }, [team, owner, latest, json]);
  return useSnapshot(team.presence).value;
}
