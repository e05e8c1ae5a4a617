/** Makes each `KeeperHost` of a test file a fleet whose PostgreSQL can fail over. Its bucket is in memory. */
import { beforeAll } from "vitest";
import { Postgres as Client } from "../../../packages/keeper-fleet/src/index.ts";
import { Postgres, sql } from "../engines/postgres.ts";
import { Cable } from "../fleet/cable.ts";
import { freePort } from "../free-port.ts";
import { keeperMode } from "../nodes/keeper-host.ts";
import { FleetSite } from "./fleet-site.ts";
import type { SitePorts } from "./keeper-site.ts";
import { mapBucket } from "./map-bucket.ts";

export function useFailovers(): Failovers {
  const failovers = new Failovers();
  beforeAll(async () => {
    const resources = await failovers.open();
    return () => resources.disposeAsync();
  });
  return failovers;
}

/** Simulated time stands still during each step, so no lease lapses. A test leaves its last primary to the next. */
export class Failovers {
  primary!: Postgres;
  standby!: Postgres;
  readonly #resources = new AsyncDisposableStack();
  /** The address of the database. */
  #cable!: Cable;
  #path = "";
  #hold: SitePorts["hold"] = (work) => work;

  async open(): Promise<AsyncDisposableStack> {
    const resources = this.#resources;
    this.primary = resources.adopt(await Postgres.start(), (server) => server.close());
    const url = new URL(await this.primary.createDatabase());
    const from = { host: url.hostname, port: await freePort() };
    this.#cable = resources.use(await Cable.open({ from, to: { ...from, port: this.primary.port } }));
    this.#path = url.pathname;
    url.port = String(from.port);

    const database = resources.adopt(new Client(url.href), (client) => client.close());
    resources.adopt(keeperMode.newSite, (newSite) => void (keeperMode.newSite = newSite));
    keeperMode.newSite = (ports) => {
      this.#hold = ports.hold;
      const site = new FleetSite(Promise.resolve({ database, bucket: mapBucket() }), ports);
      site.hasStandby = true;
      return site;
    };
    return resources;
  }

  /** Runs a statement in the keeper's database, as its administrator. */
  async administer(statement: string): Promise<void> {
    await this.#hold(sql(new URL(this.#path, this.primary.url).href, statement));
  }

  addSynchronousStandby(): Promise<void> {
    return this.#step(() => this.#addStandby({ isSynchronous: true }));
  }

  /** The standby gets no commit after this call. */
  addLaggingStandby(): Promise<void> {
    return this.#step(async () => {
      await this.#addStandby({ isSynchronous: false });
      await this.standby.fallBehind(this.primary);
    });
  }

  /** The former primary is the `standby` afterwards, and is stopped. */
  failOver(): Promise<void> {
    return this.#step(async () => {
      await this.primary.stop();
      await this.standby.promote();
      [this.primary, this.standby] = [this.standby, this.primary];
      this.moveAddress(this.primary);
    });
  }

  restart(): Promise<void> {
    return this.#step(async () => {
      await this.primary.stop();
      await this.primary.start();
    });
  }

  /** Starts the server if it is stopped. All open connections end. */
  leadTo(server: Postgres): Promise<void> {
    return this.#step(async () => {
      await server.start();
      this.moveAddress(server);
      this.#cable.set("refusing");
      this.#cable.set("whole");
    });
  }

  /** Open connections stay where they are, as after a change of DNS. */
  moveAddress({ port }: Postgres): void {
    this.#cable.target = { ...this.#cable.target, port };
  }

  async #addStandby(how: { isSynchronous: boolean }): Promise<void> {
    await this.standby?.close();
    this.standby = this.#resources.adopt(await this.primary.addStandby(how), (server) => server.close());
  }

  #step(work: () => Promise<void>): Promise<void> {
    return this.#hold(work());
  }
}
