/** The built daemon with its default network settings, on a machine in a namespace. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { until } from "../harness/until.ts";
import { Daemon } from "../harness/daemons/index.ts";
import type { Namespace, Network } from "./namespace.ts";

/** SIGUSR2 lets a day pass. */
const CALENDAR = "const now=Date.now;let ms=0;Date.now=()=>now()+ms;process.on('SIGUSR2',()=>{ms+=864e5})";
const ENV = { LATTICE_LISTEN: "", LATTICE_DISCOVERY: "", LATTICE_PORT_MAPPING: "" };

interface Peer {
  readonly name: string;
  readonly self: boolean;
  readonly route: string;
  readonly relayed: string;
  readonly addresses: readonly string[];
}

export class Member extends Daemon {
  readonly name: string;
  readonly machine: Namespace;
  /** Empty while it is unplugged. */
  host = "";

  constructor({ name, machine, directory }: { name: string; machine: Namespace; directory: string }) {
    super({ directory: join(directory, name), env: ENV, wrapper: machine.enter, preload: CALENDAR });
    this.name = name;
    this.machine = machine;
  }

  async unplug(): Promise<void> {
    if (this.host !== "") await this.machine.sh("ip link delete eth0");
    this.host = "";
  }

  async moveTo(network: Network): Promise<void> {
    await this.unplug();
    this.host = await network.plug(this.machine);
  }

  /** Creates a store that the others join. */
  async share(...others: Member[]): Promise<void> {
    await this.createWithoutAccount();
    for (const other of others) await this.admit(other);
  }

  async addresses(): Promise<string[]> {
    return (await this.json<{ addresses: string[] }>("node", "status")).addresses;
  }

  async port(): Promise<number> {
    return Number(/\/127\.0\.0\.1\/udp\/(\d+)/.exec((await this.addresses()).join())![1]);
  }

  async peers(): Promise<Peer[]> {
    return (await this.json<{ peers: Peer[] }>("peer", "list")).peers.filter(({ self }) => !self);
  }

  async peer({ name }: Member): Promise<Peer | undefined> {
    return (await this.peers()).find((peer) => peer.name === name);
  }

  /** What this node has relayed for each member, one line each. */
  async relayed(): Promise<string> {
    return (await this.peers()).map(({ relayed }) => relayed).join("\n");
  }

  /** Waits until `peer list` shows this route. */
  reaches(other: Member, route: string | RegExp): Promise<void> {
    return until(async () =>
      expect((await this.peer(other))?.route, `${this.name} to ${other.name}`).toMatch(route),
    );
  }

  /** Waits until a value has arrived. */
  shows(key: string, value: string): Promise<void> {
    return until(async () => expect(await this.answer("get", key)).toBe(value));
  }

  /** With all headers. */
  receivedBytes(): number {
    return Number(/eth0:\s*(\d+)/.exec(readFileSync(`/proc/${this.machine.pid}/net/dev`, "utf8"))![1]);
  }
}
