/**
 * Runs a command from the shell, a script or the prompt. Commands of the table take precedence over methods
 * of the store's type.
 */
import { didYouMean, LatticeError, nearest, type FileRef } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import {
  findCommand,
  firstWords,
  halfCommand,
  parseCommand,
  rejectHalfCommand,
  suggestCommand,
} from "../commands/registry.ts";
import { isOfNode, type Command } from "../commands/command.ts";
import { rejectReplacedCommand } from "../commands/successors.ts";
import { takeAt } from "../session/at-flag.ts";
import { AuthorNames } from "../session/author-names.ts";
import type { Context } from "./context.ts";
import { UsageError } from "../errors.ts";
import { fileOf } from "../fields/file-field.ts";
import { toJson } from "../fields/json.ts";
import { buildRequest } from "../files/build-request.ts";
import { outputFlagsOf } from "../files/flags.ts";
import { rejectJoinedWords, takeFlags, type FlagValues } from "./flags.ts";
import { commandHelp, fullHelp, methodHelp, methodListHelp, prefixHelp, shortHelp } from "./help.ts";
import { bytesFormOf, LINE_FLAGS } from "./invocation.ts";
import { chooseVariant, methodFlagsOf } from "./method-flags.ts";
import { rejectSecretAsCommand } from "./pasted-secrets.ts";
import { teamAsStore } from "./team-flag.ts";
import { isAtTerminal } from "../terminal/at-terminal.ts";
import {
  asksForWholeList,
  callForPages,
  moreText,
  type Answer,
  type PageCall,
} from "../session/method-pages.ts";
import { isSearch, runSearch } from "../session/search.ts";
import { Output } from "../terminal/output.ts";
import { Progress } from "../terminal/progress.ts";
import { markNotes, renderCommandReply, renderReply } from "../print/reply.ts";
import { printStream } from "../session/print-stream.ts";
import type { Session } from "../session/session.ts";
import { storeKey } from "../session/store-key.ts";
import { defaultMethods, shippedMethod, type StoreMethod } from "../session/store-methods.ts";
import { describeEnd, itemsUntilAborted, type StreamSource } from "../session/subscriptions.ts";
import { writeAndWait } from "../session/wait.ts";

const ALIKE_COUNT_MAX = 3;
/** After Ctrl-C, a command that is winding up has this long, so that a node that hangs cannot hold it. */
const WINDING_UP_MS = 10_000;
const PURPOSES = { command: "to write", query: "to read", stream: "to follow changes" } as const;

export async function runWords(
  session: Session,
  words: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const endsItself = findCommand(words)?.endsItself === true;
  using progress = new Progress(session.options.console, commandText(words));
  if (endsItself) progress.stop();
  let windsUp = false;
  const allowWindingUp = (): Disposable => {
    windsUp = true;
    return { [Symbol.dispose]: () => void (windsUp = false) };
  };
  const running = runAny(session, words, { signal, progress, allowWindingUp });
  if (endsItself) return await running;
  // Returns on an abort even if the command ignores the signal. The delay by one turn of the event loop lets
  // a stream end normally.
  const aborted = Promise.withResolvers<never>();
  const cancel = (): void => aborted.reject(new LatticeError("cancelled", "the call was cancelled"));
  let timer: NodeJS.Timeout | undefined;
  const onAbort = (): void => {
    if (windsUp) timer = setTimeout(cancel, WINDING_UP_MS);
    else setImmediate(cancel);
  };
  if (signal.aborted) onAbort();
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    await Promise.race([running, aborted.promise]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
  }
}

/** Whether to print errors of this line as JSON. */
export function asksForJson(session: Session, words: readonly string[]): boolean {
  const end = words.indexOf("--");
  return session.options.json || words.slice(0, end < 0 ? undefined : end).includes("--json");
}

export function asksForHelp(words: readonly string[]): boolean {
  return words.find((word) => word === "--help" || word === "--") === "--help";
}

/** Returns the command for the progress line, without its arguments. */
function commandText(words: readonly string[]): string {
  return (findCommand(words)?.path ?? words.slice(0, 1)).join(" ");
}

interface Running {
  readonly signal: AbortSignal;
  readonly progress: Progress;
  readonly allowWindingUp: Context["allowWindingUp"];
}

async function runAny(session: Session, words: readonly string[], running: Running): Promise<void> {
  if (words.length === 0) return;
  const command = findCommand(words);
  if (command === undefined) {
    await runMethod(session, words, running);
    return;
  }
  const { args, given } = checkCommand(command, words);
  const context = contextOf(session, given, running);
  if (given.switches.has("help")) return await context.help(command.path);
  // With `--json`, a program may need the output, even if the command has no other effect here.
  const isOfUse = context.output.json && command.json !== undefined;
  if (session.options.mode === "one-shot" && command.insteadInShell !== undefined && !isOfUse) {
    const name = command.path.join(" ");
    throw new UsageError(`"${name}" works only at the prompt and in scripts; ${command.insteadInShell}`);
  }
  await command.run(context, args);
}

/** Returns the arguments of a command of the table, or throws a `UsageError`. It needs no node. */
export function checkCommand(command: Command, words: readonly string[]): ReturnType<typeof parseCommand> {
  const passesWordsOn =
    command.positionals?.some(({ rest, plain }) => rest === true && plain !== true) === true;
  return parseCommand(command, isOfNode(command) && !passesWordsOn ? teamAsStore(words) : words);
}

async function runMethod(session: Session, words: readonly string[], running: Running): Promise<void> {
  const half = halfCommand(words);
  if (half !== undefined && words[half.length] === "--help") {
    for (const line of prefixHelp(half)!) session.options.console.out(line);
    return;
  }
  rejectHalfCommand(words);
  const name = words[0]!;
  rejectSecretAsCommand(name);
  rejectJoinedWords(name);
  const given = takeFlags(await withTeamFlag(session, words, running.signal), LINE_FLAGS);
  const context = contextOf(session, given, running);
  const isForHelp = given.switches.has("help");
  const method = await findMethod(context, [name, ...given.words], { isForHelp });
  if (isForHelp) {
    for (const line of methodHelp(chooseVariant(method, given.words).method)) context.output.line(line);
    return;
  }
  await call(context, { method, given, label: words.join(" ") });
}

/** Returns the words after the name. A field `team` of the selected store's method goes before the flag. */
async function withTeamFlag(
  session: Session,
  [name, ...words]: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const renamed = teamAsStore(words);
  if (renamed.every((word, at) => word === words[at]) || takeFlags(words, LINE_FLAGS).values.has("store"))
    return words;
  if (asksForHelp(words)) return renamed;
  const store = await session.seekStore(signal);
  const method = store && (await session.methodsOf(store, signal)).get(name!);
  const all = method === undefined ? [] : [method, ...method.variants.values()];
  return all.some(({ request }) => request.fields.some((field) => field.name === "team")) ? words : renamed;
}

function contextOf(
  session: Session,
  given: FlagValues,
  { signal, progress, allowWindingUp }: Running,
): Context {
  const { options } = session;
  const { ask } = options;
  const query = given.values.get("store")?.[0];
  const output = new Output(options.console, {
    json: options.json || given.switches.has("json"),
    verbose: options.verbose || given.switches.has("verbose"),
    raw: options.raw || given.switches.has("raw"),
    isPiped: options.mode === "one-shot" && !options.console.isTerminal,
    bytes: given.switches.has("hex") || given.switches.has("base64") ? bytesFormOf(given) : options.bytes,
  });
  if (output.isRaw && options.mode !== "one-shot")
    throw new UsageError("--raw works only for a single command, not at the prompt or in scripts");
  const context: Context = {
    session,
    output,
    signal,
    allowWindingUp,
    client: () => session.client(),
    store: async () =>
      await (query === undefined
        ? session.requireStore(signal)
        : (await session.client()).store.resolve({ store: query }, { signal })),
    help: async (words, { wantsAll = false } = {}) => output.lines(await helpLines(context, words, wantsAll)),
    follow: (source) => {
      progress.stop();
      return follow(context, source);
    },
    progress: (text) => (text === undefined ? progress.stop() : progress.tell(text)),
    ask: ask && ((prompts, how) => progress.hiddenDuring(() => ask(prompts, { ...how, signal }))),
    storeQuery: query,
    stale: options.stale || given.switches.has("stale"),
    isHidden: (method) => findCommand([method]) !== undefined || halfCommand([method]) !== undefined,
    runIn: (other, words) => runWords(other, words, signal),
    callMethod: async (words) => {
      const method = await methodToCall(session, context, words[0]!);
      const at = words.indexOf("--");
      const before = at < 0 ? words : words.slice(0, at);
      const literal = at < 0 ? undefined : words.slice(at + 1);
      await call(context, { method, given: { words: before.slice(1), literal }, label: words.join(" ") });
    },
  };
  return context;
}

/**
 * Returns the method that the first word names. Throws if the store has no such method, or if there is no store. Help
 * then uses the shipped store types.
 */
async function findMethod(
  context: Context,
  words: readonly string[],
  { isForHelp }: { isForHelp: boolean },
): Promise<StoreMethod> {
  const name = words[0]!;
  let store: daemon.Store;
  try {
    store = await context.store();
  } catch (error) {
    const method = await shippedMethod(name);
    if (method !== undefined && isForHelp) return method;
    rejectProgramName(name);
    rejectReplacedCommand(words);
    throw unknownWithoutStore(name, error, { isMethod: method !== undefined });
  }
  const methods = await context.session.methodsOf(store, context.signal);
  const method = methods.get(name);
  if (method !== undefined) return method;
  rejectProgramName(name);
  rejectReplacedCommand(words);
  const foreign = await shippedMethod(name);
  if (foreign !== undefined) throw ofOtherType(foreign, store, methods);
  const hint = suggestCommand(name, methods.keys());
  throw new UsageError(`unknown command "${name}"${hint === "" ? "; help --all lists the commands" : hint}`);
}

/** A service lists its main methods first. */
function ofOtherType(
  { name, kind }: StoreMethod,
  { type }: daemon.Store,
  methods: ReadonlyMap<string, StoreMethod>,
): UsageError {
  const alike = [...methods.values()].filter((method) => method.kind === kind).slice(0, ALIKE_COUNT_MAX);
  const names = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(
    alike.map((method) => `"${method.name}"`),
  );
  const hint = names === "" ? "" : `; ${PURPOSES[kind]}, use ${names}`;
  return new UsageError(`this store has the type ${type}, which has no "${name}"${hint} (see: help --all)`);
}

/** People paste lines for the shell at the prompt. */
function rejectProgramName(name: string): void {
  if (name === "lattice") throw new UsageError('leave out "lattice" here, and begin with the command');
}

/** Finds the method for `store call`, which ignores commands of the same name. */
async function methodToCall(session: Session, context: Context, name: string): Promise<StoreMethod> {
  const store = await context.store();
  const methods = await session.methodsOf(store, context.signal);
  const method = methods.get(name);
  if (method !== undefined) return method;
  const known = [...methods.keys()];
  const hint = didYouMean(name, known) || `, only: ${known.join(", ")}`;
  throw new UsageError(`a store of type ${store.type} has no method "${name}"${hint}`);
}

/** If the name resembles a command, a typing error is more likely than a missing store. */
function unknownWithoutStore(name: string, error: unknown, { isMethod }: { isMethod: boolean }): unknown {
  const meant = isMethod ? undefined : nearest(name, firstWords());
  if (meant !== undefined) return new UsageError(`unknown command "${name}"; did you mean "${meant}"?`);
  if (!(error instanceof LatticeError) || error.code !== "failed-precondition") return error;
  return new LatticeError(error.code, `"${name}" may be a method of a store, but ${error.message}`, {
    cause: error,
  });
}

interface Call {
  readonly method: StoreMethod;
  readonly given: Pick<FlagValues, "words" | "literal">;
  readonly label: string;
}

async function call(context: Context, { method: named, given, label }: Call): Promise<void> {
  const { method, words: own } = chooseVariant(named, given.words);
  const { atMs, words: others } = takeAt(method, own);
  const { values, switches, words } = takeFlags(others, methodFlagsOf(method));
  const [path] = values.get("output") ?? [];
  if (path === undefined && switches.has("force")) throw new UsageError("--force needs --output");
  const target = path === undefined ? undefined : { path, mayReplace: switches.has("force") };
  const rest = { ...given, words };
  await writeAndWait(context, { given: (flag) => values.get(flag) ?? [] }, async () =>
    switches.has("lines")
      ? (await import("../session/write-lines.ts")).writeLines(context, method, rest)
      : send(context, { method, given: rest, label }, { target, wantsAll: switches.has("all"), atMs }),
  );
}

interface Target {
  readonly path: string;
  readonly mayReplace: boolean;
}

/** Returns the files that the request names. */
async function send(
  context: Context,
  { method, given, label }: Call,
  { target, wantsAll, atMs }: { target: Target | undefined; wantsAll: boolean; atMs: number | undefined },
): Promise<readonly FileRef[]> {
  const { message, files } = await buildRequest(context, method, given);
  const { stale, signal } = context;
  const request = { store: storeKey(await context.store()), method: method.rpc, message, stale };
  const client = await context.client();
  if (method.kind === "stream") {
    await printStream(context, { client, request, method, label });
    return [];
  }
  const pages: PageCall = {
    method,
    message,
    // A program does not read the note that there is more, so it would take the first page for the whole list.
    wantsAll: wantsAll || (!isAtTerminal(context) && asksForWholeList(method, message)),
    send: (page) =>
      atMs === undefined
        ? client.dynamic.call({ ...request, message: page }, { signal })
        : client.store.callAt(
            { store: request.store, method: request.method, message: page, atMs: BigInt(atMs) },
            { signal },
          ),
  };
  const names = new AuthorNames(client, request.store, signal);
  const answer = isSearch(method) ? await runSearch(context.output, pages, names) : await callForPages(pages);
  if (answer === undefined) return files;
  if (!(await saveAnswer(context, { method, answer, target })))
    await showAnswer(context.output, { method, answer, names });
  return files;
}

/** Writes the value to `target`, or a file to an output that is not a terminal. Returns false if it does neither. */
async function saveAnswer(
  context: Context,
  { method, answer, target }: { method: StoreMethod; answer: Answer; target: Target | undefined },
): Promise<boolean> {
  if (outputFlagsOf(method).length === 0) return false;
  const { output } = context;
  const { reply } = answer;
  const file = fileOf(method.reply, reply);
  const isPiped = output.isRaw || (output.isPiped && !output.json);
  if (target === undefined && (file === undefined || !isPiped)) return false;
  const content = file ?? (reply as { value?: Uint8Array }).value;
  if (content === undefined) return false;
  for (const text of answer.warnings) output.warn(text);
  const { writeContent } = await import("../files/write-content.ts");
  await writeContent(context, content, target ?? { path: "-", mayReplace: false });
  if (output.json) showJson(output, method, reply);
  else for (const note of markNotes(method.reply, reply)) output.note(note);
  return true;
}

/** Throws `not-found` if a query has found nothing. */
export async function showAnswer(
  output: Output,
  { method, answer, names }: { method: StoreMethod; answer: Answer; names: AuthorNames },
): Promise<void> {
  const { reply, warnings } = answer;
  const render = method.kind === "command" ? renderCommandReply : renderReply;
  for (const text of warnings) output.warn(text);
  if (output.isRaw) output.raw(method.reply, reply);
  else if (output.json) showJson(output, method, reply);
  else if (!output.pipeReply(method.reply, reply))
    output.rendering(await names.format((nameOf) => render(method.reply, reply, { ...output, nameOf })));
  const more = moreText(method, reply);
  if (more !== undefined) output.noteMore(more);
}

function showJson(output: Output, method: StoreMethod, reply: object): void {
  if (method.kind === "query" && renderReply(method.reply, reply, output).missing)
    throw new LatticeError("not-found", "not found");
  output.document(toJson(method.reply, reply));
}

/** Prints the stream until a signal; at a prompt or in a script, in the background. */
async function follow(context: Context, source: StreamSource): Promise<void> {
  const { session, output } = context;
  if (session.options.mode === "one-shot") {
    const over = AbortSignal.any([context.signal, session.options.unread]);
    for await (const line of itemsUntilAborted(source.open(over), over)) output.line(line);
    return;
  }
  const { console } = session.options;
  const mark = (id: number) => (output.json ? "" : `#${id} `);
  const { id } = session.subscriptions.start(source, {
    line: (number, text) => console.out(mark(number) + text),
    ended: (number, error) => console.err(`#${number} ${describeEnd(error)}`),
  });
  if (session.options.mode === "repl") output.note(`#${id} is running; unsub ${id} stops it`);
}

async function helpLines(
  context: Context,
  words: readonly string[],
  wantsAll: boolean,
): Promise<readonly string[]> {
  const { paint } = context.output;
  if (words.length === 0)
    return wantsAll ? [...fullHelp(paint), ...(await methodLines(context))] : shortHelp(paint);
  const command = findCommand(words);
  if (command !== undefined && command.path.length === words.length) return commandHelp(command);
  const family = prefixHelp(words);
  if (family !== undefined) return family;
  if (words.length === 1) return methodHelp(await findMethod(context, words, { isForHelp: true }));
  rejectHalfCommand(words);
  rejectReplacedCommand(words);
  throw new UsageError(`unknown command "${words.join(" ")}"; help --all lists the commands`);
}

async function methodLines({ session, signal, output, store: selected }: Context): Promise<string[]> {
  // Help must work without a node or a store.
  const store = await selected().catch(() => undefined);
  if (store !== undefined)
    return methodListHelp(
      `this store (${store.type})`,
      await session.methodsByPermission(store, signal),
      output.paint,
    );
  const allowed = [...(await defaultMethods()).values()];
  return methodListHelp("the default store type", { allowed, denied: [] }, output.paint);
}
