/** Formats the lines of a CSV export, as RFC 4180 describes them. */

export function csvLine(cells: readonly string[], delimiter: string): string {
  return `${cells.map(quote).join(delimiter)}\r\n`;
}

/**
 * Returns the byte order mark, without which Excel does not read a file as UTF-8. Standard output ("-") goes to a
 * terminal or another program, and gets none.
 */
export function csvStart(path: string): string {
  return path === "-" ? "" : "\ufeff";
}

/**
 * Besides what CSV requires, it quotes cells that other programs might trim, or split at another delimiter. No cell has
 * a carriage return, because the callers write such a text as base64 or JSON.
 */
function quote(cell: string): string {
  return /[",;\t\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}
