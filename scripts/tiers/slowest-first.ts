import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { root, toSlashes } from "../run.ts";
import { recordedSeconds } from "./budget.ts";

/** Orders test files by their recorded seconds, so that no long one is left to run alone at the end. */
export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const seconds = recordedSeconds();
    const secondsOf = ({ moduleId }: TestSpecification): number =>
      seconds[toSlashes(relative(root, moduleId))] ?? 0;
    // A worker is used again only within its project.
    return files.toSorted(
      (a, b) => a.project.name.localeCompare(b.project.name) || secondsOf(b) - secondsOf(a),
    );
  }
}
