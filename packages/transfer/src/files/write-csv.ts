/** Formats the lines of a CSV export, as RFC 4180 describes them. */

/** Spreadsheets skip spaces before the signs `=+-@`, and some accept their full-width forms. */
const FORMULA = /^(\t|\s*[=+\-@\uff1d\uff0b\uff0d\uff20])/;
/** A negative number starts like a formula, but is harmless, and a spreadsheet should show it as a number. */
const NEGATIVE_NUMBER = /^-\d+(\.\d+)?$/;

export function csvLine(cells: readonly string[], delimiter: string): string {
  return `${csvCells(cells, delimiter)}\r\n`;
}

export function csvCells(cells: readonly string[], delimiter: string): string {
  return cells.map(quote).join(delimiter);
}

/** Besides what CSV requires, it quotes cells that other programs might trim, or split at another delimiter. */
function quote(cell: string): string {
  return /[",;|\t\r\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

/** Whether a spreadsheet might run the text. Any writer can store `=1+1`, and a formula can leak the reader's data. */
export function isFormula(text: string): boolean {
  return FORMULA.test(text) && !NEGATIVE_NUMBER.test(text);
}
