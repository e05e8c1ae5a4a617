import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../free-port.ts";
import { Cable, type CableState, type Endpoint } from "./cable.ts";

export type Destination = "database" | "bucket" | "peers";

/** How one process reaches the rest. */
export interface Plug {
  readonly database: string;
  readonly bucket: string;
  readonly peer: string;
  readonly wrapper?: readonly string[];
}

export interface Host {
  readonly name: string;
  readonly ip: string;
}

interface NetworkOptions extends Pick<Plug, "database" | "bucket"> {
  readonly directory: string;
  readonly hosts: readonly Host[];
  readonly peerPort: number;
}

const WITH_HOSTS = [
  "unshare",
  "--user",
  "--map-root-user",
  "--mount",
  "sh",
  "-c",
  'mount --bind "$0" /etc/hosts && exec "$@"',
];

/** The cables behind a keeper's processes. Each has its own `/etc/hosts`, in which the names of the others lead to cables. */
export class Network {
  readonly #options: NetworkOptions;
  readonly #cables: { ends: readonly string[]; to: Destination; cable: Cable }[] = [];

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  get forwardedBytes(): number {
    return this.#cables.reduce((sum, { to, cable }) => sum + (to === "peers" ? cable.carriedBytes : 0), 0);
  }

  async plug(own: Host): Promise<Plug> {
    const { directory, hosts, peerPort: port } = this.#options;
    const lines = [`${own.ip} ${own.name}\n`];
    for (const { name, ip } of hosts.filter((host) => host !== own)) {
      const host = `127.0.2.${this.#cables.length + 1}`;
      const cable = await Cable.open({ from: { host, port }, to: { host: ip, port } });
      this.#cables.push({ ends: [own.name, name], to: "peers", cable });
      lines.push(`${host} ${name}\n`);
    }
    const file = join(directory, `${own.name}.hosts`);
    writeFileSync(file, lines.join(""));
    const database = await this.#lead(own, "database");
    const bucket = await this.#lead(own, "bucket");
    return { database, bucket, peer: `${own.name}:${port}`, wrapper: [...WITH_HOSTS, file] };
  }

  set(name: string, destinations: readonly Destination[], state: CableState): void {
    for (const { ends, to, cable } of this.#cables)
      if (ends.includes(name) && destinations.includes(to)) cable.set(state);
  }

  moveDatabase(target: Endpoint): void {
    for (const { to, cable } of this.#cables) if (to === "database") cable.target = target;
  }

  [Symbol.dispose](): void {
    for (const { cable } of this.#cables) cable[Symbol.dispose]();
  }

  async #lead({ name }: Host, to: "database" | "bucket"): Promise<string> {
    const url = new URL(this.#options[to]);
    const from = { host: url.hostname, port: await freePort() };
    this.#cables.push({
      ends: [name],
      to,
      cable: await Cable.open({ from, to: { ...from, port: Number(url.port) } }),
    });
    url.port = String(from.port);
    return url.href;
  }
}
