/** Generates help from the table of commands and the descriptions in store types. */
import { usageOf, type Command, type Group } from "../commands/command.ts";
import { COMMANDS, commandsBelow } from "../commands/registry.ts";
import type { Flag } from "./flags.ts";
import { LINE_FLAGS, PROCESS_FLAGS } from "./invocation.ts";
import { TEAM_FLAG } from "./team-flag.ts";
import { plainPaint, type Paint } from "../print/paint.ts";
import { alignRows } from "../print/table.ts";
import { methodSummary, type MethodsByPermission, type StoreMethod } from "../session/store-methods.ts";
import { methodFlagsOf, variantFlagsOf } from "./method-flags.ts";

export const GROUP_TITLES: Readonly<Record<Group, string>> = {
  team: "Teams",
  account: "Your account: one phrase for all teams and devices",
  node: "The node",
  store: "Stores",
  peer: "Members of a store",
  person: "You and your devices",
  join: "Joining",
  keeper: "Keepers of an encrypted store",
  hosting: "Running a keeper",
  cluster: "Clusters (see: lattice cluster --help)",
  debug: "Debugging",
  shell: "Prompt and shell",
};

/** The ways to call `lattice`. */
export const USAGE_ROWS: readonly (readonly [words: string, meaning: string])[] = [
  ["lattice", "open a prompt on the running node"],
  ["lattice --daemon", "run a node"],
  ["lattice --embedded", "run a node with a prompt in one process"],
  ["lattice keeper", "run a keeper, which holds encrypted stores and cannot read them"],
  ["lattice COMMAND …", "run one command; the exit code is 0 only on success"],
  ["lattice - < SCRIPT", "run the commands of a script, up to the first error"],
];

export const ENVIRONMENT_ROWS: readonly (readonly [name: string, meaning: string])[] = [
  ["LATTICE_DATA", "default for --data"],
  ["LATTICE_KEEPER_DATA", "default for --data of a keeper"],
  ["LATTICE_STORE", "default for --store"],
  ["LATTICE_LISTEN", "default for --listen, separated by commas"],
  ["LATTICE_ANNOUNCE", "default for --announce, separated by commas"],
  ["LATTICE_DISCOVERY", "off is the same as --no-discovery"],
  ["LATTICE_PORT_MAPPING", "off is the same as --no-port-mapping"],
  ["LATTICE_TYPES", "more modules for --types, separated as in PATH"],
  ["LATTICE_ENDPOINTS", "default for --endpoints"],
  ["LATTICE_PASSPHRASE", "passphrase of an exported identity"],
  ["LATTICE_PHRASE", "recovery phrase, for --phrase, and for commands that cannot work without it"],
  ["LATTICE_USER", "default for --user of cluster commands"],
  ["NO_COLOR, FORCE_COLOR", "default for --color: never, or always"],
  ["LATTICE_LOG_LEVEL, LATTICE_LOG_FORMAT", "defaults for --log-level and --log-format"],
  ["LATTICE_WEB", "default for --web: a port, or off"],
];

/** Returns the output of `lattice --help`. */
export function processHelp(paint: Paint = plainPaint): string[] {
  return [
    paint("title", "Usage:"),
    ...alignRows(USAGE_ROWS.map(([words, meaning]) => [`  ${words}`, meaning])),
    "",
    ...overview(paint),
    "",
    "Every method of the store is a command too. While a node runs, lattice help lists them.",
    "",
    paint("title", "Flags:"),
    ...flagRows([...PROCESS_FLAGS, TEAM_FLAG, ...LINE_FLAGS]),
    "",
    paint("title", "Environment:"),
    ...alignRows(ENVIRONMENT_ROWS.map(([name, meaning]) => [`  ${name}`, meaning])),
  ];
}

/** Returns all commands by group. */
export function overview(paint: Paint = plainPaint): string[] {
  const groups = Map.groupBy(COMMANDS, (command) => command.group);
  return [...groups].flatMap(([group, commands], index) => [
    ...(index === 0 ? [] : [""]),
    paint("title", `${GROUP_TITLES[group]}:`),
    ...alignRows(commands.map((command) => [`  ${nameAndPositionals(command)}`, command.summary])),
  ]);
}

function nameAndPositionals(command: Command): string {
  return usageOf({ ...command, flags: [] });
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
  return alignRows(commands.map((command) => [`  ${nameAndPositionals(command)}`, command.summary]));
}

export function methodListHelp(
  type: string,
  { allowed, denied }: MethodsByPermission,
  paint: Paint = plainPaint,
): string[] {
  const rows = allowed.map((method) => [`  ${method.name}`, methodSummary(method)]);
  const names = denied.map(({ name }) => name).join(", ");
  return [
    "",
    paint("title", `Methods of this store (${type}):`),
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
  ];
}

function flagRows(flags: readonly Flag[]): string[] {
  return alignRows(
    flags.map((flag) => [`  --${flag.name}${flag.value === undefined ? "" : ` ${flag.value}`}`, flag.help]),
  );
}
