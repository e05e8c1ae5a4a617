import type { ReactNode } from "react";
import type { Search } from "../data/use-search.ts";
import { countOf } from "../text/numbers.ts";
import { Button } from "./button.tsx";
import { Problem } from "./notice.tsx";

interface SearchStatusProps {
  readonly search: Search<unknown>;
  /** The matches that the view shows. */
  readonly count: number;
  readonly nouns: readonly [one: string, many: string];
}

/** Says how far a search has come, and stops or continues it. */
export function SearchStatus({ search, count, nouns }: SearchStatusProps): ReactNode {
  const { state, searchedCount, error, stop, goOn } = search;
  const matches = countOf(count, "match", "matches");
  const progress = `${matches} so far, after ${countOf(searchedCount, ...nouns)}.`;
  const text = {
    running: `Searching… ${progress}`,
    resting: progress,
    done: count === 0 ? `No ${nouns[0]} matches.` : `${matches}.`,
  }[state];
  return (
    <>
      <Problem what="The search failed" error={error} />
      <div className="search-status">
        <span className="muted" role="status" aria-busy={state === "running"}>
          {text}
        </span>
        {state !== "done" && (
          <Button onClick={state === "running" ? stop : goOn}>
            {state === "running" ? "Stop" : "Find more"}
          </Button>
        )}
      </div>
    </>
  );
}
