/**
 * Parses the command line and environment of `lattice`. Flags override environment variables, which override
 * defaults. Only the values of `--types` and LATTICE_TYPES are combined.
 */
import { delimiter, resolve } from "node:path";
import { listOf, userOfWord, type ClusterSettings } from "../cluster/endpoint-words.ts";
import { UsageError } from "../errors.ts";
import { takeFlags, unknownFlag, type Flag, type FlagValues } from "./flags.ts";
import { LOG_FLAGS, logSettings } from "./log-flags.ts";
import type { LogOptions } from "../process/log.ts";
import { NETWORK_FLAGS, networkSettings } from "./network-flags.ts";
import { WEB_FLAGS, webSettings } from "./web-flags.ts";
import { defaultDataDirectory } from "../data-directory.ts";
import type { NetworkSettings, WebSettings } from "../node-access.ts";
import { COLOR_CHOICES, type ColorChoice } from "../print/paint.ts";
import type { BytesForm } from "../print/value.ts";
import type { Environment } from "../world.ts";
import { teamAsStore } from "./team-flag.ts";
import { refuseUnknownVariables } from "./variables.ts";

/** Also valid for commands without a node. */
const COLOR_FLAG: Flag = {
  name: "color",
  value: "WHEN",
  help: "auto (on a terminal, unless NO_COLOR is set), always or never",
  completes: "color",
};

/** Valid on every line in every mode. */
export const OUTPUT_FLAGS: readonly Flag[] = [
  { name: "json", help: "print JSON, one document per line" },
  { name: "verbose", help: "print everything, including long values and details" },
  { name: "hex", help: "print bytes as hex" },
  { name: "base64", help: "print bytes as base64" },
  { name: "raw", help: "print only the value, unchanged and without a line break" },
  { name: "help", help: "explain the command" },
];

/** Valid on every line that uses a node. */
export const LINE_FLAGS: readonly Flag[] = [
  {
    name: "store",
    value: "STORE",
    help: "store to use: name, path such as team/photos, or start of an id",
    completes: "store",
  },
  { name: "stale", help: "show the old data of a store that needs newer software" },
  ...OUTPUT_FLAGS,
];

/** Valid only directly after `lattice`. */
export const PROCESS_FLAGS: readonly Flag[] = [
  { name: "daemon", help: "run a node until SIGINT or SIGTERM" },
  { name: "embedded", help: "run a node in this process" },
  COLOR_FLAG,
  { name: "data", value: "DIR", help: "data directory" },
  ...NETWORK_FLAGS,
  {
    name: "types",
    value: "MODULE",
    help: "load store types from a file or a package; the node remembers it",
    repeated: true,
  },
  ...WEB_FLAGS,
  {
    name: "endpoints",
    value: "HOST:PORT,…",
    help: "clusters to show on the web page (LATTICE_ENDPOINTS, LATTICE_USER)",
  },
  ...LOG_FLAGS,
  { name: "version", help: "print the version" },
];

export type Mode = "help" | "version" | "complete" | "daemon" | "repl" | "script" | "one-shot";

export interface Invocation {
  readonly mode: Mode;
  /** The words of a single command, including its flags. */
  readonly words: readonly string[];
  readonly embedded: boolean;
  readonly dataDirectory: string;
  readonly hasOwnDataDirectory: boolean;
  readonly network: NetworkSettings;
  /** Modules with store types, as given. */
  readonly types: readonly string[];
  /** Undefined if nothing is logged, which is the default without `--daemon`. */
  readonly log: LogOptions | undefined;
  /** Undefined if the node serves no web page. */
  readonly web: WebSettings | undefined;
  /** Undefined if no cluster is configured. */
  readonly clusters: ClusterSettings | undefined;
  readonly store: string | undefined;
  readonly json: boolean;
  readonly verbose: boolean;
  readonly bytes: BytesForm;
  readonly raw: boolean;
  /** Allows reading a store that needs newer software, as it was before. */
  readonly stale: boolean;
  readonly color: ColorChoice;
}

export interface InvocationOptions {
  readonly env: Environment;
  readonly isTerminal: boolean;
  /** Whether standard error, which gets the log, is a terminal. */
  readonly logsToTerminal?: boolean;
}

/**
 * The first word of requests from shell completion. It is not a command, because a store type may have a
 * method `complete`.
 */
export const COMPLETE_WORD = "__complete";

/** Commands without a node. They have their own flags for data directories and stores. */
const WITHOUT_NODE: ReadonlySet<string> = new Set(["cluster"]);
/** The words after "keeper" in the commands of a keeper's operator, which use no node either. */
const HOSTING_WORDS: ReadonlySet<string> = new Set(
  "start token teams accounts limit suspend resume delete revoke verify backup import export".split(" "),
);

export function readInvocation(typed: readonly string[], options: InvocationOptions): Invocation {
  const { env } = options;
  const argv = typed.join(" ") === "--help --all" ? ["help", "--all"] : withLeadingTeam(typed);
  const first = commandWord(argv);
  if (first !== undefined && WITHOUT_NODE.has(first)) return ofOperator(argv, env);
  if (argv[0] === COMPLETE_WORD) return forCompletion(argv.slice(1), env);
  const given = takeProcessFlags(argv);
  if (given.words[0] === "keeper" && isHosting(given)) return ofHosting(given, env);
  const mode = modeOf(given, options.isTerminal);
  const embedded = given.switches.has("embedded");
  const data = given.values.get("data")?.[0] ?? nonEmpty(env["LATTICE_DATA"]);
  if (given.values.has("types") && mode !== "daemon" && !embedded) {
    throw new UsageError("--types needs --daemon or --embedded");
  }
  if ((given.values.has("log-level") || given.values.has("log-format")) && mode !== "daemon" && !embedded) {
    throw new UsageError("--log-level and --log-format need --daemon or --embedded");
  }
  if ((given.values.has("web") || given.switches.has("no-web")) && mode !== "daemon" && !embedded) {
    throw new UsageError("--web and --no-web need --daemon or --embedded");
  }
  if (given.values.has("endpoints") && mode !== "daemon" && !embedded) {
    throw new UsageError(
      "--endpoints needs --daemon, --embedded, or a cluster command such as lattice cluster status",
    );
  }
  const hasLog = mode === "daemon" || given.values.has("log-level");
  // After `lattice --daemon &`, the log would interrupt the user's next commands, and their questions.
  const isQuiet = options.logsToTerminal === true;
  return {
    mode,
    words: mode === "one-shot" ? commandWords(given) : [],
    embedded,
    dataDirectory: resolve(data ?? defaultDataDirectory(env)),
    hasOwnDataDirectory: data !== undefined,
    network: networkSettings(given, { env, hasNode: mode === "daemon" || embedded }),
    types: [...(given.values.get("types") ?? []), ...envTypes(env)],
    log: hasLog ? logSettings(given, env, { isQuiet }) : undefined,
    web: webSettings(given, { env, isDaemon: mode === "daemon" }),
    clusters: mode === "daemon" || embedded ? clusterSettings(given, env) : undefined,
    store: given.values.get("store")?.[0] ?? nonEmpty(env["LATTICE_STORE"]),
    json: given.switches.has("json"),
    verbose: given.switches.has("verbose"),
    bytes: bytesFormOf(given),
    raw: given.switches.has("raw"),
    stale: given.switches.has("stale"),
    color: colorOf(given),
  };
}

/** Before the command, `--team` cannot be a field of a method. */
function withLeadingTeam(argv: readonly string[]): readonly string[] {
  const at = argv.findIndex((word) => /^--team(=|$)/.test(word));
  const isLeading = at >= 0 && commandWord(takeProcessFlags(argv.slice(0, at)).words) === undefined;
  return isLeading ? teamAsStore(argv, at + 1) : argv;
}

/** The other commands that start with "keeper" go to a node. */
function isHosting({ words: [, next], switches }: FlagValues): boolean {
  if (next === undefined) return !switches.has("help");
  return HOSTING_WORDS.has(next) || next.startsWith("-");
}

/** Puts the name of the command first, and leaves the flags to it. `lattice keeper` is short for `lattice keeper start`. */
function ofHosting(given: FlagValues, env: Environment): Invocation {
  const own = given.words.slice(1);
  const name = HOSTING_WORDS.has(own[0] ?? "") ? own.shift()! : "start";
  const flags = [
    ...[...given.switches].map((flag) => `--${flag}`),
    ...[...given.values].flatMap(([flag, values]) => values.map((value) => `--${flag}=${value}`)),
  ];
  const literal = given.literal === undefined ? [] : ["--", ...given.literal];
  return ofOperator(["keeper", name, ...flags, ...own, ...literal], env);
}

/** A mistyped variable would lead such a command to another cluster or directory, or leave a server without a setting. */
function ofOperator(argv: readonly string[], env: Environment): Invocation {
  if (!argv.includes("--help")) refuseUnknownVariables(env);
  return withoutNode(argv, env);
}

/** After a command, `--version` belongs to that command. */
function takeProcessFlags(argv: readonly string[]): FlagValues {
  const flags = [...PROCESS_FLAGS, ...LINE_FLAGS];
  const given = takeFlags(
    argv,
    flags.filter(({ name }) => name !== "version"),
  );
  return given.words[0]?.startsWith("-") === true ? takeFlags(argv, flags) : given;
}

/** Returns how to print bytes. */
export function bytesFormOf({ switches }: Pick<FlagValues, "switches">): BytesForm {
  if (switches.has("hex") && switches.has("base64"))
    throw new UsageError("use either --hex or --base64, not both");
  if (switches.has("hex")) return "hex";
  return switches.has("base64") ? "base64" : "text";
}

function colorOf({ values }: FlagValues): ColorChoice {
  const [word = "auto"] = values.get("color") ?? [];
  const choice = COLOR_CHOICES.find((each) => each === word);
  if (choice === undefined)
    throw new UsageError(`--color: "${word}" is not one of: ${COLOR_CHOICES.join(", ")}`);
  return choice;
}

/** The line is still being typed, so it must not cause errors. */
function forCompletion(words: readonly string[], env: Environment): Invocation {
  return { ...withoutNode([], env), mode: "complete", words };
}

/** Leaves all flags except `--color` to the command, and moves flags before the command behind it. */
function withoutNode(all: readonly string[], env: Environment): Invocation {
  const given = takeFlags(all, [COLOR_FLAG]);
  const argv = [...given.words, ...(given.literal === undefined ? [] : ["--", ...given.literal])];
  const at = argv.indexOf(commandWord(argv) ?? "");
  const end = argv.indexOf("--");
  const words = at < 0 ? [] : argv.slice(at, end < 0 ? undefined : end);
  const literal = end < 0 ? [] : argv.slice(end);
  return {
    mode: "one-shot",
    words: [...words, ...argv.slice(0, Math.max(0, at)), ...literal],
    embedded: false,
    dataDirectory: resolve(defaultDataDirectory(env)),
    hasOwnDataDirectory: false,
    network: {},
    types: [],
    log: undefined,
    web: undefined,
    clusters: undefined,
    store: undefined,
    json: false,
    verbose: false,
    bytes: "text",
    raw: false,
    stale: false,
    color: colorOf(given),
  };
}

/** Returns the first word that is not an output flag or `--color`. */
function commandWord(argv: readonly string[]): string | undefined {
  const isPassed = (word: string, at: number) =>
    OUTPUT_FLAGS.some(({ name }) => word === `--${name}`) ||
    word.startsWith("--color") ||
    argv[at - 1] === "--color";
  return argv.find((word, at) => !isPassed(word, at));
}

function modeOf(given: FlagValues, isTerminal: boolean): Mode {
  const { switches, words, literal } = given;
  const isScript = words.length === 1 && words[0] === "-";
  const hasCommand = !isScript && words.length + (literal?.length ?? 0) > 0;
  if (switches.has("version")) return "version";
  if (switches.has("help") && !hasCommand) return "help";
  const first = words[0];
  if (hasCommand && first?.startsWith("-") === true) {
    if (/^--wait\b/.test(first))
      throw new UsageError('--wait goes after a command that writes; a script can end with "store wait"');
    const known = [...PROCESS_FLAGS, ...LINE_FLAGS].map(({ name }) => name);
    throw unknownFlag(first, { known, otherwise: "; see lattice help --all" });
  }
  if (switches.has("daemon")) {
    if (switches.has("embedded")) throw new UsageError("use either --daemon or --embedded, not both");
    if (hasCommand || isScript) {
      throw new UsageError("--daemon takes no command; run the command separately, without --daemon");
    }
    return "daemon";
  }
  if (hasCommand) return "one-shot";
  return isScript || !isTerminal ? "script" : "repl";
}

function commandWords(given: FlagValues): readonly string[] {
  const help = given.switches.has("help") ? ["--help"] : [];
  const literal = given.literal === undefined ? [] : ["--", ...given.literal];
  return [...given.words, ...help, ...literal];
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === "" ? undefined : text;
}

function clusterSettings(given: FlagValues, env: Environment): ClusterSettings | undefined {
  const endpoints = listOf(given.values.get("endpoints")?.[0] ?? env["LATTICE_ENDPOINTS"] ?? "");
  return endpoints.length === 0 ? undefined : { endpoints, user: userOfWord(env["LATTICE_USER"]) };
}

function envTypes(env: Environment): readonly string[] {
  return (env["LATTICE_TYPES"] ?? "").split(delimiter).filter((part) => part !== "");
}
