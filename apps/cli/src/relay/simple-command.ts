/** Tells whether the daemon can run a command line. It has neither the caller's files, nor its input. */

const QUERIES = ["get", "list", "count", "tables", "fields"];
const COMMANDS = ["put", "delete", "append", "insert", "update"];
const SWITCHES = /^--(json|raw|hex|base64|verbose|stale|new)$/;
const WITH_VALUE = /^--(store|team|color|limit|order-by|where|unset|prefix|id)$/;
/** A file, the standard input, or a flag that is not listed here. */
const LOCAL = /^[-@]|=@|=-$/;

export interface SimpleCommand {
  /** Without `--data`. */
  readonly argv: string[];
  readonly data: string | undefined;
  readonly method: string;
}

export function simpleCommand(words: readonly string[]): SimpleCommand | undefined {
  const argv: string[] = [];
  let data: string | undefined;
  let method: string | undefined;
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    const next = words[at + 1] ?? "@";
    if (word === "--") {
      // A field for an id or a file reads these words even here.
      if (words.slice(at).some((each) => /^(@|-$)/.test(each))) return undefined;
      argv.push(...words.slice(at));
      break;
    }
    if (word === "--data" && data === undefined && !LOCAL.test(next)) data = words[++at];
    else if (WITH_VALUE.test(word) && !LOCAL.test(next.replace(/^-(?=\$?\w)/, "")))
      argv.push(word, words[++at]!);
    else if (SWITCHES.test(word)) argv.push(word);
    else if (LOCAL.test(word)) return undefined;
    else {
      method ??= word;
      argv.push(word);
    }
  }
  return [...QUERIES, ...COMMANDS].includes(method!) ? { argv, data, method: method! } : undefined;
}

export function mayWrite(words: readonly string[]): boolean {
  return COMMANDS.includes(simpleCommand(words)?.method ?? "");
}
