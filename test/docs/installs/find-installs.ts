/** Finds the npm packages of others that a text tells its readers to install. */

export interface Install {
  readonly name: string;
  /** Empty if the text names no version. */
  readonly range: string;
}

const INSTALL_COMMAND = /\b(?:npm|pnpm|yarn|bun) (?:install|i|add) ([^`"\n#&|;]+)/g;
/** At the start of a sentence, npx is the subject and not a command. */
const RUN_COMMAND = /(?<!\. )\b(?:npx|pnpm dlx|yarn dlx|bunx) (?:-\S+ )*([^\s`"]+)/g;
/** A list such as "Install `a`, `b` and `c`". */
const INSTALL_SENTENCE = /\b[Ii]nstall ((?:`[^`\s]+`,? ?(?:and )?)+)/g;
/** Flags, paths, URLs and placeholders do not match. */
const SPECIFIER = /^((?:@[a-z\d-]+\/)?[a-z][a-z\d.-]*)(?:@([^+/]+))?$/;
const DEPENDENCIES = ["dependencies", "devDependencies", "peerDependencies"];

/** In source files, only commands count, because a comment may use "install" in another sense. */
export function installsIn(text: string, file: string): Install[] {
  const lists = file.endsWith(".md") ? [INSTALL_COMMAND, INSTALL_SENTENCE] : [INSTALL_COMMAND];
  const installed = lists.flatMap((pattern) => specifiersIn(text, pattern));
  // npx takes a package that is installed already.
  const run = specifiersIn(text, RUN_COMMAND).filter(
    ({ name, range }) => range !== "" || !installed.some((each) => each.name === name),
  );
  return [...installed, ...run, ...dependenciesIn(text, DEPENDENCIES)];
}

/** Reads the named fields of each package.json in a text. */
export function dependenciesIn(text: string, fields: readonly string[]): Install[] {
  const objects = text.matchAll(new RegExp(`"(?:${fields.join("|")})": (\\{[^}]*\\})`, "g"));
  return [...objects]
    .flatMap(([, object]) => Object.entries(JSON.parse(object!) as Record<string, string>))
    .map(([name, range]) => ({ name, range }))
    .filter(isOfOthers);
}

function specifiersIn(text: string, pattern: RegExp): Install[] {
  const words = [...text.matchAll(pattern)].flatMap(([, list]) =>
    list!.replaceAll(/`,? ?(and )?/g, " ").split(" "),
  );
  return words.flatMap((word) => {
    const [, name, range = ""] = SPECIFIER.exec(word) ?? [];
    return name === undefined ? [] : [{ name, range }].filter(isOfOthers);
  });
}

function isOfOthers({ name }: Install): boolean {
  return !name.startsWith("@lattice/");
}
