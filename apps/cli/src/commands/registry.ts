/** The table of all commands, and how to find one. */
import { didYouMean } from "@lattice/model";
import { wholeToken } from "@lattice/model/internal/whole-token";
import { UsageError } from "../errors.ts";
import { takeFlags, unknownFlag, type FlagValues } from "../line/flags.ts";
import { isPastedToken, joinToken, joinTokenFlags } from "../line/pasted-words.ts";
import { rejectPhraseIn, rejectPhraseInProse } from "../people/phrase-flags.ts";
import {
  CommandArguments,
  isOfNode,
  lineFlagsOf,
  usageOf,
  type Command,
  type Positional,
} from "./command.ts";
import { activityCommand } from "./activity.ts";
import { clusterCommands } from "./cluster.ts";
import { debugCommands } from "./debug.ts";
import { deviceCommands } from "./devices.ts";
import { doctorCommand } from "./doctor.ts";
import { explainCommand } from "./explain.ts";
import { filesCommand } from "./files.ts";
import { identityCommands } from "./identity.ts";
import { hostingCommands } from "./keepers/hosting.ts";
import { keeperCommands } from "./keepers/keeper.ts";
import { lifecycleCommands } from "./lifecycle.ts";
import { pruningCommands } from "./pruning.ts";
import { nodeCommands } from "./node.ts";
import { peerCommands } from "./peer.ts";
import { receiptCommands, withWait } from "./receipts.ts";
import { restoreCommand, revertCommand } from "./restore.ts";
import { roleCommands } from "./roles.ts";
import { shellCommands } from "./shell.ts";
import { storeCommands } from "./store.ts";
import { rejectReplacedCommand } from "./successors.ts";
import { accountBackupCommands } from "./teams/account-backup.ts";
import { accountCommands } from "./teams/account.ts";
import { noticeCommands } from "./teams/notices.ts";
import { teamCommands } from "./teams/team.ts";
import { transferCommands } from "./transfer.ts";
import { whyCommands } from "./why.ts";

export const COMMANDS: readonly Command[] = [
  ...teamCommands,
  ...accountCommands,
  ...accountBackupCommands,
  ...nodeCommands,
  ...deviceCommands,
  ...identityCommands,
  doctorCommand,
  ...storeCommands,
  ...lifecycleCommands,
  ...pruningCommands,
  ...transferCommands,
  explainCommand,
  activityCommand,
  ...noticeCommands,
  restoreCommand,
  revertCommand,
  ...receiptCommands,
  filesCommand,
  ...peerCommands,
  ...roleCommands,
  ...whyCommands,
  ...keeperCommands,
  ...hostingCommands,
  ...clusterCommands,
  ...debugCommands,
  ...shellCommands,
].map((command) => (command.writes === true ? withWait(command) : command));

/** First words of names with several words. */
const COMMAND_PREFIXES: ReadonlySet<string> = new Set(
  COMMANDS.filter((command) => command.path.length > 1).map((command) => command.path[0]!),
);

export function findCommand(words: readonly string[]): Command | undefined {
  return COMMANDS.find((command) => command.path.every((word, index) => words[index] === word));
}

/** Returns the commands whose names start with these words. */
export function commandsBelow(words: readonly string[]): readonly Command[] {
  return COMMANDS.filter((command) => words.every((word, index) => command.path[index] === word));
}

/** Returns the leading words that are the incomplete name of a command; undefined if there are none. */
export function halfCommand(words: readonly string[]): readonly string[] | undefined {
  const first = words[0];
  if (first === undefined || !COMMAND_PREFIXES.has(first)) return undefined;
  let length = 1;
  while (length < words.length && commandsBelow(words.slice(0, length + 1)).length > 0) length++;
  return words.slice(0, length);
}

/** Throws if the line starts with an incomplete name of a command. */
export function rejectHalfCommand(words: readonly string[]): void {
  const half = halfCommand(words);
  if (half === undefined) return;
  rejectReplacedCommand(words);
  const name = half.join(" ");
  const nexts = new Set(commandsBelow(half).map((command) => command.path[half.length]!));
  const next = words[half.length];
  if (next === undefined || next.startsWith("-")) {
    throw new UsageError(`"${name}" needs one of: ${[...nexts].join(", ")}`);
  }
  const hint =
    name === "team" && next === "rename"
      ? '; use "store name NAME --team TEAM"'
      : didYouMean(next, nexts) || suggestForTeam(name, next);
  throw new UsageError(`unknown command "${name} ${next}"${hint || `; "${name} --help" lists its commands`}`);
}

/** A team shares most of its commands with other stores. */
function suggestForTeam(name: string, next: string): string {
  if (name !== "team") return "";
  // "store delete" would only delete this node's copy.
  if (next === "delete") return '; did you mean "team destroy" or "team leave"?';
  const meant = findCommand(["peer", next]) ?? findCommand(["store", next]);
  return meant ? `; did you mean "${meant.path.join(" ")}"?` : "";
}

/** Returns the possible first words of a command. */
export function firstWords(): Iterable<string> {
  return new Set(COMMANDS.map((command) => command.path[0]!));
}

/** Suggests a command or method that resembles the word, or a command whose last word it is. */
export function suggestCommand(word: string, methods: Iterable<string>): string {
  const own = COMMANDS.filter(isOfNode);
  const whole = own.find(({ path }) => path.length > 1 && path.at(-1) === word);
  const near = didYouMean(word, [...methods, ...firstWords()]);
  return near === "" && whole !== undefined ? `; did you mean "${whole.path.join(" ")}"?` : near;
}

export function parseCommand(
  command: Command,
  words: readonly string[],
): { args: CommandArguments; given: FlagValues } {
  const own = joinTokenFlags(command, words.slice(command.path.length));
  if (isAboutPeople(command)) (isPastedToken(command, own) ? rejectPhraseInProse : rejectPhraseIn)(own);
  const flags = [...lineFlagsOf(command), ...(command.parsesItself === true ? [] : (command.flags ?? []))];
  const given = takeFlags(own, flags);
  if (given.switches.has("help")) return { args: emptyArguments(), given };
  if (command.parsesItself === true) {
    const positionals = new Map([["words", [...given.words, ...(given.literal ?? [])]]]);
    return { args: new CommandArguments({ ...given, positionals }), given };
  }
  const rest = (command.positionals ?? []).some(
    (positional) => positional.rest === true && positional.plain !== true,
  );
  const stray = given.words.find((word) => word.startsWith("--"));
  if (stray !== undefined && !rest) {
    if (/^--at(=|$)/.test(stray)) throw noPast(command);
    const names = flags.map((flag) => flag.name);
    throw unknownFlag(stray, { known: names, usage: usageOf(command) });
  }
  // Commands that pass their words on must also pass on `--`.
  const literal = given.literal === undefined ? [] : [...(rest ? ["--"] : []), ...given.literal];
  const all = [...given.words, ...literal];
  const positionals = assign(command, isPastedToken(command, all) ? [joinToken(all)] : all);
  // All members see a name, and so do lists and warnings.
  if (wholeToken(positionals.get("name")?.join(" ") ?? "") !== undefined)
    throw new UsageError("NAME cannot be an invite, a link or a token", usageOf(command));
  return { args: new CommandArguments({ ...given, positionals }), given };
}

/** A user may paste a recovery phrase into such a command by mistake. */
export function isAboutPeople({ group }: Command): boolean {
  return ["team", "account", "peer"].includes(group);
}

function noPast({ group }: Command): UsageError {
  return new UsageError(
    group === "cluster"
      ? 'a cluster keeps revisions, not times: use "cluster get --rev" instead of --at'
      : "--at works only for the queries of a store, such as get and list",
  );
}

function emptyArguments(): CommandArguments {
  return new CommandArguments({ positionals: new Map(), values: new Map(), switches: new Set() });
}

function assign(command: Command, words: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const positionals = command.positionals ?? [];
  const assigned = new Map<string, readonly string[]>();
  let at = 0;
  for (const positional of positionals) {
    const taken = positional.rest === true ? words.slice(at) : words.slice(at, at + 1);
    at += taken.length;
    if (taken.length > 0) assigned.set(positional.name, taken);
    else if (positional.optional !== true) throw missing(command, positional);
  }
  if (at < words.length) throw new UsageError(`"${words[at]}" is an unexpected argument`, usageOf(command));
  return assigned;
}

function missing(command: Command, positional: Positional): UsageError {
  return new UsageError(`${positional.name.toUpperCase()} is missing`, usageOf(command));
}
