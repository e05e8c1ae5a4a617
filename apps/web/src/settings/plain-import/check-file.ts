/** Finds out what the import of a CSV or JSON Lines file would do. It changes nothing. */
import { idText } from "@lattice/model/id-text";
import { LatticeError } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import {
  assertFileSize,
  openTarget,
  planImport,
  StoreCalls,
  type ImportOptions,
  type Plan,
  type Target,
} from "@lattice/transfer";
import { lattice } from "../../connection/lattice.ts";
import { accessOf } from "../../stores/store-access.ts";
import { mentionOf, optionsOf, type Choice } from "./choices.ts";

/** The messages of invalid lines may name a choice for each line. */
export const LISTED_COUNT_MAX = 5;

export interface FileToCheck {
  readonly file: File;
  readonly store: daemon.Store;
  /** Counts only if the store has tables. */
  readonly table: string;
  readonly chosen: readonly Choice[];
}

export interface Planned {
  readonly calls: StoreCalls;
  readonly target: Target;
  readonly plan: Plan;
}

export interface Checked {
  readonly shape: Target["shape"];
  /** The choices that the messages name. */
  readonly offered: readonly Choice[];
  readonly planned?: Planned;
  /** Set if the file is refused as a whole. */
  readonly error?: unknown;
}

/** The signal also stops the import of the plan. */
export async function checkFile(
  { file, store, table, chosen }: FileToCheck,
  signal: AbortSignal,
): Promise<Checked> {
  assertFileSize(file.size);
  const calls = await openStore(store, signal);
  const named = new Map<string, Choice>();
  const nameOption: ImportOptions["nameOption"] = (option, value) => {
    const choice = { option, value: value?.toString() };
    named.set(mentionOf(choice), choice);
    return mentionOf(choice);
  };
  const resultOf = (texts: readonly string[]): Checked => ({
    shape: calls.shape,
    offered: [...named]
      .filter(([mention]) => texts.some((text) => text.includes(mention)))
      .map(([, each]) => each),
  });

  try {
    const target = await openTarget(calls, { table });
    const options = { ...optionsOf(chosen), format: await formatOf(file), nameOption };
    const plan = await planImport(target, new Uint8Array(await file.arrayBuffer()), options);
    const texts = [...messagesOf(plan), ...(plan.conflicts.length > 0 ? [nameOption("preferFile")] : [])];
    return { ...resultOf(texts), planned: { calls, target, plan } };
  } catch (error) {
    return { ...resultOf([LatticeError.from(error).message]), error };
  }
}

async function openStore({ id, dataId, type }: daemon.Store, signal: AbortSignal): Promise<StoreCalls> {
  const store = idText(id);
  if (!accessOf(await lattice.store.status({ store }, { signal })).mayWrite)
    throw new LatticeError(
      "permission-denied",
      "it is not a backup, and this device cannot write to the store",
    );
  return await StoreCalls.open(lattice, { store, dataStore: dataId && idText(dataId), type, signal });
}

async function formatOf(file: File): Promise<ImportOptions["format"]> {
  const extension = file.name.toLowerCase().split(".").at(-1);
  if (extension === "csv" || extension === "tsv") return extension;
  const isJson = extension === "jsonl" || /^\s*[{[]/.test(await file.slice(0, 256).text());
  return isJson ? "jsonl" : "csv";
}

function messagesOf({ refusal = "", faults, notes, warnings }: Plan): string[] {
  return [refusal, ...faults.slice(0, LISTED_COUNT_MAX).map(({ text }) => text), ...notes, ...warnings];
}
