/** Opens a node in this process, as configured by flags. */
import { streamConsole } from "../terminal/console.ts";
import type { Invocation } from "../line/invocation.ts";
import { openLog } from "../process/log.ts";
import { isStopped } from "../process/signals.ts";
import type { RunningNode } from "../node-access.ts";
import { oneLine } from "../print/text.ts";
import { StateFiles } from "../session/state-files.ts";
import type { World } from "../world.ts";

/** Prints the node's warnings, or logs them if there is a log. It leaves out those in `told`, and adds its own. */
export async function openNode(
  world: World,
  invocation: Invocation,
  told: Set<string> = new Set(),
): Promise<RunningNode> {
  const { dataDirectory, network, types, web, clusters } = invocation;
  const log = invocation.log && openLog(world, invocation.log);
  const console = streamConsole(world, invocation.color);
  const print = (text: string): void =>
    console.err(`${console.paintError("warning", "warning:")} ${oneLine(text)}`);
  // It must not fail the command, because whoever repeats that would write twice.
  const onNetworkFailure = (failure: string): void => {
    if (told.has(failure)) return;
    told.add(failure);
    const text = `writes are saved here, not synced: ${failure}`;
    if (log === undefined) print(text);
    else log("error", text);
  };
  const node = await world.node.open({
    dataDirectory,
    typeModules: types,
    isStopped: () => isStopped(world),
    ...(log === undefined ? {} : { log }),
    ...network,
    ...(invocation.mode === "one-shot" && { startsNetworkLater: true, onNetworkFailure }),
    ...(web === undefined ? {} : { web }),
    ...(clusters === undefined ? {} : { clusters }),
  });
  // The node may erase data at any time, so no copy of it may stay in its directory.
  const files = new StateFiles(dataDirectory);
  if (files.readHistory().length > 0) (await import("./saved-history.ts")).cleanHistory(files);
  // A terminal's log has only errors by default, but its user must still hear of a problem at the start.
  const isQuietTerminal = world.errors.isTTY === true && invocation.log?.level === "error";
  const tell = (): void => {
    for (const warning of node.warnings) {
      if (told.has(warning)) continue;
      told.add(warning);
      if (log !== undefined && !isQuietTerminal) log("warn", "warning", { text: warning });
      else print(warning);
    }
  };
  tell();
  // A network that starts later has its warnings only then.
  return { ...node, close: () => node.close().then(tell) };
}
