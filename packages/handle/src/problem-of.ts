import { adviceIn, codeIn, LatticeError, reasonOf, say, type Reason } from "@lattice/model/errors";
import type { Problem } from "./types.ts";

/**
 * Says what has gone wrong as a code with data and advice. If no closer code fits, it is that of the error.
 *
 * @example
 * ```ts
 * import { problemOf } from "@lattice/app";
 *
 * try {
 *   await team.leave();
 * } catch (error) {
 *   const { code, text } = problemOf(error);
 *   console.log(code === "phrase-needed" ? "Enter your recovery phrase first." : text);
 * }
 * ```
 */
export function problemOf(error: unknown): Problem {
  const { code, details } = LatticeError.from(error);
  const { detail, warnings } = details;
  return {
    ...problemIn(reasonOf(error), code),
    ...(detail && { detail }),
    ...(warnings && { warnings: JSON.parse(warnings) as Problem[] }),
  };
}

export function problemIn(said: Reason, code = "other"): Problem {
  return { code, data: {}, ...codeIn(said), text: say(said), advice: adviceIn(said) } as Problem;
}

/** The opposite of `problemIn`. */
export function reasonIn({ code, data, text, advice }: Problem): Reason {
  return { text, advice, ...(code !== "other" && { problem: { code, data } }) } as Reason;
}
