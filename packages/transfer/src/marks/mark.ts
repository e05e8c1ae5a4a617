/** What an export has shown in one line, as the line's `$base` records it. */
import type { Json } from "../row.ts";

export interface Mark {
  /** Whether the export has shown the row with this id in the line. */
  isOf(id: string): boolean;
  /** Returns the id that `isOf` accepts, if the list has it. This is quick when all lines pass the same list. */
  idAmong(ids: readonly string[]): string | undefined;
  /** Whether the export has shown this value in a column of that row. Undefined stands for no value. */
  hasShown(id: string, column: string, value: Json | undefined): boolean;
}
