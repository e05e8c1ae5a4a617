/** Generates help from the table of commands and the descriptions in store types. */
import { usageOf, type Command, type Group } from "../commands/command.ts";
import { COMMANDS, commandsBelow } from "../commands/registry.ts";
import type { Flag } from "./flags.ts";
import { LINE_FLAGS, PROCESS_FLAGS } from "./invocation.ts";
import { TEAM_FLAG } from "./team-flag.ts";
import { ENVIRONMENT_ROWS } from "./variables.ts";
import { plainPaint, type Paint } from "../print/paint.ts";
import { alignRows } from "../print/table.ts";
import { methodSummary, type MethodsByPermission, type StoreMethod } from "../session/store-methods.ts";
import { positionalFields, takesText } from "../fields/arguments.ts";
import { methodFlagsOf, variantFlagsOf } from "./method-flags.ts";

export const GROUP_TITLES: Readonly<Record<Group, string>> = {
  team: "Teams",
  account: "Your account: one phrase for all teams and devices",
  node: "The node",
  store: "Stores",
  peer: "Members of a store",
  keeper: "Keepers of an encrypted store",
  hosting: "Running a keeper",
  cluster: "Clusters",
  debug: "Debugging",
  shell: "Prompt and shell",
};

/** Most users need none of these groups, so `help --all` only names their pages. Each page is `help WORD`. */
const OWN_PAGES: ReadonlyMap<Group, string> = new Map([
  ["hosting", "keeper"],
  ["cluster", "cluster"],
  ["debug", "debug"],
]);

/** The ways to call `lattice`. */
export const USAGE_ROWS: readonly (readonly [words: string, meaning: string])[] = [
  ["lattice", "open a prompt on the running node"],
  ["lattice --daemon", "run a node"],
  ["lattice --embedded", "run a node with a prompt in one process"],
  ["lattice keeper", "run a keeper, which holds encrypted stores and cannot read them"],
  ["lattice COMMAND …", "run one command; the exit code is 0 only on success"],
  ["lattice - < SCRIPT", "run the commands of a script, up to the first error"],
];

/** Must fit 24 lines of 80 columns. */
const FIRST_STEPS = `Run a node on each machine. Then type "lattice COMMAND", or use the prompt:
  lattice --daemon   Run a node, and leave it running; --data DIR picks a folder
  lattice            Open a prompt on that node; --embedded starts its own

Start a team, and add people or your own devices:
  team create NAME   Create a team, whose members all share its data
  peer invite        Print an invite for another person
  team join INVITE   Join a team with that invite
  account link       Print a link for another device of yours, and wait for it
  account join LINK  On the other device, join all your teams with that link
  account status     Show your teams and devices

Use the data, even offline. A team has keys, or tables if made with --type rows:
  put KEY VALUE      Set a key to a value
  get KEY            Print the value of a key
  insert TABLE A=1   Add a row to a table; "tables" lists the tables
  list [PREFIX]      List keys and their values; "list TABLE" lists rows
  node link          Print a link to the web page of this node

Learn more:
  help cluster       List the commands for a cluster, which can replace etcd
  help keeper        List those for running a keeper; "help debug" for debugging
  help COMMAND       Explain a command, such as "help put" or "help team"
  help --all         List the other commands, flags, and your store's methods`;

export function shortHelp(paint: Paint): string[] {
  return FIRST_STEPS.split("\n").map((line) => (line.endsWith(":") ? paint("title", line) : line));
}

/** Lists everything except the methods of a store, and the commands that have pages of their own. */
export function fullHelp(paint: Paint = plainPaint): string[] {
  const commands = COMMANDS.filter(({ group }) => !OWN_PAGES.has(group));
  const pages = [...OWN_PAGES].map(([group, word]) => [`  help ${word}`, GROUP_TITLES[group]]);
  return [
    ...section("Usage", alignRows(USAGE_ROWS.map(([words, meaning]) => [`  ${words}`, meaning])), paint),
    ...groupSections(commands, paint),
    ...section("More commands", alignRows(pages), paint),
    ...section("Flags", flagRows([...PROCESS_FLAGS, TEAM_FLAG, ...LINE_FLAGS]), paint),
    ...section(
      "Environment",
      alignRows(ENVIRONMENT_ROWS.map(([name, meaning]) => [`  ${name}`, meaning])),
      paint,
    ),
  ];
}

function groupSections(commands: readonly Command[], paint: Paint): string[] {
  const groups = Map.groupBy(commands, ({ group }) => group);
  return [...groups].flatMap(([group, members]) => section(GROUP_TITLES[group], commandRows(members), paint));
}

function section(title: string, lines: readonly string[], paint: Paint): string[] {
  return [paint("title", `${title}:`), ...lines, ""];
}

function commandRows(commands: readonly Command[]): string[] {
  return alignRows(commands.map((command) => [`  ${usageOf({ ...command, flags: [] })}`, command.summary]));
}

export function commandHelp(command: Command): string[] {
  const flags = command.flags ?? [];
  return [
    command.summary,
    `  ${usageOf(command)}`,
    ...(flags.length === 0 ? [] : ["", "Flags:", ...flagRows(flags)]),
  ];
}

/** Returns the commands whose names start with these words; undefined if there are none. */
export function prefixHelp(words: readonly string[]): string[] | undefined {
  const commands = commandsBelow(words);
  if (commands.length === 0) return undefined;
  const isPage = words.length === 1 && commands.some(({ group }) => OWN_PAGES.has(group));
  if (!isPage) return commandRows(commands);
  return [
    ...groupSections(commands, plainPaint),
    `"help ${words[0]!} COMMAND" explains a command and its flags.`,
  ];
}

export function methodListHelp(
  owner: string,
  { allowed, denied }: MethodsByPermission,
  paint: Paint,
): string[] {
  const rows = allowed.map((method) => [`  ${method.name}`, methodSummary(method)]);
  const names = denied.map(({ name }) => name).join(", ");
  return [
    paint("title", `Methods of ${owner}:`),
    ...alignRows(rows),
    ...(names === "" ? [] : ["", `These need a higher role than this node has: ${names}`]),
  ];
}

export function methodHelp(method: StoreMethod): string[] {
  const summary = methodSummary(method);
  const flags = [...variantFlagsOf(method), ...methodFlagsOf(method)];
  const fields = method.arguments.filter((argument) => argument.help !== "");
  const rows = fields.map(({ name, help }) => [`  ${name}`, help]);
  return [
    ...(summary === "" ? [] : [summary]),
    `  ${method.usage}`,
    ...(rows.length === 0 ? [] : ["", "Arguments:", ...alignRows(rows)]),
    ...(flags.length === 0 ? [] : ["", "Flags:", ...flagRows(flags)]),
    ...scriptHint(method),
  ];
}

function scriptHint({ name, request }: StoreMethod): string[] {
  const fields = positionalFields(request);
  if (fields.length === 0 || !fields.every(takesText)) return [];
  const variables = fields.map((field) => `"$${field.name}"`).join(" ");
  return ["", `In scripts, write ${name} -- ${variables}: after --, any text stays as it is.`];
}

function flagRows(flags: readonly Flag[]): string[] {
  return alignRows(
    flags.map((flag) => [`  --${flag.name}${flag.value === undefined ? "" : ` ${flag.value}`}`, flag.help]),
  );
}
