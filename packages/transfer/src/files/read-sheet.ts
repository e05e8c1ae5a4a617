import type { ImportOptions } from "../options.ts";
import type { Target } from "../targets/target.ts";
import { readCsv } from "./csv/read-csv.ts";
import { decodeFile } from "./decode-file.ts";
import { assertFileSize } from "./limits.ts";
import { readJsonLines } from "./read-json-lines.ts";
import type { Sheet } from "./sheet.ts";

/** Splits a file into lines and columns. Throws if its layout is unclear, or if it is past a limit. */
export function readSheet(
  bytes: Uint8Array,
  options: ImportOptions,
  shape: Target["shape"] = "table",
): Sheet {
  assertFileSize(bytes.length);
  const file = decodeFile(bytes, options);
  return options.format === "jsonl" ? readJsonLines(file, options) : readCsv(file, { ...options, shape });
}
