/** Reads and writes the file of the option `history`, which authors commit beside their tests. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ContractViolation, errorInWords } from "../contract-violation.ts";
import type { RecordedHistory } from "./recorded-history.ts";

export interface HistoryFile {
  readonly type: string;
  readonly versions: Readonly<Record<string, RecordedVersion>>;
}

export interface RecordedVersion {
  readonly layout: number;
  /** The value of a JSON type after each history. It stands apart, so that an author can renew it and keep the rest. */
  readonly read?: readonly unknown[] | undefined;
  readonly histories: readonly RecordedHistory[];
}

/** A file that does not exist has no versions. */
export function readHistoryFile(path: string, type: string): HistoryFile {
  if (!existsSync(path)) return { type, versions: {} };
  const text = readFileSync(path, "utf8");
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch (error) {
    throw new ContractViolation(`${path} is not JSON (${errorInWords(error)}): restore the committed file`);
  }
  if (!isHistoryFile(file))
    throw new ContractViolation(`${path} is not a history: restore the committed file, or name another one`);
  if (file.type !== type)
    throw new ContractViolation(`${path} is the history of ${file.type}: give ${type} a file of its own`);
  return file;
}

export function writeHistoryFile(path: string, file: HistoryFile): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${jsonLines(file, "")}\n`);
}

function isHistoryFile(value: unknown): value is HistoryFile {
  const { type, versions } = (value ?? {}) as Partial<HistoryFile>;
  if (typeof type !== "string" || typeof versions !== "object" || versions === null) return false;
  return Object.entries(versions).every(([name, each]) => /^[1-9]\d*$/.test(name) && isVersion(each));
}

function isVersion(value: Partial<RecordedVersion> | null): boolean {
  const histories: unknown = value?.histories;
  if (typeof value?.layout !== "number" || !Array.isArray(histories)) return false;
  return histories.every((history: Partial<RecordedHistory> | null) => Array.isArray(history?.writes));
}

/** Gives each write one line, and all values of `read` another, so that a review shows what has changed. */
function jsonLines(value: unknown, indent: string, name = ""): string {
  if (typeof value !== "object" || value === null || name === "read") return JSON.stringify(value);
  const inner = `${indent}  `;
  if (Array.isArray(value)) {
    const items = value.map((item) => (name === "writes" ? JSON.stringify(item) : jsonLines(item, inner)));
    return `[\n${items.map((item) => inner + item).join(",\n")}\n${indent}]`;
  }
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(([key, field]) => `${inner}"${key}": ${jsonLines(field, inner, key)}`);
  return `{\n${fields.join(",\n")}\n${indent}}`;
}
