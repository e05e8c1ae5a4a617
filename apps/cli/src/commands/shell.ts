import { UsageError } from "../errors.ts";
import type { Command } from "./command.ts";

export const shellCommands: readonly Command[] = [
  {
    path: ["subs"],
    json: { text: '[{"id": 1, "label": "…"}, …]' },
    group: "shell",
    summary: "List running streams",
    run({ output, session }) {
      const streams = session.subscriptions.list();
      if (output.json) output.document(streams.map(({ id, label }) => ({ id, label })));
      else for (const { id, label } of streams) output.line(`#${id} ${label}`);
    },
  },
  {
    path: ["unsub"],
    group: "shell",
    summary: "Stop a running stream; unsub all stops all of them",
    insteadInShell: "press Ctrl-C to end the stream",
    positionals: [{ name: "n", completes: "stream" }],
    async run({ session }, args) {
      const which = args.text("n");
      if (which === "all") return session.subscriptions.stopAll();
      const match = /^#?(\d{1,9})$/.exec(which);
      if (match === null) throw new UsageError(`"${which}" is not the number of a stream`, "unsub N|all");
      return session.subscriptions.stop(Number(match[1]));
    },
  },
  {
    path: ["completion"],
    group: "shell",
    summary: "Print the script for completion with Tab",
    positionals: [{ name: "shell", completes: "shell" }],
    async run({ output }, args) {
      const { SHELLS, SHELL_SCRIPTS } = await import("../completion/shell-scripts.ts");
      const shell = SHELLS.find((each) => each === args.text("shell"));
      if (shell === undefined)
        throw new UsageError(
          `"${args.text("shell")}" is not a supported shell; use one of ${SHELLS.join(", ")}`,
        );
      for (const line of SHELL_SCRIPTS[shell].split("\n")) output.line(line);
    },
  },
  {
    path: ["help"],
    group: "shell",
    summary: "Show the first steps, or explain a command",
    positionals: [{ name: "command", optional: true, rest: true, completes: "command" }],
    flags: [{ name: "all", help: "list the commands and flags of a node, and the methods of the store" }],
    run: (context, args) => context.help(args.list("command"), { wantsAll: args.has("all") }),
  },
  {
    path: ["quit"],
    group: "shell",
    summary: "Leave the prompt; a daemon keeps running",
    insteadInShell: "to stop a node, end its process; lattice node status shows the process id",
    run: ({ session }) => session.quit(),
  },
];
