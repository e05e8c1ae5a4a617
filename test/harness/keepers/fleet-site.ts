/** Several processes on a real database. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { chunksOf } from "../../../packages/keeper-fleet/src/engines/objects.ts";
import { recordsOf } from "../../../packages/keeper-fleet/src/engines/records.ts";
import { prepareEngines, type Engines } from "../../../packages/keeper-fleet/src/index.ts";
import type { Keeper, TeamRecord } from "../../../packages/keeper/src/index.ts";
import { assert, toHex } from "../../../packages/model/src/index.ts";
import { MemoryNetwork } from "../../../packages/proof/testkit/src/index.ts";
import { allOf } from "../nodes/steps.ts";
import { Balancer } from "./balancer.ts";
import { filesIn } from "./directory-site.ts";
import { FleetProcess } from "./fleet-process.ts";
import { HeldEngines } from "./held-engines.ts";
import type { KeeperSite, SiteOptions, SitePorts } from "./keeper-site.ts";

type Layout = Readonly<Record<string, Pick<SiteOptions, "openTeamsMax">>>;

/** The entrance has all clients and no room, so it forwards everything. */
const FORWARDING: Layout = { owner: {}, entrance: { openTeamsMax: 0 } };

export class FleetSite implements KeeperSite {
  readonly #ports: SitePorts;
  #started: Promise<void>;

  readonly engines: HeldEngines;
  /** The processes of the next start, by name. */
  layout: Layout | undefined;
  processes: readonly FleetProcess[] = [];
  balancer: Balancer | undefined;
  /** A standby gets only the tables that are logged. */
  hasStandby = false;

  constructor(engines: Promise<Engines>, ports: SitePorts) {
    this.#ports = ports;
    this.engines = new HeldEngines(engines, ports.hold);
    this.#started = this.loseAll();
  }

  /** Returns the keeper of the first process. Closing that stops all. */
  start(options: SiteOptions): Keeper {
    assert(!options.disk && !options.backupDirectory, "a test of the directory does not run on a fleet");
    // With limited room, a test is about one process that has no other to turn to.
    const layout =
      this.layout ??
      ((options.openTeamsMax ?? options.openStoresMax) === undefined ? FORWARDING : { owner: {} });
    const { database, bucket } = this.engines;
    const network = new MemoryNetwork();
    const balancer = (this.balancer = new Balancer(options.transport, () => this.#started));
    this.processes = Object.entries(layout).map(([name, own]) => {
      const directory = join(this.#ports.directory, name);
      const transport = balancer.transportOf(name);
      return new FleetProcess(name, { ...options, ...own, database, bucket, network, directory, transport });
    });
    this.#started = this.#ports.hold(this.#start(options));
    return this.#asOneKeeper(this.processes);
  }

  async stop(): Promise<void> {
    await this.#started;
    await Promise.all([this.balancer?.close(), ...this.processes.map((each) => each.close())]);
    // The next test gets the same database.
    await Promise.all(this.processes.map((each) => each.kill()));
  }

  /** The leases have expired afterwards. */
  async crash(): Promise<void> {
    await Promise.all([this.balancer?.close(), ...this.processes.map((each) => each.kill())]);
    await this.engines.database.query("update lattice.processes set expires = 'epoch'");
  }

  async loseAll(): Promise<void> {
    await this.engines.replaceRows(new Map());
    await this.engines.replaceObjects(new Map());
  }

  /** With `keepsBars`, only the database goes back. */
  async backUp({ keepsBars = false } = {}): Promise<() => Promise<void>> {
    const rows = await this.engines.rows();
    const objects = keepsBars ? undefined : await this.engines.objects();
    return async () => {
      await this.engines.replaceRows(rows);
      if (objects !== undefined) await this.engines.replaceObjects(objects);
    };
  }

  async teams(): Promise<string[]> {
    const rows = await this.engines.database.query<{ id: string }>(
      "select id from lattice.teams union select team from lattice.objects",
    );
    return rows.map(({ id }) => id);
  }

  records(): Promise<TeamRecord[]> {
    return allOf(recordsOf(this.engines.database));
  }

  delayNextRecord(wait: () => Promise<void>): void {
    const owner = this.processes[0]!;
    owner.gates.database = (text, run) => {
      if (!text.includes("insert into lattice.records")) return run();
      owner.heal("database");
      return wait().then(run);
    };
  }

  /** The bucket keeps a freed chunk for seven more days, which does not count here. */
  async fileBytes(team: string): Promise<number> {
    return (await chunksOf(this.engines.database, team)).reduce((sum, { bytes }) => sum + bytes, 0);
  }

  async contents(): Promise<Buffer[]> {
    return [
      ...(await this.engines.databaseContents()),
      ...(await this.engines.objects()).entries().flatMap(([key, bytes]) => [Buffer.from(key), bytes]),
      ...filesIn(this.#ports.directory).map((path) => readFileSync(path)),
    ];
  }

  async #start({ signer, tokenKey, clock }: SiteOptions): Promise<void> {
    await this.#started;
    await prepareEngines(
      this.engines,
      { identity: toHex(signer.publicKey), tokenKey: toHex(tokenKey) },
      clock.now(),
    );
    // Otherwise each simulated second would wait for the disk.
    for (const table of this.hasStandby ? [] : ["processes", "keeper", "primaries"])
      await this.engines.database.query(`alter table lattice.${table} set unlogged`);
    for (const each of this.processes) await each.start();
  }

  #asOneKeeper(processes: readonly FleetProcess[]): Keeper {
    const { keeper } = processes[0]!;
    const close = async (): Promise<void> => (processes === this.processes ? await this.stop() : undefined);
    const sum = (name: "refusalCount" | "failedOpeningCount"): number =>
      processes.reduce((count, each) => count + each.figures()[name], 0);
    const whole: Pick<Keeper, keyof Keeper> = {
      operator: keeper.operator,
      figures: () => ({
        ...keeper.figures(),
        refusalCount: sum("refusalCount"),
        failedOpeningCount: sum("failedOpeningCount"),
      }),
      sweep: () => this.#started.then(() => keeper.sweep()),
      verify: () => this.#started.then(() => keeper.verify()),
      backUp: () => keeper.backUp(),
      close,
      [Symbol.asyncDispose]: close,
    };
    return whole as Keeper;
  }
}
