/** The line above the list that shows the latest error. */
const line = document.querySelector("#problem")!;

/** Without an error, clears the line. */
export function showProblem(error: unknown): void {
  line.textContent = error === undefined ? "" : (error as Error).message;
}

export function report(work: Promise<unknown>): void {
  work.then(() => showProblem(undefined), showProblem);
}
