import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { previousCommand, previousPackages } from "../releases/index.ts";
import type { Entrance } from "./caddy.ts";
import { RemoteApp } from "./remote-app.ts";

const TODAY = join(import.meta.dirname, "../../../packages/sdk/app");

/** A node in a process of its own. It does not listen, so it reaches other members only through the keeper. */
export function nodeDevice({ authority }: Entrance, { isPrevious = false } = {}): RemoteApp {
  const folder = mkdtempSync(join(tmpdir(), "lattice-device-"));
  const child = fork(join(import.meta.dirname, "node.program.ts"), [folder], {
    cwd: isPrevious ? previousPackages(["app", "runtime"]) : TODAY,
    env: { ...process.env, NODE_EXTRA_CA_CERTS: authority },
    execArgv: [],
  });
  const ended = once(child, "exit").then(
    (how) => JSON.stringify({ error: `the node has ended with ${how.join("")}` }),
    (error: unknown) => JSON.stringify({ error: String(error) }),
  );
  const waiting: ((result: string) => void)[] = [];
  child.on("message", ([id, result]: [number, string]) => waiting[id]!(result));
  return new RemoteApp(isPrevious ? "previous node" : "node", {
    folder,
    program: isPrevious ? previousCommand() : undefined,
    evaluate: (expression) =>
      Promise.race([
        ended,
        new Promise<string>(
          (resolve) => child.connected && child.send([waiting.push(resolve) - 1, expression]),
        ),
      ]),
    async close() {
      child.kill("SIGKILL");
      await ended;
      rmSync(folder, { recursive: true, force: true });
    },
  });
}
