import { freePort } from "../free-port.ts";
import { Daemon, type DaemonOptions } from "./daemon.ts";

export interface KeeperOptions {
  readonly port?: number | undefined;
  /** Listens for pages too, on the default ports unless a flag names others. */
  readonly hasBrowsers?: boolean;
}

/** A keeper, usually in a process of its own. Its commands are those of its operator. */
export class KeeperDaemon extends Daemon {
  protected override readonly mode = "keeper";
  /** Teams find a keeper only at the address in its token, so a successor must be given this port. */
  port: number | undefined;

  constructor({ port, hasBrowsers = false, ...options }: DaemonOptions & KeeperOptions) {
    const flags = [...(hasBrowsers ? [] : ["--no-browsers"]), ...(options.flags ?? [])];
    super({ ...options, flags, env: { LATTICE_KEEPER_DATA: options.directory, ...options.env } });
    this.port = port;
  }

  override async start(...flags: string[]): Promise<string> {
    this.port ??= await freePort();
    return await super.start("--listen", `127.0.0.1:${this.port}`, ...flags);
  }

  token(account = "acme"): Promise<string> {
    return this.answer("keeper", "token", account);
  }
}
