/** The files of one store, by their roles. */
import type { BlobStorage } from "@lattice/files";
import { LOG_TABLES, type StorePlace } from "@lattice/kernel";
import { assert } from "@lattice/model";
import { MemoryStorage, type Storage } from "@lattice/storage";
import { unlessFull, type Database } from "./database.ts";
import { savedBlobs } from "./saved-blobs.ts";
import { SavedRows } from "./saved-rows.ts";

const ARCHIVE = "archive ";
const DRAFT = "draft ";
/** Its values are a store, and a pattern for roles. */
const MATCHING = "FROM files WHERE store = ? AND role GLOB ?";

export class StoreFiles {
  readonly #database: Database;
  readonly #store: string;
  #draftCount = 0;

  constructor(database: Database, store: string) {
    this.#database = database;
    this.#store = store;
  }

  /** Creates the file if it is missing. */
  open(role: string, tables: readonly string[], durability: "durable" | "lazy" = "durable"): Storage {
    const database = this.#database;
    const file = this.#create(role);
    const rows = new Map(tables.map((name) => [name, new SavedRows(database, file, name)]));
    const disk = async (): Promise<void> => {
      const changed = [...rows.values()].filter(({ isSaved }) => !isSaved);
      const isRemoved = (): boolean =>
        database.one("SELECT store FROM files WHERE id = ?", file) !== this.#store;
      if (changed.length === 0 || isRemoved()) return;
      database.write(durability, () => changed.forEach((each) => each.save()));
      for (const each of changed) each.forget();
    };
    return new MemoryStorage({ tables, disk }, rows);
  }

  remove(roles: string): void {
    if (this.#idOf(roles) !== undefined) this.#database.removeFiles(this.#store, roles);
  }

  blobs(): BlobStorage {
    return savedBlobs(this.#database, (isWrite) =>
      isWrite ? this.#create("blobs") : (this.#idOf("blobs") ?? 0),
    );
  }

  place(): StorePlace {
    const database = this.#database;
    const replace = (role: string, { by, keepAs }: { by: string; keepAs?: string }): void => {
      assert(this.#idOf(by) !== undefined, "a file is replaced by one that exists");
      database.write("durable", () => {
        const rename = "UPDATE files SET store = ?, role = ? WHERE store = ? AND role = ?";
        database.run(rename, keepAs === undefined ? null : this.#store, keepAs ?? role, this.#store, role);
        database.run(rename, this.#store, role, this.#store, by);
      });
      unlessFull(() => database.sweep());
    };
    return {
      name: `this device's copy of store ${this.#store}`,
      exists: () => this.#idOf("log") !== undefined,
      openLog: () => this.open("log", LOG_TABLES),
      openState: (tables) => this.open("state", tables, "lazy"),
      removeState: () => this.remove("state"),
      // No crash can tear the state, so the log need not note who has opened it.
      bootId: () => "",
      openNewLog: () => {
        this.remove("new log");
        return this.open("new log", LOG_TABLES);
      },
      removeNewLog: () => this.remove("new log"),
      replaceLog: () => replace("log", { by: "new log" }),
      archives: {
        list: () =>
          database
            .run(`SELECT role ${MATCHING} ORDER BY id`, this.#store, `${ARCHIVE}*`)
            .map(([role]) => Number((role as string).slice(ARCHIVE.length))),
        open: (time) => this.open(ARCHIVE + time, LOG_TABLES),
        remove: (time) => this.remove(ARCHIVE + time),
        replaceLog: async (time) => replace("log", { by: "new log", keepAs: ARCHIVE + time }),
      },
      openDraftState: (tables) => {
        const role = DRAFT + ++this.#draftCount;
        const storage = this.open(role, tables, "lazy");
        return {
          storage,
          // The write that replaces the state is durable, and with it all earlier ones.
          sync: async () => undefined,
          replaceState: () => replace("state", { by: role }),
          discard: async () => {
            // Its rows do not matter any more.
            await storage.close().catch(() => undefined);
            unlessFull(() => this.remove(role));
          },
        };
      },
      bytes: () =>
        Number(
          database.one(
            `SELECT total(length(key) + length(value)) FROM entries WHERE file IN (SELECT id ${MATCHING})`,
            this.#store,
            "*",
          ),
        ),
      remove: () => this.remove("*"),
      removeLeftovers: () =>
        unlessFull(() => ["new log", `${DRAFT}*`].forEach((roles) => this.remove(roles))),
    };
  }

  #idOf(roles: string): number | undefined {
    return this.#database.one(`SELECT id ${MATCHING}`, this.#store, roles) as number | undefined;
  }

  #create(role: string): number {
    const database = this.#database;
    if (this.#idOf(role) === undefined)
      database.write("lazy", () => database.run("INSERT INTO files VALUES (NULL, ?, ?)", this.#store, role));
    return this.#idOf(role)!;
  }
}
