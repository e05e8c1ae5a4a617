/** The keeper of an app during development. If another process runs it already, this one takes over when that stops. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LatticeError } from "@lattice/model";
import type { OpenKeeperOptions, RunningKeeper } from "@lattice/runtime/keeper";
import { isLocked } from "./data-folder.ts";

const TAKE_OVER_MS = 500;
/** Each browser profile and each private window creates a team of its own. */
const ACCOUNT = { account: "development", teamCountMax: 10_000, quotaBytes: 100 * 2 ** 30 };
/** The first start writes it. Teams know only these addresses, and a keeper never dials. */
const PORTS_FILE = "ports.json";

interface Ports {
  readonly nodes: number;
  readonly pages: number;
}

export interface DevKeeperOptions {
  readonly keeper: OpenKeeperOptions;
  readonly onWarning: (text: string) => void;
  /** Hears why the keeper does not run. */
  readonly onError: (error: unknown) => void;
}

export class DevKeeper {
  readonly #options: DevKeeperOptions;
  readonly #closing = new AbortController();
  readonly #token = Promise.withResolvers<string | undefined>();
  readonly #running: Promise<void>;
  #keeper: RunningKeeper | undefined;

  constructor(options: DevKeeperOptions) {
    this.#options = options;
    this.#running = this.#run()
      .catch((error: unknown) => {
        if (!this.#closing.signal.aborted) options.onError(error);
      })
      .finally(() => this.#token.resolve(undefined));
  }

  /** Undefined if the keeper cannot start. */
  get token(): Promise<string | undefined> {
    return this.#token.promise;
  }

  /** Can be called twice. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
    await this.#keeper?.close();
  }

  async #run(): Promise<void> {
    // A build and a test load this file too, and need no keeper.
    const { keeperToken, openKeeper } = await import("@lattice/runtime/keeper");
    const { keeper: given, onWarning } = this.#options;
    const { dataDirectory } = given;
    const portsFile = join(dataDirectory, PORTS_FILE);
    for (;;) {
      this.#keeper = await openKeeper({ ...networkOf(portsFile), ...given }).catch((error: unknown) =>
        isLocked(error, dataDirectory) ? undefined : Promise.reject(error),
      );
      if (this.#keeper !== undefined) {
        if (!existsSync(portsFile)) writeFileSync(portsFile, JSON.stringify(portsOf(this.#keeper)));
        for (const warning of this.#keeper.warnings) onWarning(warning);
      }
      // Without that file, the other process is still starting.
      if (existsSync(portsFile)) this.#token.resolve(keeperToken({ dataDirectory, ...ACCOUNT }));
      if (this.#keeper !== undefined) return;
      await sleep(TAKE_OVER_MS, undefined, { signal: this.#closing.signal, ref: false });
    }
  }
}

function networkOf(portsFile: string): Pick<OpenKeeperOptions, "listen" | "browsers"> {
  const { nodes, pages } = existsSync(portsFile) ? readPorts(portsFile) : { nodes: 0, pages: 0 };
  return { listen: [{ host: "127.0.0.1", port: nodes }], browsers: { port: pages, carriers: ["websocket"] } };
}

function readPorts(path: string): Ports {
  try {
    const { nodes, pages } = JSON.parse(readFileSync(path, "utf8")) as Ports;
    if (Number.isInteger(nodes) && Number.isInteger(pages)) return { nodes, pages };
  } catch {
    // The error below says what to do.
  }
  throw new LatticeError(
    "failed-precondition",
    `${path} is damaged: delete it, and the keeper gets new ports`,
  );
}

function portsOf({ addresses }: RunningKeeper): Ports {
  const portIn = (pattern: RegExp): number => Number(pattern.exec(addresses.join("\n"))?.[1] ?? 0);
  return { nodes: portIn(/\/tcp\/(\d+)$/m), pages: portIn(/\/tcp\/(\d+)\/ws$/m) };
}
