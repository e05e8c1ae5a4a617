/**
 * The interactive prompt. Commands run one after the other; streams and events of the node appear above the
 * prompt. Ctrl-C cancels the running command or the typed text, never the node. Ctrl-D and `quit` leave.
 */
import { daemon } from "@lattice/proto";
import { LatticeError } from "@lattice/model";
import { findCommand, isAboutPeople } from "../commands/registry.ts";
import { complete } from "../completion/completion.ts";
import { formatError } from "../errors.ts";
import { looksLikePhrase } from "../people/phrase-flags.ts";
import { oneLine } from "../print/text.ts";
import { asksForJson, runWords } from "../line/run-line.ts";
import type { Session } from "../session/session.ts";
import { storeHex } from "../session/store-key.ts";
import { itemsUntilAborted } from "../session/subscriptions.ts";
import { isUnfinished, joinLines, splitWords, tokenize } from "../line/tokenizer.ts";
import type { World } from "../world.ts";
import { hasSecret } from "../line/pasted-secrets.ts";
import { isPastedToken, isWrapped } from "../line/pasted-words.ts";
import { ConnectedPeers } from "./connected-peers.ts";
import type { ReplConsole } from "./repl-console.ts";

const PROMPT_DIGITS = 4;

/** These events are too frequent, or result from the user's own commands. */
const SILENT_EVENTS: ReadonlySet<daemon.NodeEvent_Kind> = new Set([
  daemon.NodeEvent_Kind.UNSPECIFIED,
  daemon.NodeEvent_Kind.STORE_OPENED,
  daemon.NodeEvent_Kind.SYNCED,
]);

export async function runRepl(world: World, session: Session, console: ReplConsole): Promise<number> {
  const leaving = new AbortController();
  const client = await session.client();
  await session.seekStore(leaving.signal);
  const events = printEvents({ client, session, signal: leaving.signal });
  const repl = new Repl(session, console);
  const removers = (["SIGTERM", "SIGHUP"] as const).map((name) => world.onSignal(name, () => repl.leave()));
  removers.push(world.onSignal("SIGINT", () => repl.interrupt()));
  world.unread.addEventListener("abort", () => repl.leave(), { once: true });
  try {
    await repl.run();
  } finally {
    for (const remove of removers) remove();
    leaving.abort();
    await events;
  }
  return 0;
}

class Repl {
  readonly #session: Session;
  readonly #console: ReplConsole;
  readonly #lines: string[] = [];
  /** Lines that are not complete yet because of an open quote, a backslash at the end or a wrapped token. */
  #begun: string | undefined;
  #isClosed = false;
  #wake = Promise.withResolvers<void>();
  #running: AbortController | undefined;

  constructor(session: Session, console: ReplConsole) {
    this.#session = session;
    this.#console = console;
  }

  async run(): Promise<void> {
    this.#open();
    for (;;) {
      const line = await this.#nextLine();
      if (line === undefined) break;
      const whole = withApostrophes(joinLines(this.#begun, line));
      const goesOn =
        (isUnfinished(whole) && !this.#isClosed) || isWrapped(whole, this.#lines[0] ?? this.#console.typed);
      this.#begun = goesOn ? whole : undefined;
      if (this.#begun !== undefined) continue;
      await this.#runLine(whole);
      if (this.#session.hasQuit) break;
    }
    this.#console.close();
  }

  interrupt(): void {
    if (this.#running !== undefined) {
      this.#running.abort();
      return;
    }
    const hadBegun = this.#begun !== undefined;
    this.#begun = undefined;
    if (!this.#console.discardTyped() && !hadBegun) this.#console.out("(press Ctrl-D or type quit to leave)");
    this.#console.prompt(this.#prompt());
  }

  /** Cancels the running command and leaves. */
  leave(): void {
    this.#isClosed = true;
    this.#lines.length = 0;
    this.#running?.abort();
    this.#wake.resolve();
  }

  #open(): void {
    const { files } = this.#session.options;
    this.#console.open(
      {
        line: (line) => {
          this.#lines.push(line);
          this.#wake.resolve();
        },
        interrupt: () => this.interrupt(),
        close: () => {
          this.#isClosed = true;
          this.#wake.resolve();
        },
        complete: (line) =>
          this.#begun === undefined ? complete(line, this.#session) : Promise.resolve([[], line]),
        history: (lines) => {
          if (isSecret(joinLines(this.#begun, lines[0] ?? ""))) lines.shift();
          files.writeHistory(lines);
        },
      },
      files.readHistory(),
    );
  }

  async #nextLine(): Promise<string | undefined> {
    if (this.#lines.length === 0 && !this.#isClosed) {
      this.#wake = Promise.withResolvers();
      this.#console.prompt(this.#prompt());
      await this.#wake.promise;
    }
    const line = this.#lines.shift();
    // After Ctrl-D, the cursor is still behind the prompt.
    if (line === undefined && !this.#session.hasQuit) this.#console.leavePrompt();
    return line;
  }

  async #runLine(line: string): Promise<void> {
    this.#running = new AbortController();
    let words: readonly string[] = [];
    try {
      words = tokenize(line);
      await runWords(this.#session, words, this.#running.signal);
    } catch (error) {
      const { paintError: paint } = this.#console;
      this.#console.err(formatError(error, { json: asksForJson(this.#session, words), paint }));
    } finally {
      this.#running = undefined;
    }
  }

  #prompt(): string {
    const { paint } = this.#console;
    if (this.#begun !== undefined) return paint("faint", "… ");
    const { current } = this.#session;
    const place = current === undefined ? "" : `:${storeHex(current).slice(0, PROMPT_DIGITS)}`;
    return `${paint("prompt", `lattice${place}>`)} `;
  }
}

/** In a sentence around a token, the apostrophe of "here's" opens no quote. */
function withApostrophes(line: string): string {
  const { words, open } = splitWords(line);
  const command = open === "'" ? findCommand(words) : undefined;
  return command && isPastedToken(command, words) ? line.replace(/\b'\b/g, "’") : line;
}

function isSecret(line: string): boolean {
  if (hasSecret(line)) return true;
  const { words } = splitWords(line);
  const command = findCommand(words);
  // A recovery phrase may be pasted too early, or into the wrong place.
  if (command === undefined) return /^[a-z ]+$/i.test(line) && looksLikePhrase(words);
  return command.secret === true || (isAboutPeople(command) && looksLikePhrase(words));
}

/** Prints events until the signal aborts or the node stops. */
async function printEvents(options: {
  client: Awaited<ReturnType<Session["client"]>>;
  session: Session;
  signal: AbortSignal;
}): Promise<void> {
  const { client, session, signal } = options;
  const { console } = session.options;
  const peers = new ConnectedPeers();
  try {
    for await (const event of itemsUntilAborted(client.node.events({}, { signal }), signal)) {
      if (!SILENT_EVENTS.has(event.kind) && peers.isNews(event))
        console.err(console.paintError("faint", `* ${oneLine(event.text)}`));
    }
    if (!signal.aborted) console.err("* the node has stopped");
  } catch (error) {
    const { code, message } = LatticeError.from(error);
    const hasStopped = code === "unavailable" || code === "closed";
    console.err(hasStopped ? "* the node has stopped" : `* events have stopped: ${oneLine(message)}`);
  }
}
