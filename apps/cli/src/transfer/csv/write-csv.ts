/** Writes a line of CSV (RFC 4180). */
export function csvLine(cells: readonly string[], delimiter: string): string {
  return `${cells.map(quote).join(delimiter)}\r\n`;
}

/** Without a byte order mark, Excel does not read a file as UTF-8. */
export function csvStart(path: string): string {
  return path === "-" ? "" : "\ufeff";
}

/** Also quotes what other programs might trim, or take for the delimiter. */
function quote(cell: string): string {
  return /[",;\t\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}
