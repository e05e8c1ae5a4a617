import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { keeperToken, openKeeper, type RunningKeeper } from "../../packages/runtime/src/keeper/index.ts";
import { freePort } from "../harness/daemons/index.ts";

type Options = Partial<Parameters<typeof openKeeper>[0]>;

/** A keeper in this process, for all tests of the `describe` that creates it. Its ports stay when it starts again. */
export class KeeperForPages {
  dataDirectory = "";
  /** For WebSockets. */
  port = 0;
  #nodePort = 0;
  #options: Options = {};
  #running: RunningKeeper | undefined;

  constructor(optionsFor: (port: number) => Options | Promise<Options> = () => ({})) {
    beforeAll(async () => {
      this.dataDirectory = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
      this.port = await freePort();
      this.#nodePort = await freePort();
      this.#options = await optionsFor(this.port);
      await this.start();
    });
    afterAll(async () => {
      await this.stop();
      rmSync(this.dataDirectory, { recursive: true, force: true });
    });
  }

  get running(): RunningKeeper {
    return this.#running!;
  }

  async start(): Promise<void> {
    this.#running = await openKeeper({
      dataDirectory: this.dataDirectory,
      listen: [{ host: "127.0.0.1", port: this.#nodePort }],
      browsers: { port: this.port, carriers: ["websocket"] },
      ...this.#options,
    });
  }

  async stop(): Promise<void> {
    await this.#running?.close();
  }

  token(options: { readonly expiresInMs?: number; readonly teamCountMax?: number } = {}): string {
    return keeperToken({ dataDirectory: this.dataDirectory, account: "site", ...options });
  }
}
