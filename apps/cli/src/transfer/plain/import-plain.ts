/**
 * Imports *plain* files, which are JSON Lines or CSV and not signed exports, into the selected store. `@lattice/transfer`
 * decides what changes. This file reads the input, and prints the result.
 */
import { counted, LatticeError } from "@lattice/model";
import {
  applyPlan,
  assertFileSize,
  planImport,
  type Conflict,
  type Outcome,
  type Plan,
} from "@lattice/transfer";
import type { CommandArguments } from "../../commands/command.ts";
import type { Context } from "../../line/context.ts";
import type { PlainFile } from "../format.ts";
import { importOptions } from "./import-options.ts";
import { ImportReport } from "./import-report.ts";
import { openStore, type OpenStore } from "./open-store.ts";
import { tellWayBack } from "./way-back.ts";

const CUT_OFF_WARNING =
  "no other member is connected, so lines without an id are compared only with this node's rows; if another device has imported some of them, they become second rows or hide its edits: sync before such an import";

/** A conflict fails the command only at its end, so that the later files are imported too. */
export async function importPlain(
  context: Context,
  args: CommandArguments,
  files: readonly PlainFile[],
): Promise<void> {
  let conflicts: readonly Conflict[] = [];
  for (const each of files) {
    const store = await openStore(context, args, each.file.path);
    const outcome = await each.file.named(new FileImport(context, args, { ...each, store }).run());
    conflicts = conflicts.concat(outcome.conflicts);
  }
  if (conflicts.length > 0) throw conflictError(conflicts, args);
}

class FileImport {
  readonly #context: Context;
  readonly #args: CommandArguments;
  readonly #input: PlainFile;
  readonly #store: OpenStore;
  readonly #report: ImportReport;
  /** Whether a new row may be one that the table or another device has too, or that somebody has deleted. */
  #doubtsNewRows = false;

  constructor(context: Context, args: CommandArguments, job: PlainFile & { store: OpenStore }) {
    this.#context = context;
    this.#args = args;
    this.#input = job;
    this.#store = job.store;
    this.#report = new ImportReport(context.output, args, job);
  }

  async run(): Promise<Outcome> {
    const plan = await this.#plan();
    this.#report.showPlan(plan);
    if (plan.refusal !== undefined) throw new LatticeError("invalid-argument", plan.refusal);
    const mayRepeatRows = plan.addsLinesWithoutId && (await this.#store.target.isCutOff());
    if (mayRepeatRows) this.#report.warn(CUT_OFF_WARNING);
    this.#doubtsNewRows = mayRepeatRows || plan.warnings.length > 0 || plan.revivedCount > 0;

    // After Ctrl-C, the import still has to say how to take its finished batches back.
    using _windingUp = this.#context.allowWindingUp();
    const isDryRun = this.#args.has("dry-run");
    const outcome = isDryRun ? { ...plan, done: plan.changes } : await this.#apply(plan);
    this.#report.showOutcome(plan, outcome);
    const revertCommand = isDryRun ? undefined : await this.#offerWayBack(outcome, "this import");
    this.#report.showDocument(plan, outcome, revertCommand);
    return outcome;
  }

  async #plan(): Promise<Plan> {
    const { file, format } = this.#input;
    const options = importOptions(this.#args, format);
    assertFileSize(file.size);
    const bytes = await file.bytes();
    // A program that fails before a pipe writes nothing. An empty file is valid, as the export of an empty table.
    if (options.deleteOthers === true && file.path === "-" && bytes.length === 0)
      throw new LatticeError(
        "invalid-argument",
        "the input is empty, so nothing was deleted: check the command before the pipe, or import an empty .jsonl file to delete all rows",
      );
    this.#context.progress(`checking ${file.name}`);
    return await planImport(this.#store.target, bytes, options).catch((error: unknown) => {
      if (LatticeError.from(error).details["unknown"] === "table") this.#report.noteTableName();
      throw error;
    });
  }

  async #apply(plan: Plan): Promise<Outcome> {
    let soFar: Outcome | undefined;
    const onProgress = (outcome: Outcome): void => {
      soFar = outcome;
      const percent = Math.floor((100 * outcome.done.length) / plan.changes.length);
      this.#context.progress(`importing ${this.#input.file.name}: ${percent} %`);
    };
    try {
      return await applyPlan(this.#store.target, plan, { onProgress });
    } catch (error) {
      await this.#explainInterruption(soFar);
      throw error;
    }
  }

  async #explainInterruption(soFar: Outcome | undefined): Promise<void> {
    const command = soFar && (await this.#offerWayBack(soFar, "the finished batches"));
    // `--json` hides the note, and a failure has no document.
    if (command !== undefined && this.#context.output.json)
      this.#report.warn(`to take the finished batches back, run: ${command}`);
    if (this.#store.calls.mayLackWrites)
      this.#report.warn(
        'the last batch may be written although it has failed; "store history" then shows a write that you can pass to "store revert"',
      );
  }

  /** Returns the command that takes the changes back, if they do more than add something new. */
  async #offerWayBack({ counts }: Outcome, what: string): Promise<string | undefined> {
    const replacesData = counts.changed + counts.deleted > 0 || (this.#doubtsNewRows && counts.added > 0);
    if (!replacesData) return undefined;
    return await tellWayBack(this.#context, { store: this.#store, report: this.#report, what });
  }
}

/** Everything else is imported, but the command fails, so that a script notices. */
function conflictError(conflicts: readonly Conflict[], args: CommandArguments): LatticeError {
  const verb = args.has("dry-run") ? "would be" : "is";
  const remedy = conflicts.every(({ kind }) => kind === "row-overtaken")
    ? "repeat the import with --dry-run to see what it would replace"
    : "make those changes in a new export, or add --prefer-file";
  return new LatticeError(
    "conflict",
    `everything ${verb} imported except for ${counted(conflicts.length, "conflict")}: ${remedy}`,
  );
}
