/** The child process of a gateway, from its start to its end. */
import { fork, type ChildProcess } from "node:child_process";
import { GATEWAY_START_TIMEOUT_MS } from "../limits.ts";
import type { Bound, GatewayAnswer, GatewayConfig } from "./gateway-config.ts";

const isSource = import.meta.url.endsWith(".ts");

export class GatewayProcess {
  /** Rejects if the process ends before it listens. */
  readonly bound: Promise<Bound>;
  readonly ended: Promise<unknown>;
  readonly #child: ChildProcess;

  constructor(config: GatewayConfig) {
    const program = new URL(`./browser-gateway.${isSource ? "ts" : "js"}`, import.meta.url);
    // The flags of a program that embeds a node, such as its loaders, are not meant for this process.
    const { NODE_OPTIONS: _options, ...env } = process.env;
    const execArgv = isSource ? ["--conditions=@lattice/source"] : [];
    // The argument is for people who list processes.
    const child = fork(program, [config.carrier], {
      execArgv,
      env,
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    const timer = setTimeout(() => child.kill("SIGKILL"), GATEWAY_START_TIMEOUT_MS);
    this.#child = child;
    this.ended = new Promise((resolve) => child.on("exit", resolve).on("error", resolve));
    this.bound = new Promise<Bound>((resolve, reject) => {
      child.once("message", (answer: GatewayAnswer) =>
        "error" in answer ? reject(new Error(answer.error)) : resolve(answer),
      );
      void this.ended.then(() => reject(new Error("its process has ended during the start")));
      child.send(config, () => undefined);
    }).finally(() => clearTimeout(timer));
  }

  /** Kills the process at once, which is safe because a gateway has no state. */
  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.ended;
  }
}
