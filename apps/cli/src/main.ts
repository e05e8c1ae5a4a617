/** Runs a command line and returns its exit code. */
import { LatticeError, withOutcome } from "@lattice/model";
import { streamConsole } from "./terminal/console.ts";
import { exitCodeOf, formatError, ReportedError, UsageError } from "./errors.ts";
import { readInvocation, type Invocation } from "./line/invocation.ts";
import { flushLogs } from "./process/log-output.ts";
import type { ColorChoice } from "./print/paint.ts";
import { mayWrite } from "./relay/simple-command.ts";
import { packageVersion } from "./version.ts";
import type { World } from "./world.ts";

export async function main(
  world: World,
  logs: { flushLogs(): Promise<void> } = { flushLogs },
): Promise<number> {
  let color: ColorChoice = "auto";
  try {
    if (world.argumentProblem !== undefined) throw new UsageError(world.argumentProblem);
    const isTerminal = world.input.isTTY === true;
    const logsToTerminal = world.errors.isTTY === true;
    const invocation = readInvocation(world.argv, { env: world.env, isTerminal, logsToTerminal });
    ({ color } = invocation);
    const code = await run(world, invocation);
    await logs.flushLogs();
    return code;
  } catch (error) {
    // The error must be the last line.
    await logs.flushLogs();
    if (!(error instanceof ReportedError)) {
      const console = streamConsole(world, color);
      console.err(formatError(error, { json: hasJsonFlag(world), paint: console.paintError }));
    }
    return exitCodeOf(error);
  }
}

/** For a command that the daemon has taken, and has not finished. */
export function reportLost(world: World): number {
  const lost = new LatticeError("unavailable", "the connection to the node was lost");
  const error = mayWrite(world.argv) ? withOutcome(lost, "unknown") : lost;
  const console = streamConsole(world);
  console.err(formatError(error, { json: hasJsonFlag(world), paint: console.paintError }));
  return exitCodeOf(error);
}

function hasJsonFlag({ argv }: World): boolean {
  return argv.find((word) => word === "--json" || word === "--") === "--json";
}

/** Loads only what the mode needs, so that help appears immediately. */
async function run(world: World, invocation: Invocation): Promise<number> {
  switch (invocation.mode) {
    case "version":
      streamConsole(world).out(packageVersion());
      return 0;
    case "help": {
      const { shortHelp } = await import("./line/help.ts");
      const console = streamConsole(world, invocation.color);
      for (const line of shortHelp(console.paint)) console.out(line);
      return 0;
    }
    case "complete":
      return (await import("./modes/complete.ts")).runComplete(world, invocation);
    case "daemon":
      return (await import("./modes/daemon.ts")).runDaemon(world, invocation);
    case "repl":
    case "script":
    case "one-shot":
      return (await import("./modes/commands.ts")).runCommands(world, {
        ...invocation,
        mode: invocation.mode,
      });
  }
}
