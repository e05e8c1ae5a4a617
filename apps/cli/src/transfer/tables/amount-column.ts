/**
 * Decides whether a CSV column of amounts, such as `$1,200.50` or `12%`, is imported into a table as numbers.
 * The unit is lost in that, so all amounts must have the same one, and one decimal sign (point or comma) must
 * fit all cells.
 *
 * Pass each cell that is not empty to `add`, and then ask for the `verdict`.
 */
import { amountOf, NO_UNIT, type Amount, type DecimalSign } from "./amounts.ts";
import { quoted, remedyFor, type Cell } from "./column-survey.ts";

type Example = Cell & Amount;

export interface Verdict {
  /** The decimal sign with which the amounts are read. It is undefined if they stay text. */
  readonly sign?: DecimalSign;
  /** Tells the user what happens to the column, and why. */
  readonly note: string;
}

export class AmountColumn {
  readonly #name: string;
  /**
   * Whether the table already has numbers in this column. The amounts then become numbers even if some cells are text.
   */
  readonly #holdsNumbers: boolean;
  /** The possible decimal signs: that of `--decimal`, or else both. */
  readonly #signs: readonly DecimalSign[];
  /** The first amount with each unit. Plain numbers are under `NO_UNIT`. */
  readonly #firstByUnit = new Map<string, Example>();
  /** The first cell that each sign cannot read, which rules that sign out. A cell of text rules out both. */
  readonly #misfits = new Map<DecimalSign, Cell>();
  /** The first cell that is not an amount, in a column that the table has as numbers. */
  #stray: Cell | undefined;
  /** The first amount whose value depends on the decimal sign. It matters only if no cell rules one of them out. */
  #ambiguous: Example | undefined;
  /** The number of amounts minus the number of other texts. Below 0, the column is mostly text. */
  #amountSurplus = 0;

  constructor(
    name: string,
    { decimal, holdsNumbers }: { decimal: string | undefined; holdsNumbers: boolean },
  ) {
    this.#holdsNumbers = holdsNumbers;
    this.#name = name;
    this.#signs = decimal === "point" || decimal === "comma" ? [decimal] : ["point", "comma"];
  }

  add(line: number, text: string): void {
    const amount = amountOf(text);
    if (amount === undefined && this.#holdsNumbers) {
      this.#stray ??= { line, text };
      return;
    }

    this.#amountSurplus += amount === undefined ? -1 : 1;
    // `amount.point` and `amount.comma` are the cell's value with each decimal sign, if that sign can read it.
    for (const sign of this.#signs)
      if (amount?.[sign] === undefined && !this.#misfits.has(sign)) this.#misfits.set(sign, { line, text });

    // A plain 0 fits every unit.
    if (amount === undefined || text === "0") return;
    if (!this.#firstByUnit.has(amount.unit)) this.#firstByUnit.set(amount.unit, { line, text, ...amount });
    if (amount.point !== amount.comma) this.#ambiguous ??= { line, text, ...amount };
  }

  /** Returns undefined if this is not a column of amounts. `holdsText` says that the table has only text in it. */
  verdict({ holdsText }: { holdsText: boolean }): Verdict | undefined {
    const [first, second] = [...this.#firstByUnit.values()].filter(({ unit }) => unit !== NO_UNIT);
    // A column without any unit has plain numbers, which the caller judges by other rules.
    if (first === undefined || this.#amountSurplus < 0) return undefined;
    const staysText = (why: string): Verdict => ({
      note: `column "${this.#name}" stays text, which does not compare like numbers, because ${why}`,
    });
    if (holdsText) return staysText("the table has it as text; for numbers, import into another --table");

    // Plain numbers may be mixed with a currency, but not with percentages, beside which 5 may be 5% or 500%.
    const otherUnit = second ?? (first.unit === "%" ? this.#firstByUnit.get(NO_UNIT) : undefined);
    if (otherUnit !== undefined)
      return staysText(
        `${placeOf(first)} and ${placeOf(otherUnit)} have different units; move the units to a column of their own`,
      );

    const [sign, otherSign] = this.#signs.filter((each) => !this.#misfits.has(each));
    if (sign === undefined) {
      // The last misfit is the cell that has ruled out the last sign.
      const misfit = [...this.#misfits.values()].at(-1)!;
      return staysText(`${placeOf(misfit)} is not like its amounts; ${remedyFor(this.#name, misfit.text)}`);
    }
    const ambiguous = this.#ambiguous;
    if (otherSign !== undefined && ambiguous !== undefined)
      return staysText(
        `${placeOf(ambiguous)} is ambiguous; --decimal point reads it as ${ambiguous.point}, and --decimal comma as ${ambiguous.comma}`,
      );

    if (this.#stray !== undefined)
      return {
        sign,
        note: `column "${this.#name}" mixes numbers and text, because ${placeOf(this.#stray)} is not an amount; ${remedyFor(this.#name, this.#stray.text)}`,
      };
    return {
      sign,
      note: `column "${this.#name}" is taken as numbers, so ${quoted(first.text)} is ${first[sign]}; --text NAME keeps a column as text`,
    };
  }
}

function placeOf({ line, text }: Cell): string {
  return `${quoted(text)} in line ${line}`;
}
