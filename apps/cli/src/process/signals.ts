/** How commands react to SIGINT, SIGTERM and SIGHUP. */
import { basename } from "node:path";
import type { SignalName, World } from "../world.ts";

export interface Stopping extends Disposable {
  /** Aborts on the first signal. */
  readonly signal: AbortSignal;
  /**
   * The exit code after SIGINT or SIGHUP. It tells a calling script to stop, too. Undefined after SIGTERM,
   * which concerns only this process.
   */
  readonly exitCode: number | undefined;
}

interface StoppingOptions {
  /** The command runs until a signal. Without a terminal, every signal then counts as a normal end. */
  readonly isServer?: boolean;
}

/** By convention, 128 plus the number of the signal. */
const EXIT_CODES: Readonly<Partial<Record<SignalName, number>>> = { SIGINT: 130, SIGHUP: 129 };

const stoppedWorlds = new WeakSet<World>();

/** Notes that a signal has asked the program to end. */
export function noteStopped(world: World): void {
  stoppedWorlds.add(world);
}

export function isStopped(world: World): boolean {
  return stoppedWorlds.has(world);
}

/** Aborts `signal` on the first signal. The second one ends the process, even if closing hangs. */
export function stopOnSignal(world: World, { isServer = false }: StoppingOptions = {}): Stopping {
  const isDetached =
    isServer && ![world.input, world.output, world.errors].some(({ isTTY }) => isTTY === true);
  const abort = new AbortController();
  const removers: (() => void)[] = [];
  let exitCode: number | undefined;
  const dispose = () => {
    for (const remove of removers.splice(0)) remove();
  };
  const stopBy = (name: SignalName) => {
    const stop = () => {
      dispose();
      noteStopped(world);
      exitCode = isDetached ? undefined : EXIT_CODES[name];
      abort.abort();
    };
    removers.push(world.onSignal(name, stop));
  };
  stopBy("SIGINT");
  stopBy("SIGTERM");
  if (isDetached || isUnderNohup(world)) world.onSignal("SIGHUP", () => {});
  else stopBy("SIGHUP");
  return {
    signal: abort.signal,
    get exitCode() {
      return exitCode;
    },
    [Symbol.dispose]: dispose,
  };
}

/**
 * Node resets the ignored SIGHUP of `nohup` at startup. But shells put the name of the started program into
 * the variable `_`.
 */
function isUnderNohup({ env }: World): boolean {
  return basename(env["_"] ?? "") === "nohup";
}

/** Resolves when the signal aborts, or immediately if it already has. */
export function aborted(signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  if (signal.aborted) resolve();
  else signal.addEventListener("abort", () => resolve(), { once: true });
  return promise;
}
