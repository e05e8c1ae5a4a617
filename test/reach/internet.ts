/**
 * A small internet of namespaces, with addresses that are reserved for documentation.
 *
 *   laptop 192.168.5.x ── home router 203.0.113.n ── core router ── server 203.0.113.m
 *
 * All homes use the same private range.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test as base } from "vitest";
import { Member } from "./member.ts";
import { Namespace, OBSTACLE, type Network } from "./namespace.ts";

export const test = base.extend<{ internet: Internet }>({
  internet: async ({ skip }, use) => {
    skip(OBSTACLE !== "", OBSTACLE);
    const internet = new Internet(await Namespace.create());
    await internet.core.sh("echo 1 > /proc/sys/net/ipv4/ip_forward");
    await use(internet);
    await internet.close();
  },
});

let lastTurn: Promise<unknown> = Promise.resolve();

/** Nodes start one at a time. Among a dozen starts, a node may not answer its first command before that gives up. */
async function inTurn(start: () => Promise<void>): Promise<void> {
  const turn = lastTurn.then(start);
  lastTurn = Promise.allSettled([turn]);
  await turn;
}

export class Internet implements Network {
  readonly core: Namespace;
  readonly directory = mkdtempSync(join(tmpdir(), "lattice-reach-"));
  readonly #machines: Namespace[] = [];
  readonly #members: Member[] = [];
  #linkCount = 0;

  constructor(core: Namespace) {
    this.core = core;
  }

  async plug(machine: Namespace): Promise<string> {
    const number = ++this.#linkCount;
    const host = `203.0.113.${number}`;
    await this.core.sh(
      `ip link add v${number} up type veth peer name eth0 netns ${machine.pid}; ip address add 198.51.100.1 peer ${host} dev v${number}`,
    );
    await machine.sh(
      `ip address add ${host} peer 198.51.100.1 dev eth0; ip link set eth0 up; ip route add default via 198.51.100.1`,
    );
    return host;
  }

  /** By default, the router keeps a socket's outside port, but lets only answers in: a port-restricted NAT. */
  async home({ isSymmetric = false } = {}): Promise<Home> {
    const router = await this.machine();
    const outside = await this.plug(router);
    await router.sh(`
      echo 1 > /proc/sys/net/ipv4/ip_forward
      ip link add lan up address 02:00:00:00:00:01 type bridge mcast_snooping 0; ip address add 192.168.5.1/24 dev lan
      nft 'table ip router {
        chain before { type nat hook prerouting priority -100; };
        chain after { type nat hook postrouting priority 100; oifname eth0 masquerade ${isSymmetric ? "fully-random" : ""}; };
        chain through { type filter hook forward priority 0; };
      }'`);
    return new Home(router, outside);
  }

  async machine(): Promise<Namespace> {
    const machine = await Namespace.create(this.core);
    this.#machines.push(machine);
    return machine;
  }

  /** Starts a node on a machine of its own. */
  async member(name: string, network: Network, ...flags: string[]): Promise<Member> {
    const member = this.memberOn(await this.machine(), name);
    await member.moveTo(network);
    await inTurn(async () => {
      await member.start(...flags);
      await member.answer("node", "set-name", name);
    });
    return member;
  }

  /** The node is not started. */
  memberOn(machine: Namespace, name: string): Member {
    const member = new Member({ name, machine, directory: this.directory });
    this.#members.push(member);
    return member;
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.kill()));
    await Promise.all(this.#machines.map((machine) => machine.close()));
    await this.core.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

export class Home implements Network {
  readonly router: Namespace;
  readonly outside: string;
  #hostCount = 1;

  constructor(router: Namespace, outside: string) {
    this.router = router;
    this.outside = outside;
  }

  async plug(machine: Namespace): Promise<string> {
    const number = ++this.#hostCount;
    const host = `192.168.5.${number}`;
    await this.router.sh(
      `ip link add v${number} up master lan type veth peer name eth0 netns ${machine.pid}`,
    );
    await machine.sh(
      `ip address add ${host}/24 dev eth0; ip link set eth0 up; ip route add default via 192.168.5.1`,
    );
    return host;
  }

  /** Makes the router drop what strangers send to it, instead of refusing it. */
  async hide(): Promise<void> {
    await this.router.sh(
      "nft 'table ip router { chain own { type filter hook input priority 0; iifname eth0 ct state new drop; }; }'",
    );
  }

  async forward(outsidePort: number, member: Member): Promise<void> {
    await this.router.sh(
      `nft 'add rule ip router before iifname eth0 meta l4proto { tcp, udp } th dport ${outsidePort} dnat to ${member.host}:${await member.port()}'`,
    );
  }
}
