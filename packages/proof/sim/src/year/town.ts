import { equalBytes, idText, toHex } from "@lattice/model";
import { DAY_MS, HOUR_MS } from "@lattice/model/internal/time-units";
import { headingOf, type Breach } from "../laws/breach.ts";
import { SimKeeper } from "../life/keeper/sim-keeper.ts";
import { Person } from "../life/person.ts";
import { Team } from "../life/team.ts";
import type { Prng } from "../prng.ts";
import { appEdge, type AppOptions } from "./edges/app-edge.ts";
import { commandEdge } from "./edges/command-edge.ts";
import type { Edge } from "./edges/edge.ts";
import type { Club, Device, Forgery, Human } from "./model.ts";

const NAMES = ["ann", "ben", "cara", "dan", "eve", "finn", "gus", "hana"];
/** How long a person looks at a device. */
const GLANCE_MS = 3_000;

/** One event, and the source of its choices. */
export interface Turn {
  readonly town: Town;
  readonly random: Prng;
}

interface TownOptions extends Pick<AppOptions, "watchAccount"> {
  readonly keepsTimeline: boolean;
  /** Default: the seed decides. */
  readonly usesKeepers?: boolean;
  /** Apps then run in Node, and reach each other. Default: they run in pages. */
  readonly hasAppsInNode?: boolean;
  /** Whether apps have `circleTables`. Default: false. */
  readonly hasCircles?: boolean;
  /** Default: false. */
  readonly isHeedless?: boolean;
}

/**
 * A *town* is all that one run of `year` or `table` simulates: the people, their devices and teams, two keepers, the network
 * and the time. Events act through it, as people would: they open a device, use it, and close it again.
 */
export class Town {
  /** Has the network, the time and the trace. */
  readonly world: Team;
  readonly keepers: readonly [SimKeeper, SimKeeper];
  /** Without those who are gone for good. */
  humans: Human[] = [];
  /** The teams that are in use, as the model expects them. */
  clubs: Club[] = [];
  /** Those that everybody has given up. */
  readonly ended: Club[] = [];
  /** The one that the app's server has tokens for. */
  keeper: SimKeeper;
  /** Otherwise nobody uses a page, and all machines run whenever somebody waits for a sync. */
  readonly usesKeepers: boolean;
  /** Nobody passes an option or follows a warning. */
  readonly isHeedless: boolean;
  /** A keeper or a device has lost its data, so some files may be nowhere. */
  mayLackFiles = false;
  /** When a keeper last lost its data, by the world's wall clock. */
  keeperLossMs = -Infinity;
  /** The devices that thieves have stolen or linked. They are not among `devices`. */
  readonly thieves: Device[] = [];
  readonly forgeries: Forgery[] = [];
  /** The people from whom a device was stolen. */
  readonly victims = new Set<Human>();
  /** The names and texts that no keeper may receive. */
  readonly secrets: string[] = [];
  /** The teams whose keeper has a quota that is too small for any write. */
  readonly fullClubs = new Set<Club>();
  readonly breaches: Breach[] = [];
  /** Also has those that no person owns any longer. */
  readonly #everyDevice: Device[] = [];
  readonly #hasAppsInNode: boolean;
  readonly #hasCircles: boolean;
  readonly #watchAccount: AppOptions["watchAccount"];
  readonly #counts = new Map<string, number>();

  constructor(seed: string, options: TownOptions) {
    this.world = new Team({ seed, roles: [], isEncrypted: true, actions: [], untilMs: 0 }, options);
    const { queue: scheduler, network, random, keeper } = this.world;
    const other = new SimKeeper({ name: "other keeper", scheduler, network, random: random.fork("other") });
    this.usesKeepers = options.usesKeepers ?? random.fork("keepers").chance(0.75);
    this.isHeedless = options.isHeedless ?? false;
    this.#hasAppsInNode = options.hasAppsInNode ?? false;
    this.#hasCircles = options.hasCircles ?? false;
    this.#watchAccount = options.watchAccount;
    this.keepers = [(this.keeper = keeper!), other];
  }

  get devices(): Device[] {
    return this.humans.flatMap(({ devices }) => devices);
  }

  clubsOf(human: Human): Club[] {
    return this.clubs.filter(({ roles }) => roles.has(human));
  }

  noteBreach(breach: Breach): void {
    this.world.tell(breach.device, `BREAKS ${headingOf(breach)}`);
    this.breaches.push(breach);
  }

  /** Such as "row3". */
  next(kind: string): string {
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
    return `${kind}${this.#counts.get(kind)!}`;
  }

  /** Like `next`, but too long to occur by chance in the encrypted bytes that a keeper receives. */
  nextSecret(kind: string): string {
    const secret = `${this.next(kind)}-secret`;
    this.secrets.push(secret);
    return secret;
  }

  /** Like the starter's, it is for a new customer, and lasts an hour. */
  token(keeper = this.keeper, quotaBytes = 2 ** 40): string {
    if (!this.usesKeepers) return "";
    const untilMs = Math.floor(this.world.wallMs) + HOUR_MS;
    return keeper.token(quotaBytes, { account: this.next("customer"), untilMs });
  }

  /** What a recovery asks: the keeper, or else the link of a device that still works. */
  async addressFor(survivor: Device): Promise<string> {
    if (this.usesKeepers) return this.keeper.address();
    return await (await this.goOnline(survivor)).link("my-account");
  }

  /** A page needs a keeper, so without one the person uses the command instead. */
  newHuman(wanted: Human["uses"]): Human {
    const uses = this.usesKeepers || this.#hasAppsInNode ? wanted : "command";
    const number = Number(this.next(""));
    const name = NAMES[number - 1] ?? `guest${number}-`;
    const human = { name, uses, devices: [], paper: undefined, isSaved: false, isAway: false };
    this.humans.push(human);
    this.world.tell(human, `uses the ${uses}`);
    this.newDevice(human);
    return human;
  }

  newDevice(human: Human): Device {
    const { queue: scheduler, network, random, people, owner } = this.world;
    const name = this.next(human.name);
    const host = new Person({ name, scheduler, network, random: random.fork(name) });
    host.machine.clockError.skippedMs = owner.machine.clockError.skippedMs;
    people.push(host);
    human.devices.push({
      name,
      key: toHex(host.machine.key),
      human,
      host,
      edge: undefined,
      isOffline: false,
      outranksPaper: false,
    });
    this.#everyDevice.push(human.devices.at(-1)!);
    this.#wire();
    return human.devices.at(-1)!;
  }

  /** Resolves before the device has synced. */
  async open(device: Device, { isJob = false } = {}): Promise<Edge> {
    if (device.edge !== undefined) return device.edge;
    const { host, human, name } = device;
    const isPage = !isJob && this.#isPage(device);
    await host.start({ isPage, syncsBriefly: isJob });
    const node = host.machine.node!;
    if (node.name === "") await node.setName(name);
    const app = {
      hasAccounts: human.uses === "app",
      hasCircles: this.#hasCircles,
      isOffline: () => device.isOffline,
      isPage,
      keeperAddress: async () => this.keeper.address(),
      keeperToken: async () => this.token(),
      watchAccount: this.#watchAccount,
    };
    return (device.edge = human.uses === "command" ? commandEdge(node) : appEdge(node, app));
  }

  async close(...devices: readonly Device[]): Promise<void> {
    for (const device of devices) {
      await device.edge?.close();
      device.edge = undefined;
      await device.host.stop();
    }
  }

  /** Opens and closes a device that is off, with the brief syncs that `@lattice/runtime` gives a program: at a first call, a close and the stop. */
  async runJob<T>(device: Device, job: (edge: Edge) => Promise<T>): Promise<T> {
    this.connect(device);
    const edge = await this.open(device, { isJob: true });
    const result = await job(edge);
    await edge.close();
    await device.host.machine.node!.lastSync();
    await this.close(device);
    return result;
  }

  /** Ends a run. */
  async closeAll(): Promise<void> {
    await this.close(...this.thieves, ...this.#everyDevice);
    await this.world.pause(10_000);
  }

  /** Opens a device and lets it sync, before and after `use`. Then closes it, unless it was open. */
  async visit<T>(device: Device, use: (edge: Edge) => Promise<T>): Promise<T> {
    const wasOpen = device.edge !== undefined;
    const edge = await this.goOnline(device);
    const result = await use(edge);
    await this.world.pause(GLANCE_MS);
    if (!wasOpen) await this.close(device);
    return result;
  }

  goOffline(device: Device): void {
    this.world.tell(device, "is offline");
    device.isOffline = true;
    this.#wire();
  }

  connect(device: Device): void {
    if (device.isOffline) this.world.tell(device, "is online");
    device.isOffline = false;
    this.#wire();
  }

  async goOnline(device: Device): Promise<Edge> {
    this.connect(device);
    if (!this.usesKeepers) for (const each of this.devices) if (!each.isOffline) await this.open(each);
    // A page does that when the network returns, and when its tab is shown.
    device.host.machine.node?.redial();
    const edge = await this.open(device);
    await this.world.pause(GLANCE_MS);
    return edge;
  }

  async destroy(device: Device): Promise<void> {
    this.world.tell(device, "is gone");
    await this.close(device);
    device.host.loseDisk();
    device.human.devices = device.human.devices.filter((each) => each !== device);
  }

  /** All devices are off meanwhile. The keepers then run long enough to delete what is due. */
  async skipDays(count: number): Promise<void> {
    this.world.tell(undefined, `${count} days pass`);
    await this.close(...this.devices);
    for (const keeper of this.keepers) await keeper.stop();
    this.world.skipTime(count * DAY_MS);
    this.keepers[1].clockError.skippedMs = this.keepers[0].clockError.skippedMs;
    for (const keeper of this.keepers) keeper.start();
    await this.world.pause(1.1 * HOUR_MS);
  }

  /** Whether an open device still has a keeper for the team that the team has given up. */
  listsFormerKeeper({ host }: Device, club: Club): boolean {
    const { node } = host.machine;
    const root = node?.people.roots().find(({ id }) => idText(id) === club.id);
    return (
      root !== undefined &&
      node!.keepersOf(root).some((key) => !equalBytes(key, club.keeper.signer.publicKey))
    );
  }

  #isPage({ human }: Device): boolean {
    return !this.#hasAppsInNode && human.uses !== "command";
  }

  /** Two pages never reach each other. */
  #wire(): void {
    const { network } = this.world;
    const set = (one: string, other: string, isCut: boolean): void => {
      network[isCut ? "cut" : "heal"](one, other);
      network[isCut ? "cut" : "heal"](other, one);
    };
    for (const device of this.devices) {
      for (const { name } of this.keepers) set(device.name, name, device.isOffline);
      for (const other of this.devices.filter(({ name }) => name < device.name))
        set(
          device.name,
          other.name,
          device.isOffline || other.isOffline || (this.#isPage(device) && this.#isPage(other)),
        );
    }
  }
}
