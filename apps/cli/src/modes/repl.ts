/**
 * The interactive prompt. Commands run one after the other; streams and events of the node appear above the
 * prompt. Ctrl-C cancels the running command or the typed text, never the node. Ctrl-D and `quit` leave.
 */
import { daemon } from "@lattice/proto";
import { LatticeError, MarkingDecoder } from "@lattice/model";
import { findCommand } from "../commands/registry.ts";
import { complete } from "../completion/completion.ts";
import { formatError, UsageError } from "../errors.ts";
import { oneLine } from "../print/text.ts";
import { asksForJson, runWords } from "../line/run-line.ts";
import type { Session } from "../session/session.ts";
import { storeHex } from "../session/store-key.ts";
import { itemsUntilAborted } from "../session/subscriptions.ts";
import { CommandLines, splitWords, tokenize } from "../line/tokenizer.ts";
import { noteStopped } from "../process/signals.ts";
import type { World } from "../world.ts";
import { isPastedToken, isWrapped } from "../line/pasted-words.ts";
import { ConnectedPeers } from "./connected-peers.ts";
import type { ReplConsole } from "./repl-console.ts";
import { cleanHistory, erases, isSaved, isSecret } from "./saved-history.ts";

const PROMPT_DIGITS = 4;
/** A longer open quote is a value, not a message around a token. Scanning it for each line would take quadratic time. */
const SCANNED_LENGTH_MAX = 8_192;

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
  const noteInput = (bytes: Uint8Array): void => repl.noteInput(bytes);
  // Unlike `on`, this does not start the flow of the input before the console reads it.
  world.input.prependListener("data", noteInput);
  const stop = (): void => {
    noteStopped(world);
    repl.leave();
  };
  const removers = (["SIGTERM", "SIGHUP"] as const).map((name) => world.onSignal(name, stop));
  removers.push(world.onSignal("SIGINT", () => repl.interrupt()));
  world.unread.addEventListener("abort", () => repl.leave(), { once: true });
  try {
    await repl.run();
  } finally {
    for (const remove of removers) remove();
    world.input.off("data", noteInput);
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
  #begun: CommandLines | undefined;
  readonly #decoder = new MarkingDecoder("utf-8");
  /** Once the terminal has sent invalid UTF-8, a U+FFFD in a line may stand for such bytes. */
  #hasInvalidBytes = false;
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
      const whole = this.#takeLine(line);
      if (whole === undefined) continue;
      this.#save(whole);
      await this.#runLine(whole);
      if (this.#session.hasQuit) break;
    }
    this.#console.close();
  }

  noteInput(bytes: Uint8Array): void {
    // Ctrl-Space sends a zero byte, which is valid.
    const typed = bytes.filter((byte) => byte !== 0);
    this.#hasInvalidBytes ||= this.#decoder.decode(typed, { stream: true }).includes("\0");
  }

  /** Returns the command if this line completes it. */
  #takeLine(line: string): string | undefined {
    const begun = (this.#begun ??= new CommandLines());
    if (begun.add(line) && begun.length > SCANNED_LENGTH_MAX && !this.#isClosed) return undefined;
    const whole = withApostrophes(withPlainSpaces(begun.text));
    const lines = new CommandLines();
    const goesOn =
      (lines.add(whole) && !this.#isClosed) || isWrapped(whole, this.#lines[0] ?? this.#console.typed);
    this.#begun = goesOn ? lines : undefined;
    return goesOn ? undefined : whole;
  }

  /** Whether the line is a secret, or continues one. The lines of a long value are of no use in the history either. */
  #isForgotten(line: string): boolean {
    if ((this.#begun?.length ?? 0) > SCANNED_LENGTH_MAX) return true;
    const lines = new CommandLines();
    if (this.#begun !== undefined) lines.add(this.#begun.text);
    lines.add(line);
    return isSecret(lines.text);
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
          if (this.#isForgotten(lines[0] ?? "")) lines.shift();
        },
      },
      cleanHistory(files),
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

  /** Adds to the file as it is now, because another prompt may be open. */
  #save(line: string): void {
    if (!isSaved(line)) return;
    const { files } = this.#session.options;
    files.writeHistory([line, ...files.readHistory().filter((each) => each !== line)]);
  }

  async #runLine(line: string): Promise<void> {
    this.#running = new AbortController();
    let words: readonly string[] = [];
    try {
      if (this.#hasInvalidBytes && line.includes("\ufffd"))
        throw new UsageError(
          'the terminal has sent invalid UTF-8: set it to UTF-8, and write other bytes as hex:… in a command without "--"',
        );
      words = tokenize(line);
      await runWords(this.#session, words, this.#running.signal);
      if (erases(words)) this.#console.filterHistory(isSaved);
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

/** A mail program may put a no-break space between a command and its token. */
function withPlainSpaces(line: string): string {
  const plain = line.replace(/[^\S\r\n]/g, " ");
  if (plain === line || findCommand(splitWords(line).words) !== undefined) return line;
  const { words } = splitWords(plain);
  const command = findCommand(words);
  return command && isPastedToken(command, words) ? plain : line;
}

/** In a sentence around a token, the apostrophe of "here's" opens no quote. */
function withApostrophes(line: string): string {
  const { words, open } = splitWords(line);
  const command = open === "'" ? findCommand(words) : undefined;
  return command && isPastedToken(command, words) ? line.replace(/\b'\b/g, "’") : line;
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
