/** One person's devices and teams, beside a model of what the keepers have confirmed. */
import { formatStoreId, utf8, type StoreId } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { TICKET_LEVEL } from "@lattice/systemstore";
import { SimKeeper } from "../life/keeper/sim-keeper.ts";
import type { Person } from "../life/person.ts";
import { isDone, Team } from "../life/team.ts";
import type { AccountAction } from "./account-plan.ts";

const QUOTA_BYTES = 2 ** 40;
const WAIT_MS = 5_000n;
const DECODER = new TextDecoder();

export interface KnownTeam {
  readonly name: string;
  /** As requests name it. */
  readonly store: string;
  readonly dataId: StoreId;
  /** Undefined if the person owns it. */
  readonly owner: Person | undefined;
  keeper: SimKeeper;
  /** The keys that a keeper has confirmed. Each is its own value. */
  readonly confirmed: string[];
  /** The keys that thieves have written. */
  readonly loot: string[];
}

export interface Turn extends Pick<AccountAction, "pick"> {
  readonly household: Household;
  readonly device: Person;
}

export class Household {
  /** Has the machines, the network and the time. */
  readonly world: Team;
  readonly keepers: readonly [SimKeeper, SimKeeper];
  /** The honest ones that have the account. */
  devices: Person[];
  /** Devices of thieves, after their removal from all teams. */
  readonly thieves: Person[] = [];
  /** Those that the person was told she is in. */
  teams: KnownTeam[] = [];
  phrase = "";
  /** Whether a keeper may lack what it has confirmed, or two copies of the account may not have met yet. */
  isUnsettled = false;
  /** All that no keeper may read. */
  readonly secrets: string[] = [];
  #count = 0;

  constructor(seed: string, options: { keepsTimeline: boolean }) {
    const people = { phrases: [], upgradesFirst: false, level: TICKET_LEVEL };
    this.world = new Team({ seed, roles: [], isEncrypted: true, people, actions: [], untilMs: 0 }, options);
    const { queue: scheduler, network, random, keeper, owner } = this.world;
    const other = new SimKeeper({ name: "other keeper", scheduler, network, random: random.fork("other") });
    this.keepers = [keeper!, other];
    this.devices = [owner];
  }

  /** A name that occurs nowhere by chance. */
  secret(kind: string): string {
    this.secrets.push(`${kind}-${++this.#count}-secret`);
    return this.secrets.at(-1)!;
  }

  /** Each team is a customer of its own. */
  token(keeper: SimKeeper, team: string, quotaBytes = QUOTA_BYTES): string {
    return keeper.token(quotaBytes, { account: `customer${team.replace(/\D/g, "")}` });
  }

  /** Returns undefined unless the node has confirmed it. */
  async createTeam(device: Person, { owner }: { owner?: Person } = {}): Promise<KnownTeam | undefined> {
    const name = this.secret("team");
    const keeper = this.keepers[0];
    const reply = await this.world.ask(device, `createTeam ${name}`, (client) =>
      client.node.createTeam({ name, keeper: this.token(keeper, name) }),
    );
    if (!isDone(reply)) return undefined;
    const ids = { store: formatStoreId(reply.id as StoreId), dataId: reply.dataId as StoreId };
    return { name, ...ids, owner, keeper, confirmed: [], loot: [] };
  }

  /** Returns the key if the node has taken the write. */
  async put(device: Person, { name, dataId }: KnownTeam): Promise<string | undefined> {
    const key = this.secret("key");
    const reply = await this.world.ask(device, `put ${name} ${key}`, () =>
      device.keys(dataId).put({ key: utf8(key), value: utf8(key) }),
    );
    return isDone(reply) ? key : undefined;
  }

  async write(device: Person, team: KnownTeam): Promise<string | undefined> {
    const key = await this.put(device, team);
    if (key === undefined) return undefined;
    const reply = await this.world.ask(device, `wait ${team.name}`, (client) =>
      client.store.wait({ store: team.store, members: ["keeper"], timeoutMs: WAIT_MS }),
    );
    if (isDone(reply)) team.confirmed.push(key);
    return key;
  }

  /** Empty if the device lacks the team. */
  async valuesOn(device: Person, { name, dataId }: KnownTeam): Promise<string[]> {
    const reply = await this.world.ask(device, `list ${name}`, () => device.keys(dataId).list({}));
    return isDone(reply) ? reply.entries.map(({ value }) => DECODER.decode(value)) : [];
  }

  accountOn({ client }: Person): Promise<daemon.Account> {
    return client!.node.getAccount({ refresh: true });
  }

  /** With the phrase and the address of a keeper. Returns undefined if the node has not got the account. */
  async recover(device: Person, keeper = this.keepers[0]): Promise<daemon.RecoverAccountReply | undefined> {
    const reply = await this.world.ask(device, "recoverAccount", (client) =>
      client.node.recoverAccount({ phrase: this.phrase, keeper: keeper.address() }),
    );
    return isDone(reply) ? reply : undefined;
  }

  newDevice(): Promise<Person> {
    return this.world.newDevice(this.world.owner.user);
  }
}
