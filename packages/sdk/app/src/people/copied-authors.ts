/**
 * Loads the names that the copy of a team has noted for the authors of its rows. Those people are not members of the
 * copy, so its list of members lacks them.
 */
import { AUTHORS_TABLE, type RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { TableSchema } from "../schema/table-schema.ts";
import type { People } from "./people.ts";

interface CopiedAuthorsOptions {
  readonly client: Methods<RowsClient>;
  readonly people: People;
  readonly schemas: readonly TableSchema[];
  /** Is called when a row has shown an author without the name. */
  readonly onChange: () => void;
}

export class CopiedAuthors {
  readonly #options: CopiedAuthorsOptions;
  /** The latest load. It never rejects. */
  #loaded: Promise<void> | undefined;
  #isLoading = false;

  constructor(options: CopiedAuthorsOptions) {
    this.#options = options;
    options.people.onUnknownAuthor = () => void this.#load();
  }

  /** A live query shows the names when they come, but a read that the app awaits must have them at once. */
  whenLoaded(): Promise<void> | undefined {
    const hasOwnedRows = this.#options.schemas.some(({ rule }) => rule === "author");
    return hasOwnedRows ? (this.#loaded ?? this.#load()) : undefined;
  }

  #load(): Promise<void> {
    if (this.#isLoading) return this.#loaded!;
    this.#isLoading = true;
    const { client, people, onChange } = this.#options;
    this.#loaded = namesIn(client)
      // Only a copy has the table. Without a name, a row shows the start of its author's id.
      .catch(() => new Map<string, string>())
      .then((nameById) => {
        this.#isLoading = false;
        if (people.nameAuthors(nameById)) onChange();
      });
    return this.#loaded;
  }
}

async function namesIn(client: Methods<RowsClient>): Promise<Map<string, string>> {
  const nameById = new Map<string, string>();
  let cursor: Uint8Array = new Uint8Array(0);
  do {
    const { rows, next } = await client.list({ table: AUTHORS_TABLE, cursor });
    for (const { id, fields } of rows) {
      const { name } = JSON.parse(fields || "{}") as { name?: unknown };
      if (typeof name === "string") nameById.set(id, name);
    }
    cursor = next;
  } while (cursor.length > 0);
  return nameById;
}
