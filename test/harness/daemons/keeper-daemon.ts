import { Daemon, freePort, type DaemonOptions } from "./daemon.ts";

/** A keeper in a process of its own. Its commands are those of its operator. */
export class KeeperDaemon extends Daemon {
  protected override readonly mode = "keeper";
  /** Teams find a keeper only at the address in its token, so a successor must be given this port. */
  port: number | undefined;

  constructor({ port, ...options }: DaemonOptions & { readonly port?: number | undefined }) {
    super({ ...options, env: { LATTICE_KEEPER_DATA: options.directory, ...options.env } });
    this.port = port;
  }

  override async start(...flags: string[]): Promise<string> {
    this.port ??= await freePort();
    return await super.start("--listen", `127.0.0.1:${this.port}`, "--no-browsers", ...flags);
  }

  token(account = "acme"): Promise<string> {
    return this.answer("keeper", "token", account);
  }
}
