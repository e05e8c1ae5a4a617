/** Runs `lattice` on a real node in this process. The command needs a data directory, so this is no simulated node. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sha256, utf8 } from "@lattice/model";
import type { LatticeClient } from "@lattice/rpc";
import { openRuntime, type Runtime, type RuntimeOptions } from "@lattice/runtime";
import { putIdentity } from "@lattice/runtime/identity";
import { expect, onTestFinished } from "vitest";
import { systemNodeAccess } from "../src/node-access.ts";
import { COMMAND_WORDING } from "../src/print/wording.ts";
import { run, start, type Result, type Run, type RunOptions } from "./harness.ts";

/** A test vector of BIP 39, and the phrase of the people in the saved exports. */
export const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";

interface Options extends RunOptions {
  /** Replaces methods of the client of a node without a socket. */
  readonly dynamic?: Partial<LatticeClient["dynamic"]>;
  readonly store?: Partial<LatticeClient["store"]>;
}

interface OpenOptions extends Pick<RuntimeOptions, "web" | "serve"> {
  /** Default: the name decides the identity. */
  readonly seed?: Uint8Array;
}

export class RealNode implements AsyncDisposable {
  readonly #hasSocket: boolean;
  readonly runtime: Runtime;
  readonly client: LatticeClient;

  private constructor(runtime: Runtime, hasSocket: boolean) {
    this.#hasSocket = hasSocket;
    this.runtime = runtime;
    this.client = runtime.client;
  }

  /** Commands call the node directly, and use the store `main`. */
  static open(name = "ann"): Promise<RealNode> {
    return RealNode.#open(name, { serve: false });
  }

  /** Commands find the node at its socket, as they do for a user. It closes after the test. */
  static async serving(name: string, options: OpenOptions = {}): Promise<RealNode> {
    const node = await RealNode.#open(name, options);
    onTestFinished(() => node[Symbol.asyncDispose]());
    return node;
  }

  static async #open(
    name: string,
    { seed = sha256(utf8(name)), ...options }: OpenOptions,
  ): Promise<RealNode> {
    const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-cli-"));
    putIdentity(dataDirectory, seed);
    const listen = [{ host: "127.0.0.1" }];
    const runtime = await openRuntime({ dataDirectory, listen, wording: COMMAND_WORDING, ...options });
    await runtime.client.node.setName({ name });
    return new RealNode(runtime, options.serve !== false);
  }

  /** The output of a command that must succeed. */
  async answer(line: string, options?: Options): Promise<string> {
    const { code, out, err } = await this.run(line, options);
    expect(code, `${line}: ${out}${err}`).toBe(0);
    return out.trimEnd();
  }

  /** Makes the other node a device of this one's account, with all its teams. */
  async link(device: RealNode): Promise<void> {
    await device.answer(`account join ${await this.answer("account link --no-wait")} --yes`);
  }

  /** Joins as a program can, so that the node gets no account and no phrase. */
  async joinWithoutAccount(token: string): Promise<void> {
    for await (const _ of this.client.node.join({ token }));
  }

  /** The error of a command that must fail. */
  async refusal(line: string, options?: Options): Promise<string> {
    const { code, out, err } = await this.run(line, options);
    expect(code, `${line}: ${out}${err}`).toBe(1);
    return err;
  }

  /** A line is split at spaces, except in the name of a device, such as `ben (phone)`. */
  run(line: string | readonly string[], options: Options = {}): Promise<Result> {
    return run(typeof line === "string" ? line.split(/ (?!\()/) : line, this.#runOptions(options));
  }

  start(argv: readonly string[], options: Options = {}): Run {
    return start(argv, this.#runOptions(options));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.runtime.close();
    rmSync(this.runtime.dataDirectory, { recursive: true });
  }

  #runOptions({ dynamic, store, ...options }: Options): RunOptions {
    const env = { LATTICE_DATA: this.runtime.dataDirectory, LATTICE_PHRASE: PHRASE, ...options.env };
    if (this.#hasSocket) return { ...options, env, access: systemNodeAccess };
    const client = {
      ...this.client,
      dynamic: { ...this.client.dynamic, ...dynamic },
      store: { ...this.client.store, ...store },
      close: async () => {},
    };
    return {
      ...options,
      env: { LATTICE_STORE: "main", ...env },
      access: { ...systemNodeAccess, connect: async () => client },
    };
  }
}
