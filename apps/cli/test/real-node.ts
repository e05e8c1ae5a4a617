/** Runs `lattice` on a real node in this process. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LatticeClient } from "@lattice/rpc";
import { openRuntime, type Runtime } from "@lattice/runtime";
import { systemNodeAccess } from "../src/node-access.ts";
import { COMMAND_WORDING } from "../src/print/wording.ts";
import { run, start, type Result, type Run, type RunOptions } from "./harness.ts";

interface Options extends RunOptions {
  /** Replaces methods of the client. */
  readonly dynamic?: Partial<LatticeClient["dynamic"]>;
  readonly store?: Partial<LatticeClient["store"]>;
}

export class RealNode implements AsyncDisposable {
  readonly #runtime: Runtime;
  readonly client: LatticeClient;

  private constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.client = runtime.client;
  }

  static async open(): Promise<RealNode> {
    const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-cli-"));
    const listen = [{ host: "127.0.0.1" }];
    return new RealNode(await openRuntime({ dataDirectory, listen, serve: false, wording: COMMAND_WORDING }));
  }

  run(argv: readonly string[], options: Options = {}): Promise<Result> {
    return run(argv, this.#runOptions(options));
  }

  start(argv: readonly string[], options: Options = {}): Run {
    return start(argv, this.#runOptions(options));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#runtime.close();
    rmSync(this.#runtime.dataDirectory, { recursive: true });
  }

  #runOptions({ dynamic, store, ...options }: Options): RunOptions {
    const client = {
      ...this.client,
      dynamic: { ...this.client.dynamic, ...dynamic },
      store: { ...this.client.store, ...store },
      close: async () => {},
    };
    return {
      ...options,
      env: { LATTICE_DATA: this.#runtime.dataDirectory, LATTICE_STORE: "main", ...options.env },
      access: { ...systemNodeAccess, connect: async () => client },
    };
  }
}
