/** Writes entries as CSV (RFC 4180). */
import { ENTRY_FIELDS } from "../entry-fields.ts";

export function csvHeader(delimiter: string): string {
  return `${ENTRY_FIELDS.join(delimiter)}\r\n`;
}

export function csvLine(fields: Readonly<Record<string, string>>, delimiter: string): string {
  return `${ENTRY_FIELDS.map((name) => quote(fields[name] ?? "")).join(delimiter)}\r\n`;
}

/** Also quotes what other programs might trim, or take for the delimiter. */
function quote(cell: string): string {
  return /[",;\t\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}
