/** The breaches of the laws that do not fail a run: limits that the docs name. Each matches only its own cause. */
import type { Cell } from "../table/cell.ts";
import type { Breach } from "./breach.ts";

interface Exception {
  /** The page that names this limit. */
  readonly docs: string;
  /** A cell that needs the exception. A test fails once it no longer does. */
  readonly example: string;
  /** A year has no cell. */
  readonly matches: (breach: Breach, cell: Cell | undefined) => boolean;
}

export const EXCEPTIONS: Readonly<Record<string, Exception>> = {
  "a lost phrase that keeps its rank": {
    docs: "docs/use/account.md",
    example: "handOver,renewedOwner,only,up,right,command",
    matches: ({ law, cause, device }) =>
      law === 3 && cause === "no advice gets past outranked" && device.human.hasLostPaper === true,
  },
  "a former role from a keeper that does not know of its restore": {
    docs: "docs/run/back-up-a-keeper.md",
    example: "followWarnings,reader,recovered,restored,right,app",
    matches: ({ row }, cell) =>
      cell?.keeper === "restored" &&
      (cell.device === "recovered" || cell.device === "behind" || cell.operation === "recover") &&
      row?.isByFormerWriter === true,
  },
  "a write that a removal or a lower role could not see": {
    docs: "docs/use/teams.md",
    example: "remove,owner,only,up,right,app,heedless",
    matches: ({ law, row }) => law === 4 && row?.isOvertaken === true,
  },
};

/** Returns the name of the exception. */
export function exceptionFor(breach: Breach, cell?: Cell): string | undefined {
  return Object.entries(EXCEPTIONS).find(([, { matches }]) => matches(breach, cell))?.[0];
}
