/** One process whose teams are in memory, for stories that are not about the keeper's files. The teams outlast a restart. */
import { MemoryDisk } from "../../../packages/handle/src/memory/memory-disk.ts";
import {
  Keeper,
  TEAM_TABLES,
  type KeeperDisk,
  type Lasting,
  type TeamRecord,
  type Terms,
} from "../../../packages/keeper/src/index.ts";
import type { Bar } from "../../../packages/keeper/src/team/bars.ts";
import { MemoryStorage } from "../../../packages/storage/src/index.ts";
import type { KeeperSite, SiteOptions } from "./keeper-site.ts";

const FREE_BYTES = 2 ** 40;

interface Team {
  readonly stores: MemoryDisk;
  readonly bars: Lasting<Bar>;
  inventory?: MemoryStorage;
  record?: TeamRecord;
}

export class MemorySite implements KeeperSite {
  readonly #teams = new Map<string, Team>();
  #terms = lasting<Terms>();
  #keeper: Keeper | undefined;

  readonly crash = needsDirectory;
  readonly backUp = needsDirectory;
  readonly delayNextRecord = needsDirectory;
  readonly fileBytes = needsDirectory;
  readonly contents = needsDirectory;

  start({ disk, backupDirectory, ...options }: SiteOptions): Keeper {
    if (disk !== undefined || backupDirectory !== undefined) needsDirectory();
    return (this.#keeper = new Keeper({ ...options, disk: this.#disk() }));
  }

  async stop(): Promise<void> {
    await this.#keeper?.close();
  }

  async loseAll(): Promise<void> {
    this.#teams.clear();
    this.#terms = lasting();
  }

  async teams(): Promise<string[]> {
    return [...this.#teams.keys()];
  }

  async records(): Promise<TeamRecord[]> {
    return this.#records();
  }

  #records(): TeamRecord[] {
    return [...this.#teams.values()].flatMap(({ record }) => (record === undefined ? [] : copyOf(record)));
  }

  #disk(): KeeperDisk {
    return {
      records: () => this.#records(),
      has: (id) => this.#teams.has(id),
      write: async (record) => void (this.#team(record.id).record = copyOf(record)),
      open: (id) => {
        const team = this.#team(id);
        // The earlier storage is closed, so its successor has all of its content.
        team.inventory = team.inventory?.crash() ?? new MemoryStorage({ tables: TEAM_TABLES });
        return {
          inventory: team.inventory,
          placeOf: (store) => team.stores.placeOf(store),
          blobsOf: (store) => team.stores.blobsOf(store),
        };
      },
      remove: async (id) => void this.#teams.delete(id),
      check: async () => [],
      barsOf: (id) => ({
        read: () => this.#teams.get(id)?.bars.read() ?? [],
        write: (bars, onSaved) => this.#team(id).bars.write(bars, onSaved),
      }),
      terms: this.#terms,
      freeBytes: () => FREE_BYTES,
    };
  }

  #team(id: string): Team {
    if (!this.#teams.has(id)) this.#teams.set(id, { stores: new MemoryDisk(), bars: lasting() });
    return this.#teams.get(id)!;
  }
}

export function needsDirectory(): never {
  throw new Error("the keeper's teams are in memory: use `new Mesh({ hasKeeperDirectories: true })`");
}

function lasting<Item>(): Lasting<Item> {
  let saved: readonly Item[] = [];
  return {
    read: () => copyOf([...saved]),
    write: async (items, onSaved) => {
      saved = copyOf(items);
      onSaved?.();
    },
  };
}

/** A directory keeps these values as JSON too. */
function copyOf<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value)) as Value;
}
