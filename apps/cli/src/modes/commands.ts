/** Runs commands at a prompt, from a script or from the command line, on a running or embedded node. */
import { readdirSync } from "node:fs";
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError, systemErrorName } from "@lattice/model";
import { system } from "@lattice/system";
import { InterruptedError, ReportedError } from "../errors.ts";
import { asksForHelp, checkCommand, runWords } from "../line/run-line.ts";
import { stopOnSignal } from "../process/signals.ts";
import { askUser } from "../terminal/ask-user.ts";
import { findCommand } from "../commands/registry.ts";
import { streamConsole } from "../terminal/console.ts";
import type { Invocation } from "../line/invocation.ts";
import { NO_STORE_TEXT, Session, type SessionOptions } from "../session/session.ts";
import { StateFiles } from "../session/state-files.ts";
import type { World } from "../world.ts";
import { openNode } from "./open-node.ts";
import { runRepl } from "./repl.ts";
import { ReplConsole } from "./repl-console.ts";
import { webLine } from "./web-line.ts";

export interface CommandInvocation extends Invocation {
  readonly mode: "repl" | "script" | "one-shot";
}

interface Node {
  connect(): Promise<LatticeClient>;
  close(): Promise<void>;
}

export async function runCommands(world: World, invocation: CommandInvocation): Promise<number> {
  const warned = new Set<string>();
  const node = await nodeFor(world, invocation, warned);
  const console =
    invocation.mode === "repl"
      ? new ReplConsole(world, invocation.color)
      : { ...streamConsole(world, invocation.color), warned };
  const session = new Session({
    keepHeapSmall: world.keepHeapSmall,
    mode: invocation.mode,
    isEmbedded: invocation.embedded,
    console,
    json: invocation.json,
    verbose: invocation.verbose,
    bytes: invocation.bytes,
    raw: invocation.raw,
    stale: invocation.stale,
    ...(invocation.mode === "one-shot" && {
      streams: world,
      ...asking(world),
    }),
    ...(console instanceof ReplConsole && { ask: (prompts, how) => console.askUser(prompts, how) }),
    dataDirectory: invocation.dataDirectory,
    typedBefore: invocation.mode === "one-shot" ? typedBefore(invocation) : [],
    env: world.env,
    unread: world.unread,
    store: invocation.store,
    files: new StateFiles(invocation.dataDirectory),
    connect: () => node.connect(),
    reflect: (descriptors) => world.node.reflect(descriptors),
  });
  try {
    if (console instanceof ReplConsole) return await runRepl(world, session, console);
    if (invocation.mode === "script") return await (await import("./script.ts")).runScript(world, session);
    return await runOneShot(world, session, invocation.words);
  } finally {
    await session.close();
    await node.close();
  }
}

/** A node in this process makes a data directory and an identity, so a command that cannot use them gets none. */
async function nodeFor(world: World, invocation: CommandInvocation, warned: Set<string>): Promise<Node> {
  const { embedded, mode, words, dataDirectory } = invocation;
  const command = findCommand(words);
  if (!embedded || command?.needsNoNode === true) return daemonNode(world, invocation);
  if (mode === "one-shot" && isUnused(dataDirectory)) {
    if (command === undefined || words[0] === "help" || asksForHelp(words)) return NO_NODE;
    checkCommand(command, words);
  }
  return await embeddedNode(world, invocation, warned);
}

const NO_NODE: Node = {
  connect: () => Promise.reject(new LatticeError("failed-precondition", NO_STORE_TEXT)),
  close: () => Promise.resolve(),
};

/** Whether neither a node, a keeper nor `openStore` has used the path. Opening explains a path that is not usable. */
function isUnused(directory: string): boolean {
  try {
    return !readdirSync(directory).some((name) =>
      /^(identity\.key|keeper\.key|meta\.db|intentions|stores)$/.test(name),
    );
  } catch (error) {
    return systemErrorName(error) === "ENOENT";
  }
}

function asking(world: World): Pick<SessionOptions, "ask"> {
  if (world.input.isTTY !== true) return {};
  return { ask: (prompts, how) => askUser(world, prompts, how) };
}

function typedBefore({ embedded, hasOwnDataDirectory, dataDirectory, store }: Invocation): readonly string[] {
  return [
    "lattice",
    ...(embedded ? ["--embedded"] : []),
    ...(hasOwnDataDirectory ? ["--data", dataDirectory] : []),
    ...(store === undefined ? [] : ["--store", store]),
  ];
}

async function embeddedNode(world: World, invocation: Invocation, warned: Set<string>): Promise<Node> {
  const node = await openNode(world, invocation, warned);
  // Goes to stderr, because the output may be for a program.
  if (node.web !== undefined) streamConsole(world).err(webLine(node.web, world.errors, invocation));
  return { connect: () => Promise.resolve(node.client), close: () => node.close() };
}

function daemonNode(world: World, invocation: Invocation): Node {
  const connect = async (): Promise<LatticeClient> => {
    try {
      return await world.node.connect(invocation.dataDirectory);
    } catch (error) {
      throw noDaemon(invocation, error);
    }
  };
  return { connect, close: () => Promise.resolve() };
}

/** Adds how to start a node. */
function noDaemon(invocation: Invocation, cause: unknown): unknown {
  if (!(cause instanceof LatticeError) || cause.code !== "unavailable" || "running" in cause.details)
    return cause;
  const data = invocation.hasOwnDataDirectory ? ` --data ${system.quote(invocation.dataDirectory)}` : "";
  return new LatticeError(
    "unavailable",
    `no node is running on ${invocation.dataDirectory}; start one with: lattice --daemon${data} (or add --embedded)`,
    { cause },
  );
}

/** Runs a single command: `lattice COMMAND …`. A stream runs until a signal. */
async function runOneShot(world: World, session: Session, words: readonly string[]): Promise<number> {
  const isServer = findCommand(words)?.endsItself === true;
  using stopping = stopOnSignal(world, { isServer });
  try {
    await runWords(session, words, stopping.signal);
  } catch (error) {
    if (stopping.exitCode === undefined || error instanceof ReportedError) throw error;
    throw new InterruptedError(error, stopping.exitCode);
  }
  return stopping.exitCode ?? 0;
}
