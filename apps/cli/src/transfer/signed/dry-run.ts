/**
 * Implements `store import --dry-run` for signed exports (.lattice), with which people test their backups. It
 * prints what each file contains, in the order of a real import, and fails at each fault that shows without
 * importing. It changes nothing.
 */
import { shortForm } from "@lattice/model/internal/short-form";
import type { daemon } from "@lattice/proto";
import type { Context } from "../../line/context.ts";
import type { InputFile } from "../input-file.ts";
import { ImportTrial } from "./import-trial.ts";
import { contentOf, showResult } from "./summary.ts";
import { takeImportable, verifyAll } from "./verified-files.ts";

export async function describeSigned(context: Context, files: readonly InputFile[]): Promise<void> {
  // An import of only JSON Lines or CSV calls this too, and must not get the note at the end.
  if (files.length === 0) return;
  const trial = await ImportTrial.begin(context);
  const waiting = await verifyAll(context, files, (file) => trial.verify(file));
  while (waiting.length > 0) {
    // This removes the file from `waiting`, or throws if the node would import none of them.
    const verified = await takeImportable(waiting, (header) => trial.accept(header));
    const { exporter, createdMs, missing } = verified.header;
    const kind = kindOf(verified.header);
    const origin = `signed by ${shortForm(exporter)} at ${new Date(Number(createdMs)).toJSON()}`;
    const text = `${verified.file.name} is intact: ${kind} export, ${contentOf(verified.header)}, ${origin}`;
    showResult(context, verified, { text, newCount: 0 });
    for (const each of missing) context.output.warn(`${verified.file.name} lacks ${each}`);
  }
  // The note says what a dry run cannot check.
  context.output.note(trial.unchecked);
}

function kindOf({ stores, missing }: daemon.ExportHeader): string {
  // A `base` lists writes that the file leaves to an earlier export.
  if (stores.some(({ base }) => base.length > 0)) return "incremental";
  return missing.length > 0 ? "incomplete" : "full";
}
