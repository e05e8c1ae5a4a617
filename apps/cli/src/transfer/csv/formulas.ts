/**
 * Keeps spreadsheets from running cells as formulas.
 *
 * Such a cell gets an apostrophe in front, and its exact bytes go into the base64 column beside it. That column shows an
 * import which apostrophes were added, so those in other files stay.
 */

type Cells = Readonly<Record<string, string>>;

const GUARD = "'";
const NAMES = ["key", "value"] as const;
/** Spreadsheets skip spaces before these signs, and some accept their full-width forms. */
const FORMULA = /^(\t|\s*[=+\-@\uff1d\uff0b\uff0d\uff20])/;
const NEGATIVE_NUMBER = /^-\d+(\.\d+)?$/;

export function guardFormulas(fields: Cells): Cells {
  const guarded = { ...fields };
  for (const name of NAMES) {
    const text = fields[name] ?? "";
    const encoded = fields[`${name}_base64`] ?? "";
    // Base64 may start with a plus sign.
    if (isFormula(encoded)) guarded[`${name}_base64`] = GUARD + encoded;
    if (!isFormula(text)) continue;
    guarded[name] = GUARD + text;
    guarded[`${name}_base64`] = Buffer.from(text).toString("base64");
  }
  return guarded;
}

/** If somebody has edited a guarded cell, it counts, and not the base64 beside it. */
export function unguardFormulas(cells: Cells): Cells {
  const fields = { ...cells };
  for (const name of NAMES) {
    const text = cells[name] ?? "";
    const encoded = cells[`${name}_base64`] ?? "";
    if (encoded.startsWith(GUARD)) fields[`${name}_base64`] = encoded.slice(GUARD.length);
    else if (text !== "" && isFormula(Buffer.from(encoded, "base64").toString())) {
      fields[name] = text.startsWith(GUARD) && isFormula(text.slice(1)) ? text.slice(1) : text;
      fields[`${name}_base64`] = "";
    }
  }
  return fields;
}

export function isFormula(text: string): boolean {
  return FORMULA.test(text) && !NEGATIVE_NUMBER.test(text);
}
