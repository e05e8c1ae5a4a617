import { STEP_BYTES, STEP_ROW_BYTES, STEP_SIGNATURE_BYTES } from "./limits.ts";

/** Ends a step of long work after about a millisecond, whether its rows are many or large. Core. */
export class StepBudget {
  #bytes: number;

  constructor(bytes: number = STEP_BYTES) {
    this.#bytes = bytes;
  }

  get isSpent(): boolean {
    return this.#bytes <= 0;
  }

  spendOnRow(bytes: number): void {
    this.#bytes -= STEP_ROW_BYTES + bytes;
  }

  spendOnSignature(): void {
    this.#bytes -= STEP_SIGNATURE_BYTES;
  }
}
