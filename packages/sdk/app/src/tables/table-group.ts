/**
 * Reads some tables that belong together: those of a team, or those of one circle. Each group has its own streams, so one
 * that fails leaves the others alone. All groups of a team share its writer.
 */
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { DeletedRows } from "../deleting/deleted-rows.ts";
import type { People } from "../people/people.ts";
import { Follower } from "../reading/follower.ts";
import { LiveReads } from "../reading/live-reads.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { LiveQueries, type QueryServices } from "./live-queries.ts";

export interface GroupOptions {
  readonly schemas: readonly TableSchema[];
  readonly client: Methods<RowsClient>;
  readonly closed: AbortSignal;
  /** Throws if this device cannot make a change in these tables now. */
  readonly assertWritable?: (change: rowsV1.Change) => void;
  /** Goes into the data of each problem with these rows, so that an app can find them. */
  readonly origin?: { readonly circleId: string };
  /** How the group's rows are saved for the app's next start. Without this, they stay in memory. */
  readonly previews?: Pick<QueryServices, "previewOf" | "savedListOf" | "onSliceEnd"> & {
    /** The position of the saved rows, in hex. */
    readonly position: string | undefined;
    readonly onStep: () => void;
  };
}

export type GroupServices = Omit<QueryServices, "follower">;

export class TableGroup {
  readonly options: GroupOptions;
  readonly people: People;
  readonly follower: Follower;
  /** The live queries of each table, by its stored name. */
  readonly queries: Map<string, LiveQueries> = new Map();
  /** The live values that the node computes, such as totals, the trash and activity. */
  readonly reads: LiveReads;
  /** The refs of all tables that *cascade*: deleting the row that such a ref names also hides the row that has it. */
  readonly relations: rowsV1.Relation[];
  readonly deleted: DeletedRows;

  constructor(options: GroupOptions, services: GroupServices) {
    const { schemas, client, closed, previews } = options;
    this.options = options;
    this.people = services.people;
    this.reads = new LiveReads(client, closed);
    this.relations = schemas.flatMap((schema) => schema.relations);
    this.deleted = new DeletedRows(client, this);
    const follower: Follower = new Follower({
      client,
      relations: this.relations,
      position: previews?.position,
      onRow: (table, id, row) => this.queries.get(table)!.noteRow(id, row),
      onStep: () => {
        for (const { invalid } of this.queries.values()) invalid.noteStep(follower);
        services.listeners.notify();
        previews?.onStep();
      },
    });
    this.follower = follower;
    for (const schema of schemas)
      this.queries.set(schema.storedName, new LiveQueries(schema, { ...services, ...previews, follower }));
  }

  /**
   * A condition on `$author` names a person, but the node knows devices. So a new device can change what a total
   * counts, or what a query selects. `resolve` updates the devices in a slice's conditions, so it must run for each
   * slice.
   */
  noteDevices(): void {
    this.reads.restart();

    let hasSelectionChanged = false;
    for (const slice of this.follower.slices) if (slice.resolve(this.people)) hasSelectionChanged = true;
    if (hasSelectionChanged) this.follower.reload();
  }
}
