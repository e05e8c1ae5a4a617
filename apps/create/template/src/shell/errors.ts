/** Shows each error that nothing has caught, such as a write that was refused. */
import { problemOf, type Problem } from "@lattice/app";
import { wordsForAll } from "../problems.ts";
import { toast } from "./ui/toast.ts";

export function showProblems(problems: readonly Problem[]): void {
  if (problems.length > 0) toast(wordsForAll(problems), { stays: true });
}

const show = (error: unknown) => showProblems([problemOf(error)]);

addEventListener("error", ({ error }) => error && show(error));
addEventListener("unhandledrejection", ({ reason }) => show(reason));
