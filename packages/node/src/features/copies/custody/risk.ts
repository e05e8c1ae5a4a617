/** Data that a step could lose, and how messages name it. */
import type { Reference } from "@lattice/files";
import { counted, cutText, decodeText } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";

/** `store` stands for everything in the store and below it. */
export type Risk =
  | { readonly path: string; readonly kind: "store" | "writes" }
  /** The list is empty if the files cannot be counted. */
  | { readonly path: string; readonly kind: "files"; readonly files: readonly Reference[] };

const NAME_COUNT_MAX = 5;
const NAME_CHARS_MAX = 40;

/** Such as `some writes in "team" and 2 files in "team/photos" (cat, dog)`. Names every store. */
export function risksText(risks: readonly Risk[]): string {
  // A team and the child with its data have the same path.
  const texts = [...new Set(risks.map(riskText))];
  return texts.length < 2 ? texts.join("") : `${texts.slice(0, -1).join(", ")} and ${texts.at(-1)}`;
}

export function riskText(risk: Risk): string {
  if (risk.kind !== "files")
    return `${risk.kind === "store" ? "the store" : "some writes in"} "${risk.path}"`;
  if (risk.files.length === 0) return `some files in "${risk.path}"`;
  const names = risk.files.slice(0, NAME_COUNT_MAX).map(nameOf);
  const more = risk.files.length - names.length;
  return `${counted(risk.files.length, "file")} in "${risk.path}" (${names.join(", ")}${more > 0 ? ` and ${more} more` : ""})`;
}

/** Other members choose the names, so they may be long, binary or have several lines. */
function nameOf({ file, names: [name] }: Reference): string {
  const text = name && decodeText(name);
  if (!text || /\p{Cc}/u.test(text)) return shortForm(file.hash);
  return cutText(text, NAME_CHARS_MAX, () => 1);
}
