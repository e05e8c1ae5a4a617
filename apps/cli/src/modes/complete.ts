/**
 * Implements `lattice __complete SHELL …`, which shells call when the user presses Tab. It never prints
 * errors, because they would disturb the user.
 *
 *   bash       input: the line up to the cursor; output: replacements for what bash considers the current word, quoted
 *   zsh        input: the words up to the cursor, as typed; output: unquoted words, each with a tab and a description
 *   fish       like zsh, but only the last word is as typed; the others are unquoted
 */
import { existsSync } from "node:fs";
import { system } from "@lattice/system";
import type { Candidate } from "../completion/candidate.ts";
import { candidates, typedWords, type TypedWords } from "../completion/completion.ts";
import { streamConsole } from "../terminal/console.ts";
import { takeFlags } from "../line/flags.ts";
import { LINE_FLAGS, PROCESS_FLAGS, type Invocation } from "../line/invocation.ts";
import { defaultDataDirectory, socketPath } from "../data-directory.ts";
import { oneLine } from "../print/text.ts";
import { Session } from "../session/session.ts";
import { StateFiles } from "../session/state-files.ts";
import { splitWords } from "../line/tokenizer.ts";
import type { World } from "../world.ts";

export async function runComplete(world: World, { words: asked }: Invocation): Promise<number> {
  const [shell, ...rest] = asked;
  const line = shell === "bash" ? (rest[0] ?? "") : undefined;
  const meant = rest.map((word, at) => (shell === "zsh" || at === rest.length - 1 ? unquoted(word) : word));
  const words = line === undefined ? wordsOf(meant) : withoutProgram(typedWords(line));
  try {
    const found = await candidatesIn(world, { ...words, flags: PROCESS_FLAGS });
    const console = streamConsole(world);
    for (const candidate of found)
      console.out(line === undefined ? withHelp(candidate) : bashWord(line, words.last, candidate));
  } catch {
    // Offers nothing.
  }
  return 0;
}

/** Removes quotes from a word, which may be unfinished. */
function unquoted(word: string): string {
  return splitWords(word).words[0] ?? "";
}

function wordsOf(words: readonly string[]): TypedWords {
  return { before: words.slice(0, -1), last: words.at(-1) ?? "" };
}

function withoutProgram({ before, last }: TypedWords): TypedWords {
  return { before: before.slice(1), last };
}

async function candidatesIn(world: World, typed: TypedWords): Promise<readonly Candidate[]> {
  const { data, store } = selectionOf(typed.before);
  const dataDirectory = data ?? defaultDataDirectory(world.env);
  const console = streamConsole(world);
  const session = new Session({
    mode: "one-shot",
    console,
    json: false,
    verbose: false,
    bytes: "text",
    raw: false,
    stale: false,
    dataDirectory,
    typedBefore: [],
    env: world.env,
    unread: world.unread,
    store: store ?? (world.env["LATTICE_STORE"] || undefined),
    files: new StateFiles(dataDirectory),
    connect: async () => {
      // Avoids loading the client if no node is running.
      if (!existsSync(socketPath(dataDirectory))) throw new Error("no node");
      return world.node.connect(dataDirectory);
    },
    reflect: (descriptors) => world.node.reflect(descriptors),
  });
  try {
    return await candidates(typed, session);
  } finally {
    await session.close();
  }
}

function selectionOf(before: readonly string[]): { data: string | undefined; store: string | undefined } {
  try {
    const { values } = takeFlags(before, [...PROCESS_FLAGS, ...LINE_FLAGS]);
    return { data: values.get("data")?.[0], store: values.get("store")?.[0] };
  } catch {
    return { data: undefined, store: undefined };
  }
}

function withHelp({ word, help }: Candidate): string {
  return help === "" ? oneLine(word) : `${oneLine(word)}\t${oneLine(help)}`;
}

/** For bash, a new word starts after "=" and ":", and inside an open quote. */
function bashWord(line: string, typed: string, { word }: Candidate): string {
  const { open } = splitWords(line);
  if (open === "'" || open === '"') return word;
  const at = Math.max(typed.lastIndexOf("="), typed.lastIndexOf(":")) + 1;
  const rest = word.slice(at);
  return rest.endsWith("=") ? rest : system.quote(rest);
}
