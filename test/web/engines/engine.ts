/** The little that the tests need of any browser. Playwright controls only its own builds of Firefox and WebKit. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { Tab } from "../in-tab.ts";

export interface Engine {
  readonly name: string;
  readonly isInstalled: boolean;
  /** The browser keeps all its files in `home`, and saves downloads there. */
  start(home: string): Promise<RunningBrowser>;
}

export interface RunningBrowser {
  newTab(): Promise<Tab>;
  close(): Promise<void>;
}

/** Returns the first group of the first line that matches, and discards all further output. */
export async function awaitLine(output: Readable, pattern: RegExp): Promise<string> {
  const seen: string[] = [];
  for await (const line of createInterface({ input: output })) {
    const found = pattern.exec(line)?.[1];
    seen.push(line);
    if (found === undefined) continue;
    setImmediate(() => output.resume());
    return found;
  }
  throw new Error(`the program has ended: ${seen.join("\n")}`);
}

/** Ends a process that was started with `detached`, and all that it has started. */
export async function endGroup(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, "exit");
  process.kill(-child.pid!, "SIGKILL");
  await ended;
}
