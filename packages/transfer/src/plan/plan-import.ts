import type { Fault, ImportOptions } from "../options.ts";
import { NO_REVIVALS, type Change, type Checked, type Target } from "../targets/target.ts";
import { numbersLines } from "./columns.ts";
import { decide, STRAY_BASE, type Verdict } from "./decide.ts";
import { doubtsAbout } from "./doubts.ts";
import type { Line } from "./lines.ts";
import { openFile } from "./open-file.ts";
import { decideOthers, type Others } from "./other-rows.ts";
import type { Counts, Plan } from "./plan.ts";
import { readFile, type ReadFile } from "./read-file.ts";
import { joinFaults, notesOf, refusalOf } from "./wording.ts";

const NO_COUNTS: Counts = { added: 0, changed: 0, unchanged: 0, conflicting: 0, deleted: 0 };

/**
 * Compares a file with its target, and asks the store whether it would take the changes. It writes nothing. It throws if
 * the file is refused as a whole. If only lines are invalid, the plan has them as `faults`.
 */
export async function planImport(target: Target, bytes: Uint8Array, given: ImportOptions): Promise<Plan> {
  const file = await readFile(await openFile(target, bytes, given));
  const { options } = file;
  const rules = { ...options, gained: file.gained, schema: file.schema, shape: target.shape };
  const verdicts = file.lines.map((line) => decide(line, rules));
  const own = [
    ...file.faults,
    ...verdicts.flatMap(({ line, fault }) => (fault ? { line, text: fault } : [])),
  ];
  const early = refusedPlan(file, { faults: joinFaults(own), verdicts });
  if (early !== undefined) return early;

  const others = decideOthers(file);
  // The store's advice names the field `new` of its request, which the user knows as an option.
  const wording = { field: (name: string) => (name === "new" ? options.nameOption(name) : name) };
  const allowsNew = options.new === true;
  const checked = await target.check(changesOf(verdicts, others), { allowsNew, wording });
  const faults = joinFaults([...own, ...checked.faults, ...revivedStrays(file.lines, checked)]);
  const late = refusedPlan(file, { faults, verdicts });
  return late ?? (await acceptedPlan(file, { faults, verdicts, checked, others }));
}

interface Judged {
  readonly faults: readonly Fault[];
  readonly verdicts: readonly Verdict[];
}

/** Returns undefined if the faults do not stop the import. */
function refusedPlan(file: ReadFile, judged: Judged): Plan | undefined {
  const { target, sheet, columns, options } = file;
  const mayNumberLines = target.shape === "table" && !columns.isExport && numbersLines(sheet, columns.id);
  const refusal = refusalOf({ ...judged, mayNumberLines }, options);
  if (refusal === undefined) return undefined;
  return {
    ...NO_REVIVALS,
    changes: [],
    counts: NO_COUNTS,
    conflicts: [],
    faults: judged.faults,
    refusal,
    notes: file.notes,
    warnings: [],
    addsLinesWithoutId: false,
    columns: undefined,
  };
}

async function acceptedPlan(
  file: ReadFile,
  judged: Judged & { checked: Checked; others: Others },
): Promise<Plan> {
  const { faults, checked, others } = judged;
  const { target, sheet, columns, options } = file;
  const invalid = new Set(faults.map(({ line }) => line));
  const verdicts = judged.verdicts.filter(({ line }) => !invalid.has(line));
  const lines = file.lines.filter(({ number }) => !invalid.has(number));
  const changes = changesOf(verdicts, others);
  // The check has also counted the rows of lines that are now left out.
  const added = new Set(changes.flatMap(({ id }) => [id, target.ownPrefix + id]));
  const revived = checked.revived.filter((id) => added.has(id));

  const mayRepeatRows =
    sheet.format === "csv" && target.shape !== "log" && !columns.isExport && !options.addAll;
  return {
    changes,
    counts: countsOf(verdicts, others.deletions),
    conflicts: verdicts.flatMap(({ conflicts }) => conflicts ?? []),
    faults,
    refusal: undefined,
    notes: [
      ...file.notes,
      ...notesOf(verdicts, target.shape, options),
      ...(target.shape === "table" && faults.length === 0 ? others.notes : []),
    ],
    warnings: mayRepeatRows ? await doubtsAbout({ ...file, lines }) : [],
    revivedCount: checked.revivedCount - checked.revived.length + revived.length,
    revived,
    lostFields: checked.lostFields,
    addsLinesWithoutId:
      !columns.isExport && lines.some(({ standing, row }) => standing === "unnamed" && !row),
    columns: sheet.format === "csv" ? [...columns.fields.keys()].filter((name) => name !== "id") : undefined,
  };
}

function changesOf(verdicts: readonly Verdict[], { deletions }: Others): Change[] {
  return [...verdicts.flatMap(({ change }) => change ?? []), ...deletions];
}

/** A stray line with the id of a deleted row is not a copy with a new id, so it must not bring that row back. */
function revivedStrays(lines: readonly Line[], checked: Checked): Fault[] {
  const revived = new Set(checked.revived);
  const strays = lines.filter(({ standing, id }) => standing === "stray" && revived.has(id!));
  return strays.map(({ number }) => ({ line: number, text: STRAY_BASE }));
}

function countsOf(verdicts: readonly Verdict[], deletions: readonly Change[]): Counts {
  const counts = { ...NO_COUNTS, deleted: deletions.length };
  for (const { change, conflicts = [] } of verdicts)
    if (change !== undefined) counts[change.kind === "add" ? "added" : "changed"]++;
    else counts[conflicts.length > 0 ? "conflicting" : "unchanged"]++;
  return counts;
}
