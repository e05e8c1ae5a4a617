/** A network namespace without any link to this machine's network. It needs no root, and ends with this process. */
import { execFile, spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";

const UNSHARE = ["unshare", "--user", "--map-root-user", "--net"] as const;
const ENV = { ...process.env, PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` };

/** Why the tests cannot run here; empty if they can. */
export const OBSTACLE = works(
  "nsenter -V; ip link add v0 type veth peer name v1; ip link add br0 type bridge; nft 'table ip t { chain c { type nat hook postrouting priority 100; masquerade; }; }'",
)
  ? ""
  : "needs Linux with user and network namespaces, iproute2 and nftables";

/** Whether a script succeeds in a namespace of its own. */
export function works(script: string): boolean {
  return spawnSync(UNSHARE[0], [...UNSHARE.slice(1), "sh", "-ec", script], { env: ENV }).status === 0;
}

/** A place where a machine can be plugged in. */
export interface Network {
  /** Gives the machine the interface `eth0`, and returns its address. */
  plug(machine: Namespace): Promise<string>;
}

export class Namespace {
  readonly #holder: ChildProcessWithoutNullStreams;
  readonly #children: ChildProcessWithoutNullStreams[] = [];

  private constructor(holder: ChildProcessWithoutNullStreams) {
    this.#holder = holder;
  }

  /** Only namespaces with the same `parent` can be linked. They end with it. */
  static async create(parent?: Namespace): Promise<Namespace> {
    const hold = ["sh", "-ec", "ip link set lo up; echo ready; exec cat"];
    const holder =
      parent?.spawn(["unshare", "--net", ...hold]) ??
      spawn(UNSHARE[0], [...UNSHARE.slice(1), ...hold], { env: ENV });
    await once(holder.stdout, "data");
    return new Namespace(holder);
  }

  get pid(): number {
    return this.#holder.pid!;
  }

  spawn(command: readonly string[], env: NodeJS.ProcessEnv = ENV): ChildProcessWithoutNullStreams {
    const [program, ...flags] = this.enter;
    const child = spawn(program, [...flags, ...command], { env });
    this.#children.push(child);
    return child;
  }

  async sh(script: string): Promise<string> {
    const [program, ...flags] = this.enter;
    return (await promisify(execFile)(program, [...flags, "sh", "-ec", script], { env: ENV })).stdout;
  }

  /** Records where packets that match an nft expression go from now on. Returns a function that lists them as `HOST:PORT`. */
  async recordSent(match = ""): Promise<() => Promise<string[]>> {
    await this.sh(`nft 'table ip record { set sent { type ipv4_addr . inet_service; flags dynamic; };
      chain out { type filter hook output priority 0; meta l4proto { tcp, udp } ${match} add @sent { ip daddr . th dport }; }; }'`);
    return async () =>
      [...(await this.sh("nft -n list set ip record sent")).matchAll(/([\d.]+) \. (\d+)/g)].map(
        ([, host, port]) => `${host}:${port}`,
      );
  }

  async close(): Promise<void> {
    const running = [...this.#children, this.#holder].filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
  }

  /** Goes in front of a command. */
  get enter(): [string, ...string[]] {
    return ["nsenter", `--target=${this.pid}`, "--user", "--net", "--preserve-credentials"];
  }
}
