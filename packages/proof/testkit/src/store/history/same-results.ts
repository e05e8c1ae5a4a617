/** Compares the replays of one version with its record, and describes the first difference. */
import { isDeepStrictEqual } from "node:util";
import type { StoreType } from "@lattice/store";
import { ContractViolation } from "../contract-violation.ts";
import type { RecordedVersion } from "./history-file.ts";
import type { RecordedHistory, Replayed } from "./recorded-history.ts";

interface Comparison {
  readonly type: StoreType;
  readonly path: string;
  readonly version: number;
  readonly recorded: RecordedVersion;
  /** One for each recorded history. */
  readonly replays: readonly Replayed[];
  /** The layout in which today's code has replayed them. */
  readonly layout: number;
}

/** Another layout may change rows and the reasons of refusals, as it may on a node. */
export function assertSameResults(comparison: Comparison): void {
  const { type, path, version, recorded, replays, layout } = comparison;
  const hasSameLayout = layout === recorded.layout;
  const fail = (position: number, difference: string, remedy: string): never => {
    throw new ContractViolation(
      `${type.type} gives earlier writes another result. In history ${position + 1} of version ${version} in ${path}, ${difference}\n${remedy}`,
    );
  };
  const unreleased =
    version === type.schema
      ? ` If nobody has used version ${version} yet, delete "${version}" from the file.`
      : "";
  const restore = `Restore the code of version ${version}, and put the change into a new version.${unreleased}`;
  const compare = (
    differenceOf: (replay: Replayed, position: number) => string | undefined,
    remedy: string,
  ) => {
    for (const [position, replay] of replays.entries()) {
      const difference = differenceOf(replay, position);
      if (difference !== undefined) fail(position, difference, remedy);
    }
  };
  const otherValue = ({ read }: Replayed, position: number): string | undefined => {
    if (recorded.read === undefined) return undefined;
    const before = recorded.read[position];
    // Equal rows prove that a further field of the value is no further data.
    if (hasSameLayout ? includes(read, before) : isDeepStrictEqual(read, before)) return undefined;
    return `read gave\n  ${JSON.stringify(before)}\nand now gives\n  ${JSON.stringify(read)}`;
  };
  compare((replay, position) => otherRefusal(recorded.histories[position]!, replay, hasSameLayout), restore);
  compare((replay, position) => {
    if (!hasSameLayout || replay.digest === recorded.histories[position]!.digest) return undefined;
    return (
      otherValue(replay, position) ?? "the writes leave other rows. If only their form differs, raise layout."
    );
  }, restore);
  const renew = `If read shows the same data in another form, delete "read" of version ${version} from the file, and run the test again.`;
  compare(otherValue, hasSameLayout ? renew : `${restore}\n${renew}`);
}

function otherRefusal(
  before: RecordedHistory,
  now: RecordedHistory,
  comparesReasons: boolean,
): string | undefined {
  for (const [index, { op, author, refused: earlier }] of before.writes.entries()) {
    const { refused } = now.writes[index]!;
    if (comparesReasons ? refused === earlier : (refused === undefined) === (earlier === undefined)) continue;
    return `write ${index + 1} by ${author} was ${verdictInWords(earlier)}, and is now ${verdictInWords(refused)}: ${JSON.stringify(op)}`;
  }
  return undefined;
}

function verdictInWords(refused: string | undefined): string {
  return refused === undefined ? "accepted" : `refused (${refused})`;
}

/** Whether two JSON values are equal, except that the objects of the first may have further fields. */
function includes(value: unknown, part: unknown): boolean {
  if (Array.isArray(part))
    return (
      Array.isArray(value) &&
      value.length === part.length &&
      part.every((item, index) => includes(value[index], item))
    );
  if (!isObject(part) || !isObject(value)) return value === part;
  return Object.entries(part).every(([key, field]) => includes(value[key], field));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
