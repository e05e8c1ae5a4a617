/** Shows each error that nothing has caught, such as a write that was refused. */
import { problemOf } from "@lattice/app";
import { wordsFor } from "./problems.ts";

const box = document.getElementById("error")!;

function show(error: unknown): void {
  box.textContent = wordsFor(problemOf(error));
  box.showPopover();
}

addEventListener("error", ({ error }) => error && show(error));
addEventListener("unhandledrejection", ({ reason }) => show(reason));
