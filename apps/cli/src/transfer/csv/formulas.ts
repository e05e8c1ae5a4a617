/**
 * Keeps spreadsheets from running the cells of a key-value store's CSV export as formulas. Any writer can
 * write a value such as `=1+1`, and a formula can leak data from the computer that opens the file.
 *
 * Such a cell gets an apostrophe in front, and its exact bytes go into the base64 column beside it (`key_base64` or
 * `value_base64`). An import removes an apostrophe only if that column shows that an export has added it. So the
 * apostrophes in other files stay.
 */

type Cells = Readonly<Record<string, string>>;

const GUARD = "'";
const NAMES = ["key", "value"] as const;
/**
 * A cell that starts with a tab or one of `=+-@`. Spreadsheets skip spaces before these signs, and some accept their
 * full-width forms.
 */
const FORMULA = /^(\t|\s*[=+\-@\uff1d\uff0b\uff0d\uff20])/;
/** It starts like a formula, but is harmless, and a spreadsheet should show it as a number. */
const NEGATIVE_NUMBER = /^-\d+(\.\d+)?$/;

export function guardFormulas(fields: Cells): Cells {
  const guarded = { ...fields };
  for (const name of NAMES) {
    const text = fields[name] ?? "";
    const encoded = fields[`${name}_base64`] ?? "";
    // The base64 of bytes that are not text may start with a plus sign. That of UTF-8, as written below, never does.
    if (isFormula(encoded)) guarded[`${name}_base64`] = GUARD + encoded;
    if (!isFormula(text)) continue;
    guarded[name] = GUARD + text;
    guarded[`${name}_base64`] = Buffer.from(text).toString("base64");
  }
  return guarded;
}

/**
 * Undoes `guardFormulas`. Somebody may have edited a guarded cell, so its text counts, and not the base64
 * beside it.
 */
export function unguardFormulas(cells: Cells): Cells {
  const fields = { ...cells };
  for (const name of NAMES) {
    const text = cells[name] ?? "";
    const encoded = cells[`${name}_base64`] ?? "";
    // The first case is guarded base64. In the second, a text beside the base64 of a formula shows that the export has
    // guarded that text. Without a text, the base64 is the content itself, and stays.
    if (encoded.startsWith(GUARD)) fields[`${name}_base64`] = encoded.slice(GUARD.length);
    else if (text !== "" && isFormula(Buffer.from(encoded, "base64").toString())) {
      const unguarded = text.slice(GUARD.length);
      // A spreadsheet may have dropped the apostrophe, or a person may have typed another text that starts with one.
      const isStillGuarded = text.startsWith(GUARD) && isFormula(unguarded);
      fields[name] = isStillGuarded ? unguarded : text;
      // A line that has both a text and its base64 would be invalid.
      fields[`${name}_base64`] = "";
    }
  }
  return fields;
}

export function isFormula(text: string): boolean {
  return FORMULA.test(text) && !NEGATIVE_NUMBER.test(text);
}
