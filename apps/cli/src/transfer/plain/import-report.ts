/** Tells the user what the import of one JSON Lines or CSV file finds and changes. */
import { counted } from "@lattice/model";
import {
  listChanges,
  shownText,
  textOfConflict,
  type Counts,
  type Outcome,
  type Plan,
} from "@lattice/transfer";
import type { CommandArguments } from "../../commands/command.ts";
import type { Context } from "../../line/context.ts";
import { quoteWord } from "../../line/quote.ts";
import { escapeText } from "../../print/text.ts";
import type { PlainFile } from "../format.ts";
import { changeLines, jsonOfChange, jsonOfConflict } from "./show-changes.ts";
import type { OpenStore } from "./open-store.ts";

/** `--skip-invalid` lists all invalid lines, and `--json` all conflicts. */
const LISTED_COUNT_MAX = 20;
const NAMED_COUNT_MAX = 3;

export class ImportReport {
  readonly #output: Context["output"];
  readonly #args: CommandArguments;
  readonly #job: PlainFile & { store: OpenStore };

  constructor(output: Context["output"], args: CommandArguments, job: PlainFile & { store: OpenStore }) {
    this.#output = output;
    this.#args = args;
    this.#job = job;
  }

  showPlan({ notes, faults, warnings }: Plan): void {
    for (const text of notes) this.#note(text);
    const listed = this.#args.has("skip-invalid") ? faults : faults.slice(0, LISTED_COUNT_MAX);
    for (const { line, text } of listed) this.warn(`line ${line}: ${text}`);
    for (const text of warnings) this.warn(text);
  }

  /** Browsers and file managers number the copies of a file, as in `people (2)`. */
  noteTableName(): void {
    if (this.#args.value("table") !== undefined) return;
    const original = /^(.+?) ?\(\d+\)$/.exec(this.#job.store.target.name)?.[1];
    const advice = original
      ? `for "${original}", pass --table ${quoteWord(original)}`
      : "--table chooses another";
    this.#note(`the table is named like the file; ${advice}`);
  }

  showOutcome(plan: Plan, outcome: Outcome): void {
    const { shape } = this.#job.store.target;
    if (plan.revivedCount > 0) this.#warnOfRevived(plan);
    this.#warnOfConflicts(outcome);
    if (this.#output.json) return;
    const listed = this.#args.has("dry-run") ? listChanges(outcome.done, { ...plan, shape }) : [];
    const summary = escapeText(this.#summary(outcome.counts, plan.faults.length));
    this.#output.lines([summary, ...changeLines(listed, { counts: outcome.counts, shape })]);
  }

  showDocument(plan: Plan, { counts, conflicts, done }: Outcome, revertCommand: string | undefined): void {
    if (!this.#output.json) return;
    const { file, format, store } = this.#job;
    const { shape, name } = store.target;
    this.#output.document({
      file: file.path,
      format,
      store: store.id,
      total_count: validCount(counts),
      written_count: this.#args.has("dry-run") ? 0 : counts.added + counts.changed,
      invalid_count: plan.faults.length,
      ...(shape === "table" && { table: name }),
      added_count: counts.added,
      changed_count: counts.changed,
      unchanged_count: counts.unchanged,
      ...(this.#args.has("delete-others") && { deleted_count: counts.deleted }),
      changes: listChanges(done, { ...plan, shape }).map((change) => jsonOfChange(change, shape)),
      ...(conflicts.length > 0 && { conflicts: conflicts.map((each) => jsonOfConflict(each, shape)) }),
      ...(revertCommand !== undefined && { revert_command: revertCommand }),
    });
  }

  warn(text: string): void {
    this.#output.warn(`${this.#job.file.name}: ${text}`);
  }

  /** Programs need to know about guesses too, so with `--json` a note becomes a warning. */
  #note(text: string): void {
    this.#output.noteMore(`${this.#job.file.name}: ${text}`);
  }

  /** A row that comes back has only the values of its line. */
  #warnOfRevived({ revivedCount, revived, lostFields }: Plan): void {
    const isDryRun = this.#args.has("dry-run");
    const isTable = this.#job.store.target.shape === "table";
    const ids = revived.slice(0, NAMED_COUNT_MAX).map((id) => (isTable ? id : shownText(id)));
    const what = counted(revivedCount, isTable ? "deleted row" : "deleted key");
    const effect = `this ${isDryRun ? "would bring" : "has brought"} back ${what} (${ids.join(", ")}${revivedCount > ids.length ? ", …" : ""})`;
    const fields = lostFields.map((name) => `"${name}"`).join(", ");
    const steps = isDryRun ? 'run "restore"' : 'take the import back, and run "restore"';
    const loss = `, without the earlier values of ${fields}; to keep those, ${steps} before you import`;
    this.warn(lostFields.length === 0 ? effect : effect + loss);
  }

  #warnOfConflicts({ conflicts }: Outcome): void {
    const { shape } = this.#job.store.target;
    for (const each of conflicts.slice(0, LISTED_COUNT_MAX)) this.warn(textOfConflict(each, shape));
    const moreCount = conflicts.length - LISTED_COUNT_MAX;
    // A dry run cannot know who will overtake the import.
    const flags = conflicts.some(({ kind }) => kind === "row-overtaken") ? "--json" : "--dry-run --json";
    if (moreCount > 0) this.warn(`${counted(moreCount, "more conflict")}; ${flags} lists all`);
  }

  #summary(counts: Counts, invalidCount: number): string {
    const { file, store } = this.#job;
    const isTable = store.target.shape === "table";
    const isDryRun = this.#args.has("dry-run");
    const total = validCount(counts);
    const what = isTable ? counted(total, "row") : counted(total, "entry", "entries");
    const place = isTable ? ` into ${store.target.name}` : "";
    const details = counts.added === total && !isDryRun ? "" : ` (${detailsOf(counts)})`;
    const skipped = invalidCount === 0 ? "" : `, without ${counted(invalidCount, "invalid line")}`;
    const others = counted(counts.deleted, "other row");
    const deletion = this.#args.has("delete-others") ? `, and delete${isDryRun ? "" : "d"} ${others}` : "";
    return `${isDryRun ? "would import" : "imported"} ${what} from ${file.name}${place}${details}${skipped}${deletion}`;
  }
}

/** Counts all valid lines, even those that need no write. */
function validCount({ added, changed, unchanged, conflicting }: Counts): number {
  return added + changed + unchanged + conflicting;
}

function detailsOf({ added, changed, unchanged, conflicting }: Counts): string {
  const inConflict = conflicting === 0 ? "" : `, ${conflicting} in conflict`;
  return `${added} new, ${changed} changed, ${unchanged} unchanged${inConflict}`;
}
