/** The node of an app during development. If another process runs it already, this one calls it, and takes over when it stops. */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { rows } from "@lattice/rows";
import { connect, type LatticeClient } from "@lattice/rpc";
import type { Runtime, RuntimeOptions } from "@lattice/runtime";
import { isLocked } from "./data-folder.ts";

const TAKE_OVER_MS = 500;
/** The other process may have locked the folder, but not yet created its socket or the team. */
const ATTEMPT_COUNT_MAX = 40;
/** Most links are never used, because each start prints one. */
const INVITE_LIFE_MS = DAY_MS;

export interface DevNodeOptions {
  readonly runtime: RuntimeOptions;
  readonly team: string;
  readonly onWarning: (text: string) => void;
  /** Hears why the node does not run. */
  readonly onError: (error: unknown) => void;
}

export class DevNode {
  readonly #options: DevNodeOptions;
  readonly #closing = new AbortController();
  readonly #firstAttempt = Promise.withResolvers<void>();
  readonly #running: Promise<void>;
  #runtime: Runtime | undefined;
  #hasFailed = false;

  constructor(options: DevNodeOptions) {
    this.#options = options;
    this.#running = this.#run()
      .catch((error: unknown) => {
        this.#hasFailed = true;
        if (!this.#closing.signal.aborted) options.onError(error);
      })
      .finally(this.#firstAttempt.resolve);
  }

  async invite(role: string): Promise<string> {
    const request = { store: this.#options.team, role, expiresInMs: BigInt(INVITE_LIFE_MS) };
    await this.#firstAttempt.promise;
    for (let attempt = 1; ; attempt++) {
      if (this.#hasFailed) throw new LatticeError("unavailable", "no invite, because the node does not run");
      try {
        return (await this.#call((client) => client.store.invite(request))).token;
      } catch (error) {
        const isEarly =
          this.#runtime === undefined && /^(unavailable|not-found)$/.test(LatticeError.from(error).code);
        if (!isEarly || attempt === ATTEMPT_COUNT_MAX) throw error;
        await sleep(TAKE_OVER_MS, undefined, { ref: false });
      }
    }
  }

  /** Can be called twice. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
    await this.#runtime?.close();
  }

  async #call<Result>(work: (client: LatticeClient) => Promise<Result>): Promise<Result> {
    if (this.#runtime !== undefined) return await work(this.#runtime.client);
    const { socketPath } = await import("@lattice/runtime");
    await using client = await connect(socketPath(this.#options.runtime.dataDirectory));
    return await work(client);
  }

  async #run(): Promise<void> {
    // A build and a test load this file too, and need no node.
    const { dataPaths, openRuntime } = await import("@lattice/runtime");
    const { runtime: options } = this.#options;
    for (;;) {
      try {
        const isNew = !existsSync(dataPaths(options.dataDirectory).identity);
        return await this.#setUp(await openRuntime(options), isNew);
      } catch (error) {
        if (!isLocked(error, options.dataDirectory)) throw error;
      }
      this.#firstAttempt.resolve();
      await sleep(TAKE_OVER_MS, undefined, { signal: this.#closing.signal, ref: false });
    }
  }

  /** A node that has an identity but no team is being restored, and must not start a second team. */
  async #setUp(runtime: Runtime, isNew: boolean): Promise<void> {
    const { team: name, onWarning } = this.#options;
    try {
      const { stores } = await runtime.client.store.list({});
      const isMissing = !stores.some((store) => store.name === name);
      if (isMissing && isNew) {
        await runtime.client.store.create({ name, type: rows.type });
      } else if (isMissing)
        onWarning(
          `the node has no store "${name}": import a backup of it, or delete ${runtime.dataDirectory} to start a new team`,
        );
    } catch (error) {
      await runtime.close();
      throw error;
    }
    for (const warning of runtime.warnings) onWarning(warning);
    this.#runtime = runtime;
  }
}
