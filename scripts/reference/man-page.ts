/** The man page, with the macros of man(7). */
import { usageOf } from "../../apps/cli/src/commands/command.ts";
import { COMMANDS } from "../../apps/cli/src/commands/registry.ts";
import type { Flag } from "../../apps/cli/src/line/flags.ts";
import { GROUP_TITLES, USAGE_ROWS } from "../../apps/cli/src/line/help.ts";
import { ENVIRONMENT_ROWS } from "../../apps/cli/src/line/variables.ts";
import { LINE_FLAGS, PROCESS_FLAGS } from "../../apps/cli/src/line/invocation.ts";
import { packageVersion } from "../../apps/cli/src/version.ts";

/** Last change to the layout of the page. */
const DATE = "2027-01-03";

export function manPage(): string {
  const groups = Map.groupBy(COMMANDS, (command) => command.group);
  return [
    `.TH LATTICE 1 ${DATE} "lattice ${packageVersion()}" "Lattice"`,
    ".SH NAME",
    "lattice \\- share data between computers without a server",
    ".SH SYNOPSIS",
    ...USAGE_ROWS.flatMap(([words, meaning], index) => [
      ...(index === 0 ? [] : [".br"]),
      `${bold(words)} \\(em ${escape(meaning)}`,
    ]),
    ".SH DESCRIPTION",
    ...paragraph(
      "lattice runs a node and controls it. A node shares its stores with other nodes, and each of them can write at any time, " +
        "even offline. Every method of a store is a command too; lattice help --all lists them.",
    ),
    ".SH OPTIONS",
    "These flags come directly after lattice:",
    ...flagItems(PROCESS_FLAGS),
    ".PP",
    ...paragraph(
      "These are valid on every line. Commands for clusters and for running a keeper do not accept --store and --stale.",
    ),
    ...flagItems(LINE_FLAGS),
    ".SH COMMANDS",
    ...[...groups].flatMap(([group, commands]) => [
      `.SS "${escape(GROUP_TITLES[group])}"`,
      ...commands.flatMap((command) => [
        ".TP",
        bold(usageOf({ ...command, flags: [] })),
        ...paragraph(`${command.summary}.`),
        ...(command.flags === undefined ? [] : [".RS", ...flagItems(command.flags), ".RE"]),
      ]),
    ]),
    ".SH VALUES",
    ...paragraph(
      "Write bytes as text, hex:00ff, base64:AP8=, @FILE for the content of a file, or - for the standard input of a single command. " +
        "Write text:@x for text that looks like one of these. Bytes are printed as text if they are printable, otherwise as hex; " +
        "--hex, --base64 and --raw change this.",
    ),
    ".SH ENVIRONMENT",
    ...ENVIRONMENT_ROWS.flatMap(([name, meaning]) => [".TP", bold(name), escape(meaning)]),
    ".SH EXIT STATUS",
    ...paragraph(
      "0 on success; 1 on failure; 2 if the arguments are invalid; 130 or 129 if Ctrl-C or a closed terminal stopped the command.",
    ),
    ".SH FILES",
    ".TP",
    bold("$XDG_DATA_HOME/lattice, ~/.local/share/lattice"),
    "The data directory on Linux; on macOS ~/Library/Application Support/lattice.",
    ".TP",
    bold("$XDG_DATA_HOME/lattice-keeper, ~/.local/share/lattice-keeper"),
    "The data directory of a keeper on Linux.",
    "",
  ]
    .join("\n")
    .replaceAll(/\n+$/g, "\n");
}

function flagItems(flags: readonly Flag[]): string[] {
  return flags.flatMap(({ name, value, help }) => [
    ".TP",
    `\\fB${escape(`--${name}`)}\\fR${value === undefined ? "" : ` \\fI${escape(value)}\\fR`}`,
    ...paragraph(help),
  ]);
}

/** Leaves room for escapes. */
const LINE_LENGTH = 64;

function paragraph(text: string): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length > LINE_LENGTH || /[.;]$/.test(last)) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines.map(escape);
}

function bold(text: string): string {
  return `\\fB${escape(text)}\\fR`;
}

function escape(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll("…", "\\&...")
    .replaceAll('"', "\\(dq")
    .replaceAll("'", "\\(aq")
    .replace(/^\./, "\\&.");
}
