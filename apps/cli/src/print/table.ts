/** Aligns rows of text in columns. */
import { unpainted } from "./paint.ts";

/** Maximum width of a column. Longer cells shift the rest of their row to the right. */
const PAD_MAX = 48;
const GAP = "  ";

export function alignRows(rows: readonly (readonly string[])[]): string[] {
  const cellWidths = rows.map((row) => row.map(widthOf));
  const widths: number[] = [];
  for (const row of cellWidths) {
    row.forEach((width, column) => {
      widths[column] = Math.max(widths[column] ?? 0, Math.min(PAD_MAX, width));
    });
  }
  return rows.map((row, at) =>
    row
      .map((cell, column) => cell + " ".repeat(Math.max(0, widths[column]! - cellWidths[at]![column]!)))
      .join(GAP)
      .trimEnd(),
  );
}

const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]|\p{Emoji_Presentation}/gu;

/** Returns the width of a text in columns of the terminal. */
export function widthOf(painted: string): number {
  if (/^[\u0020-\u007e]*$/.test(painted)) return painted.length;
  const visible = unpainted(painted).replace(/\p{Mark}|\u200d/gu, "");
  return [...visible].length + (visible.match(WIDE)?.length ?? 0);
}
