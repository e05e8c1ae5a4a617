/** One process of a `FleetSite`. A test can come between it and the engines. */
import {
  KeeperProcess,
  type Engines,
  type KeeperProcessOptions,
  type Links,
} from "../../../packages/keeper-fleet/src/index.ts";
import { LatticeError, sha256, steadyNow, utf8, type PubKey } from "../../../packages/model/src/index.ts";
import type { MemoryNetwork } from "../../../packages/proof/testkit/src/index.ts";

const LINK_PROTOCOL = "/lattice/test-link/1";

/** `text` is a statement, or a method and a key. */
type Gate = (text: string, run: () => Promise<unknown>) => Promise<unknown>;
type Gates = Partial<Record<keyof Engines, Gate>>;
type Options = Omit<KeeperProcessOptions, "links"> & { readonly network: MemoryNetwork };

export class FleetProcess extends KeeperProcess {
  readonly directory: string;
  /** Each call to an engine goes through its gate, if it has one. */
  readonly gates: Gates;
  readonly #links: Links;
  readonly #life: AbortController;

  constructor(name: string, options: Options) {
    const gates = {};
    const links = linksOf(name, options.network);
    const life = new AbortController();
    super({
      ...options,
      ...behind(gates, options),
      links,
      log: (...line) => void (life.signal.aborted || options.log?.(...line)),
    });
    this.directory = options.directory;
    this.gates = gates;
    this.#links = links;
    this.#life = life;
  }

  cut(engine: keyof Engines): void {
    this.gates[engine] = () =>
      Promise.reject(new LatticeError("unavailable", `the ${engine} is down`, { details: { engine } }));
  }

  heal(engine: keyof Engines): void {
    this.gates[engine] = undefined;
  }

  /** Its lease runs on. */
  async kill(): Promise<void> {
    this.#life.abort();
    this.cut("database");
    this.cut("bucket");
    await Promise.all([this.#links.close(), this.close()]);
  }
}

function linksOf(address: string, network: MemoryNetwork): Links {
  const keyOf = (name: string) => sha256(utf8(name)) as Uint8Array as PubKey;
  const transport = network.transport(keyOf(address));
  return {
    address,
    handle: (accept) => transport.handle(LINK_PROTOCOL, accept),
    open: (other) => transport.open(keyOf(other), LINK_PROTOCOL),
    close: () => transport.close(),
  };
}

function behind(gates: Gates, { database, bucket, clock }: Options): Engines {
  const pass = <T>(engine: keyof Engines, text: string, run: () => Promise<T>) =>
    (gates[engine]?.(text, run) ?? run()) as Promise<T>;
  return {
    database: {
      ...database,
      // Leases must expire by the test's clock, and not by the server's.
      query: (text, values = []) =>
        pass("database", text, () =>
          database.query(
            text.replaceAll("now()", () => `to_timestamp($${values.length + 1})`),
            text.includes("now()") ? [...values, steadyNow(clock) / 1000] : values,
          ),
        ),
    },
    bucket: {
      name: bucket.name,
      get: (key) => pass("bucket", `get ${key}`, () => bucket.get(key)),
      put: (key, bytes) => pass("bucket", `put ${key}`, () => bucket.put(key, bytes)),
      delete: (key) => pass("bucket", `delete ${key}`, () => bucket.delete(key)),
      list: (range) => pass("bucket", `list ${range.prefix}`, () => bucket.list(range)),
    },
  };
}
