import { Daemon } from "../daemons/daemon.ts";
import { DEADLINE_MS } from "../until.ts";
import { run, type Tab } from "../../web/in-tab.ts";
import type { DeviceCalls } from "./device-calls.ts";

/** Several faults in a row can hit one call. */
const CALL_MS_MAX = 2 * DEADLINE_MS;

interface Remote extends Omit<Tab, "goto"> {
  /** The data directory of a node. */
  readonly folder?: string;
  /** The command of the node's release, if that is not today's. */
  readonly program?: string | undefined;
}

/** A page or a node with the app of device-calls.ts. */
export class RemoteApp {
  readonly kind: string;
  readonly #remote: Remote;

  constructor(kind: string, remote: Remote) {
    this.kind = kind;
    this.#remote = remote;
  }

  /** The message of an error starts with its code. */
  call<Name extends keyof DeviceCalls>(
    name: Name,
    ...args: Parameters<DeviceCalls[Name]>
  ): Promise<Awaited<ReturnType<DeviceCalls[Name]>>> {
    return run(
      this.#remote,
      `let timer;
      const hung = new Promise((resolve) => (timer = setTimeout(resolve, ${CALL_MS_MAX}))).then(async () => {
        throw new Error("${name} hangs on a ${this.kind}: " + JSON.stringify(await calls.status().catch(String)));
      });
      return Promise.race([calls.${name}(...${JSON.stringify(args)}), hung]).finally(() => clearTimeout(timer));`,
    );
  }

  /** The writes to the team's tables that it has, but cannot decrypt. Only a node shows them. */
  async lockedCount(): Promise<number> {
    const { folder: directory, program } = this.#remote;
    if (directory === undefined) return 0;
    const store = await this.call("tablesId");
    const status = await new Daemon({ directory, program }).json<{ locked_count?: number }>(
      "store",
      "status",
      "--store",
      store,
    );
    return status.locked_count ?? 0;
  }

  /** Destroys it with all its data. Can be called twice. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#remote.close();
  }
}
