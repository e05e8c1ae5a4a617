import type { Problem } from "@lattice/app";

export interface Notice {
  readonly words: string;
  /** The first of the problems that it words. */
  readonly problem: Problem;
}

/**
 * Words the problems of one code as one notice, so that many of them do not push the app off a phone's screen. A problem
 * that `standsAlone` keeps its own notice, because it has its own button.
 */
export function oneForEachCode(
  problems: readonly Problem[],
  wordsFor: (problem: Problem) => string,
  standsAlone: (problem: Problem) => boolean,
): Notice[] {
  const notices = new Map<string, Notice>();
  // Different codes can have the same words. Empty words hide a problem.
  const said = new Set([""]);
  for (const problem of withFilesJoined(withoutExplainedTeams(problems))) {
    const words = wordsFor(problem);
    if (said.has(words)) continue;
    said.add(words);
    const key = standsAlone(problem) ? words : problem.code;
    const first = notices.get(key);
    notices.set(key, first ? { ...first, words: `${first.words} ${words}` } : { words, problem });
  }
  return [...notices.values()];
}

/** Leaves out each `team-not-kept` whose cause has its own notice. */
function withoutExplainedTeams(problems: readonly Problem[]): Problem[] {
  const isListed = (cause: string | undefined) => problems.some(({ code }) => code === cause);
  return problems.filter(({ code, data }) => code !== "team-not-kept" || !isListed(data.cause));
}

/** Keeps one problem for all refused files, with their names. If the quota is full, that is the cause, and no file is to blame. */
function withFilesJoined(problems: readonly Problem[]): Problem[] {
  const isFull = problems.some(({ code }) => code === "quota-full");
  const files = problems.flatMap((each) => (each.code === "file-too-large" ? [each] : []));
  const file = files.flatMap(({ data }) => data.file || []).join(", ");
  return problems.flatMap((each) => {
    if (each.code !== "file-too-large") return each;
    return isFull || each !== files[0] ? [] : { ...each, data: { ...each.data, file } };
  });
}
