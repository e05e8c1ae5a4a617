/**
 * Implements `lattice __complete SHELL …`, which shells call when the user presses Tab. It never prints
 * errors, because they would disturb the user.
 *
 *   bash       input: the line up to the cursor, and the end of it that bash replaces; output: quoted replacements
 *   zsh        input: the words up to the cursor, as typed; output: unquoted words, each with a tab and a description
 *   fish       like zsh, but only the last word is as typed; the others are unquoted
 */
import { existsSync } from "node:fs";
import { bashReplacement, scanBashLine } from "../completion/bash-line.ts";
import type { Candidate, TypedWords } from "../completion/candidate.ts";
import { candidates } from "../completion/completion.ts";
import { streamConsole } from "../terminal/console.ts";
import { takeFlags } from "../line/flags.ts";
import { LINE_FLAGS, PROCESS_FLAGS, type Invocation } from "../line/invocation.ts";
import { defaultDataDirectory, socketPath } from "../data-directory.ts";
import { oneLine } from "../print/text.ts";
import { Session } from "../session/session.ts";
import { StateFiles } from "../session/state-files.ts";
import type { World } from "../world.ts";

export async function runComplete(world: World, { words: [shell, ...rest] }: Invocation): Promise<number> {
  try {
    const lines = await (shell === "bash" ? forBash(world, rest) : forOthers(world, shell, rest));
    const console = streamConsole(world);
    for (const line of lines) console.out(line);
  } catch {
    // Offers nothing.
  }
  return 0;
}

async function forBash(world: World, [line = "", replaced]: readonly string[]): Promise<string[]> {
  const { before, last } = scanBashLine(line);
  const found = await candidatesIn(world, { before: before.slice(1), last, flags: PROCESS_FLAGS });
  return found.flatMap(({ word }) => bashReplacement(word, { line, replaced }) ?? []);
}

async function forOthers(
  world: World,
  shell: string | undefined,
  words: readonly string[],
): Promise<string[]> {
  const before = words.slice(0, -1).map((word) => (shell === "zsh" ? scanBashLine(word).last : word));
  const typed = words.at(-1) ?? "";
  const { last } = scanBashLine(shell === "fish" ? withoutFishEscapes(typed) : typed);
  const found = await candidatesIn(world, { before, last, flags: PROCESS_FLAGS });
  // fish inserts a leading "~" without an escape, and then expands it.
  const expandsTilde = shell === "fish" && !/^['"\\]/.test(typed);
  return found.filter(({ word }) => !(expandsTilde && word.startsWith("~"))).map(withHelp);
}

/** Unlike the other shells, fish has escapes in single quotes. */
function withoutFishEscapes(word: string): string {
  return word.replace(/\\.|"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?/gs, (piece) =>
    piece.startsWith("'") ? piece.replace(/\\['\\]/g, "'$&'") : piece,
  );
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

function withHelp({ word, help, isStart }: Candidate): string {
  // A tab at the end tells zsh that the word is complete, although it ends with "=".
  if (word.endsWith("=") && isStart !== true) return `${word}\t`;
  return help === "" ? word : `${word}\t${oneLine(help)}`;
}
