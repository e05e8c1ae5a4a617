/** Finds paths of the machine that builds the packages. */

/** Only a whole path counts: for the folder `/src`, `store/src/index.ts` does not. */
const START = String.raw`(?<![\w.@-])`;
/** A cached build may come from another checkout. */
const IN_ANY_CHECKOUT = String.raw`/[\w./-]+/node_modules/\.pnpm`;

/** Returns the first absolute path in the text that is in one of the folders, or among installed packages. */
export function findLocalPath(text: string, folders: readonly string[]): string | undefined {
  const own = folders.filter((folder) => folder !== "/").map(patternOf);
  const starts = [...own, IN_ANY_CHECKOUT].join("|");
  return new RegExp(String.raw`${START}(?:${starts})(?![\w.-])[\w./@+-]*`).exec(text)?.[0];
}

/** A path of Windows can have slashes, or backslashes that are doubled inside a string. */
function patternOf(folder: string): string {
  return folder.replace(/\W/g, (sign) => (sign === "\\" ? String.raw`[/\\]+` : `\\${sign}`));
}
