/** Finds numbers that a double would change, such as one with 20 digits. */

/** A quoted text is matched too, so that its digits are skipped. */
const TEXT_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?/gi;

/** Takes JSON or one decimal number. Returns undefined if all its numbers would be stored as they are typed. */
export function roundingMistake(json: string): string | undefined {
  const typed = json
    .match(TEXT_OR_NUMBER)
    ?.find((token) => !token.startsWith('"') && normalForm(token) !== normalForm(String(Number(token))));
  if (typed === undefined) return undefined;
  return Number.isFinite(Number(typed))
    ? `This would be rounded to ${Number(typed)}: use fewer digits, or a text.`
    : "This number is too large: use a text.";
}

/** Gives `1.50` and `15e-1` the same form: the significant digits, and the place of the point. */
function normalForm(number: string): string {
  const [mantissa = "", exponent = "0"] = number.toLowerCase().replace(/^-/, "").split("e");
  const [whole = "", fraction = ""] = mantissa.split(".");
  const digits = (whole + fraction).replace(/^0+/, "");
  return digits === ""
    ? "0"
    : `${digits.replace(/0+$/, "")}e${Number(exponent) + digits.length - fraction.length}`;
}
