/** Lets the daemon run a simple command, and prints what it answers; see frames.ts. */
import { connect } from "node:net";
import { resolve } from "node:path";
import { system } from "@lattice/system/basics";
import { defaultDataDirectory } from "../data-directory.ts";
import type { World } from "../world.ts";
import { frameOf, Kind, programName, readFrames, relayPath, type Request } from "./frames.ts";
import { simpleCommand } from "./simple-command.ts";

type Caller = Pick<World, "argv" | "env" | "output" | "errors" | "unread" | "onSignal"> & {
  readonly isInputTerminal: boolean;
};

/** A daemon that is stopped or very busy must not keep the command from saying so. */
const HELLO_MS_MAX = 1_000;
const PASSED = /^(LATTICE_(DATA|STORE)|TERM|NO_COLOR|FORCE_COLOR|_)$/;

/** Resolves to the exit code, to "lost" if the daemon has gone meanwhile, or to undefined if it has not got the command. */
export async function relay(caller: Caller): Promise<number | "lost" | undefined> {
  const { output, errors, unread } = caller;
  const command = simpleCommand(caller.argv);
  if (command === undefined) return undefined;
  const own = command.data ?? (caller.env["LATTICE_DATA"] || undefined);
  const directory = resolve(own ?? defaultDataDirectory(caller.env));
  const request: Request = {
    argv: command.argv,
    env: {
      ...Object.fromEntries(Object.entries(caller.env).filter(([name]) => PASSED.test(name))),
      LATTICE_DATA: own && directory,
    },
    isTerminal: {
      input: caller.isInputTerminal,
      output: output.isTTY === true,
      errors: errors.isTTY === true,
    },
    columns: errors.columns,
  };
  using short = system.shortPath(relayPath(directory));
  const address = addressOf(short.path);
  if (address === undefined) return undefined;
  return await new Promise((end) => {
    let outcome: number | "lost" | undefined;
    const removers: (() => void)[] = [];
    const forgetSignals = (): void => removers.splice(0).forEach((remove) => remove());
    const socket = connect(address);
    const timer = setTimeout(() => socket.destroy(), HELLO_MS_MAX);
    const begin = (): void => {
      outcome = "lost";
      socket.write(frameOf(Kind.request, JSON.stringify(request)));
      // The second signal ends this process, even if the daemon hangs.
      for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
        removers.push(
          caller.onSignal(name, () => {
            forgetSignals();
            socket.write(frameOf(Kind.signal, name));
          }),
        );
    };
    unread.addEventListener("abort", () => socket.resume().write(frameOf(Kind.unread)));
    readFrames(socket, (kind, content) => {
      clearTimeout(timer);
      if (kind === Kind.hello && String(content) === programName()) begin();
      else if (kind === Kind.errors) errors.write(content);
      else if (kind !== Kind.output) {
        if (kind === Kind.exit) outcome = Number(String(content));
        socket.destroy();
      } else if (!unread.aborted && !output.write(content) && !socket.isPaused()) {
        socket.pause();
        output.once("drain", () => socket.resume());
      }
    });
    // The socket closes after an error, too.
    socket.on("error", () => {});
    socket.on("close", () => {
      clearTimeout(timer);
      forgetSignals();
      end(outcome);
    });
  });
}

function addressOf(path: string): string | undefined {
  try {
    return system.socketAddress(path);
  } catch {
    // The daemon is too busy, which the command itself will say.
    return undefined;
  }
}
