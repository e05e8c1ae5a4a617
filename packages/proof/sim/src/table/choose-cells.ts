/** Lists the cells of the table, and chooses the few that CI runs. */
import { LatticeError } from "@lattice/model";
import { Prng } from "../prng.ts";
import {
  hasNewPhrase,
  hasPasskey,
  HEEDLESS,
  isOut,
  nameOf,
  SITUATIONS,
  valuesOf,
  type Cell,
} from "./cell.ts";
import { OPERATIONS } from "./operations/all-operations.ts";
import { ON_CIRCLES } from "./operations/on-circles.ts";
import { ON_NOTICES } from "./operations/on-notices.ts";

/** These cells have shown a fault that needs more than two of their values. */
const ONCE_BROKEN: readonly string[] = [
  "join,removed,secondRuns,up,right,app",
  "signOut,writer,only,down,right,app",
  "followWarnings,renewed,behind,up,right,app",
  "followWarnings,writer,recovered,up,boundPasskey,app",
  "signOut,writer,only,up,deletedPasskey,app",
  "addPasskey,writer,only,up,right,app",
  "deleteAccount,renewed,only,up,right,app",
  "signOut,reader,only,up,right,app",
  "deleteAccount,reader,only,up,right,app",
  "export,removed,recovered,up,right,app",
  "deleteAccount,removed,recovered,up,right,app",
  "import,owner,only,none,wrong,command",
  "handOver,renewedOwner,only,up,right,command",
  "leave,renewedOwner,only,up,right,app",
  "signOut,writer,only,restored,right,app",
  "followWarnings,reader,recovered,restored,right,app",
  "deleteAccount,renewedOwner,behind,replaced,earlier,app",
];

/** CI has time for only these cells of the operations on circles. Most people are refused, so pairs would seldom get further. */
const OF_CIRCLES: readonly string[] = [
  "addToCircle,owner,only,up,passkey,app",
  "addToCircle,renewedOwner,recovered,down,right,command",
  "addToCircle,writer,only,up,right,app",
  "removeFromCircle,owner,only,up,right,app",
  "removeFromCircle,owner,only,restored,right,command",
  "removeFromCircle,removed,only,none,right,command",
  "removeOnlyHolder,owner,only,up,right,app",
  "removeOnlyHolder,owner,only,none,right,command",
  "writeInCircle,readmitted,only,up,passkey,app",
  "writeInCircle,renewed,behind,up,right,command",
  "writeInCircle,reader,only,down,right,app",
  "clearCircle,owner,only,down,right,app",
  "clearCircle,owner,only,none,right,command",
  "clearCircle,writer,only,up,right,command",
  "unlockCircles,writer,secondOff,up,passkey,app",
  "unlockCircles,renewed,recovered,up,right,app",
  "unlockCircles,reader,secondOff,down,right,command",
  "unlockCircles,owner,secondOff,up,wrong,command",
];

/** CI runs only these cells of the operations on notices. */
const OF_NOTICES: readonly string[] = [
  "notify,writer,only,down,right,app",
  "notify,removed,only,up,right,command",
  "askForPush,reader,only,up,right,app",
];

/** CI runs these cells of the fourth law. Each operation ends a run, a copy, a key or a role. */
const OF_HEEDLESS_PEOPLE: readonly string[] = [
  "runJob,writer,only,up,right,app,heedless",
  "runJob,owner,only,none,right,command,heedless",
  "runJob,writer,only,down,right,app,heedless",
  "signOut,writer,only,up,right,app,heedless",
  "signOut,owner,secondRuns,down,right,app,heedless",
  "signOut,writer,only,restored,right,app,heedless",
  "leave,writer,only,up,right,app,heedless",
  "leave,writer,only,down,right,command,heedless",
  "leave,writer,secondRuns,none,right,command,heedless",
  "leaveAsDevice,writer,secondOff,up,right,command,heedless",
  "deleteAccount,writer,only,up,right,app,heedless",
  "deleteAccount,writer,only,down,right,command,heedless",
  "removeDevice,owner,secondRuns,up,right,app,heedless",
  "remove,owner,only,none,right,command,heedless",
  "setRole,owner,only,none,right,app,heedless",
  "handOver,owner,secondRuns,up,right,command,heedless",
  "removeKeeper,owner,only,up,right,app,heedless",
  "newPhrase,writer,secondOff,up,right,app,heedless",
];

/** Each of these is close to another value. CI has time only for their cells above, and soak tries the rest. */
const VARIANTS: ReadonlySet<string> = new Set(["renewedOwner", "boundPasskey", "deletedPasskey"]);

/** Six values make this many pairs. */
const PAIRS_OF_CELL = 15;

let possibleCells: readonly Cell[] | undefined;

export function allCells(): readonly Cell[] {
  return (possibleCells ??= listCells());
}

function listCells(): Cell[] {
  let cells: object[] = [false, true].flatMap((isHeedless) =>
    Object.keys(OPERATIONS).map((operation) => ({ operation, isHeedless })),
  );
  for (const [name, values] of Object.entries(SITUATIONS))
    cells = cells.flatMap((cell) => values.map((value) => ({ ...cell, [name]: value })));
  return (cells as Cell[]).filter(isPossible);
}

function isPossible(cell: Cell): boolean {
  const { takesPhrase = false, appliesTo } = OPERATIONS[cell.operation]!;
  // Somebody who cannot write has nothing to lose, and a secret that is not right only gets a refusal.
  if (cell.isHeedless && (isOut(cell) || cell.secret !== "right")) return false;
  if (hasPasskey(cell) && (cell.edge === "command" || cell.keeper === "none")) return false;
  // An app asks only its present keeper for a passkey's account, and somebody without a team has none there.
  if (hasPasskey(cell) && cell.keeper === "replaced" && isOut(cell)) return false;
  if (cell.secret === "earlier" && !hasNewPhrase(cell)) return false;
  // A passkey changes what is saved, so it matters to every operation. The other secrets matter only if they are given.
  if (!takesPhrase && !hasPasskey(cell) && cell.secret !== "right") return false;
  return appliesTo?.(cell) ?? true;
}

/**
 * The cells that have all these values, which are separated by commas. A cell is heedless only if they say so. Throws
 * `invalid-argument` if there is none.
 */
export function cellsWith(values: string): Cell[] {
  const wanted = values.split(",");
  const cells = allCells().filter(
    (cell) =>
      cell.isHeedless === wanted.includes(HEEDLESS) &&
      wanted.every((value) => valuesOf(cell).includes(value)),
  );
  if (cells.length > 0) return cells;
  const known = [Object.keys(OPERATIONS), ...Object.values(SITUATIONS), [HEEDLESS]].map((each) =>
    each.join(" "),
  );
  throw new LatticeError(
    "invalid-argument",
    `no cell has "${values}": give at most one value of each line\n${known.join("\n")}`,
  );
}

/** Each two values that can meet do so in one of these cells. The choice is greedy, prefers cheap cells, and is always the same. */
export function coveringCells(): Cell[] {
  const candidates = new Prng(0n)
    .shuffled(allCells().filter(isPaired))
    .toSorted((a, b) => costOf(a) - costOf(b))
    .map((cell) => ({ cell, openPairs: pairsOf(cell) }));
  const chosen = ONCE_BROKEN.map((name) => candidates.find(({ cell }) => nameOf(cell) === name)!.cell);
  const met = new Set(chosen.flatMap(pairsOf));
  // The number of a cell's open pairs only falls, so one pass for each number finds the best cells in turn.
  for (let wanted = PAIRS_OF_CELL; wanted > 0; wanted--)
    for (const each of candidates) {
      if (each.openPairs.length >= wanted) each.openPairs = each.openPairs.filter((pair) => !met.has(pair));
      if (each.openPairs.length < wanted) continue;
      chosen.push(each.cell);
      for (const pair of each.openPairs) met.add(pair);
    }
  return [...chosen, ...[...OF_CIRCLES, ...OF_NOTICES, ...OF_HEEDLESS_PEOPLE].flatMap(cellsWith)];
}

/** Roughly how much a situation adds to the time of a cell. */
function costOf({ device, keeper, edge }: Cell): number {
  const ofDevice = { only: 0, recovered: 1, secondOff: 2, secondRuns: 3, behind: 4 }[device];
  return ofDevice + (keeper === "restored" || keeper === "replaced" ? 2 : 0) + (edge === "app" ? 1 : 0);
}

/** The pairs of values that CI must try. */
export function pairsOf(cell: Cell): string[] {
  if (!isPaired(cell)) return [];
  const values = valuesOf(cell).filter((value) => !VARIANTS.has(value));
  return values.flatMap((one, at) => values.slice(at + 1).map((other) => `${one} ${other}`));
}

/** CI runs only a chosen few of the other cells. */
function isPaired({ operation, isHeedless }: Cell): boolean {
  return !isHeedless && !(operation in ON_CIRCLES) && !(operation in ON_NOTICES);
}
