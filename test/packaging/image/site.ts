/** What containers get from Docker or Kubernetes: addresses in a sealed network, names in DNS, and volumes. */
import { once } from "node:events";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Internet } from "../../reach/internet.ts";
import type { Namespace } from "../../reach/namespace.ts";

export interface Place {
  readonly network: Namespace;
  readonly address: string;
}

const NAME_SERVER = join(import.meta.dirname, "name-server.program.ts");
const RESOLVER =
  "nameserver 198.51.100.1\nsearch default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n";

export class Site {
  readonly #internet: Internet;

  private constructor(internet: Internet) {
    this.#internet = internet;
  }

  static async open(internet: Internet): Promise<Site> {
    const site = new Site(internet);
    writeFileSync(site.resolver, RESOLVER);
    await once(internet.core.spawn([process.execPath, NAME_SERVER, site.volume("names")]).stdout, "data");
    return site;
  }

  /** The file for `/etc/resolv.conf`. */
  get resolver(): string {
    return join(this.#internet.directory, "resolv.conf");
  }

  /** Each one has a new address. */
  async place(): Promise<Place> {
    const network = await this.#internet.machine();
    return { network, address: await this.#internet.plug(network) };
  }

  publish(name: string, { address }: Place): void {
    const file = join(this.volume("names"), name);
    writeFileSync(`${file}.new`, address);
    renameSync(`${file}.new`, file);
  }

  volume(name: string): string {
    const path = join(this.#internet.directory, name);
    mkdirSync(path, { recursive: true });
    return path;
  }
}
