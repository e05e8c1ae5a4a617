/** Shows each error that nothing has caught, such as a write that was refused. */
import { problemOf, type Problem } from "@lattice/app";
import { wordsFor } from "./problems.ts";

const box = document.getElementById("error")!;

export function showProblems(problems: readonly Problem[]): void {
  if (problems.length === 0) return;
  box.textContent = [...new Set(problems.map(wordsFor))].join(" ");
  box.showPopover();
}

const show = (error: unknown) => showProblems([problemOf(error)]);

addEventListener("error", ({ error }) => error && show(error));
addEventListener("unhandledrejection", ({ reason }) => show(reason));
