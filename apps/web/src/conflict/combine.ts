/** Proposes one text for the versions of a conflict. The user checks it before it is saved. */
import { shownText } from "../text/shown-text.ts";
import { mergeFields } from "./merge-fields.ts";
import { mergeLines } from "./merge-lines.ts";

const NAMED_COUNT_MAX = 5;

interface Combination {
  readonly text: string;
  /** Says what the user should check. */
  readonly note: string;
}

/** `common` is undefined if the versions have no common text. */
export function combineTexts(common: string | undefined, versions: readonly string[]): Combination {
  if (versions.length === 1) return { text: versions[0]!, note: "This is the only version that is text." };
  const fields = mergeFields(common, versions);
  if (fields !== undefined) {
    const { text, clashes } = fields;
    if (clashes.length === 0)
      return { text, note: "Different fields changed, so this has all changes. Check it and save." };
    const names = clashes.slice(0, NAMED_COUNT_MAX).map(shownText).join(", ");
    const more = clashes.length > NAMED_COUNT_MAX ? " and more" : "";
    return {
      text,
      note: `The versions disagree on ${names}${more}. There, this follows the first version below that made a change. It has all other changes.`,
    };
  }
  const { text, hasClash } = mergeLines(common ?? "", versions);
  const note = hasClash
    ? "The same lines changed in different ways. This has each version of them, one after the other. Remove what you do not want."
    : "Different lines changed, so this has all changes. Check it and save.";
  return { text, note };
}
