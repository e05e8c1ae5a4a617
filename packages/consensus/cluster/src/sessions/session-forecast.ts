/**
 * Tells which requests with a session are certain to be new when they are applied, although they wait behind a long
 * request. It must see them in the order of the log, and changes nothing.
 *
 * It does not know the sizes of future rows, so it takes each for the largest when it asks whether a session may be
 * forgotten by then.
 */
import { bytesKey } from "@lattice/model";
import type { ClusterRequest, RequestSession } from "../machine/request.ts";
import type { SessionRow } from "./session-row.ts";

type LastWrite = Pick<SessionRow, "seq" | "order">;

export interface SessionForecastOptions {
  readonly row: (session: RequestSession) => LastWrite | undefined;
  /** The session of the long request, which is not recorded yet. */
  readonly running: RequestSession | undefined;
  readonly lastOrder: number;
  /** How many rows of the largest size can be added before any session is forgotten. */
  readonly freeRows: number;
  /** How many of the latest rows are kept in any case. */
  readonly keptRows: number;
}

export class SessionForecast {
  readonly #options: SessionForecastOptions;
  readonly #writes = new Map<string, LastWrite>();
  #addedRows = 0;

  constructor(options: SessionForecastOptions) {
    this.#options = options;
    const { running } = options;
    // A repetition of the long request needs its result, and later numbers are rare.
    if (running !== undefined) this.#add({ id: running.id, seq: Infinity });
  }

  isNew(session: RequestSession): boolean {
    const { row, lastOrder, freeRows, keptRows } = this.#options;
    const last = this.#writes.get(bytesKey(session.id)) ?? row(session);
    if (last === undefined) return session.seq === 1;
    const isKept = this.#addedRows <= freeRows || lastOrder + this.#addedRows - last.order < keptRows;
    return isKept && session.seq > last.seq;
  }

  /** Only for requests that are new. */
  lookup(): undefined {
    return undefined;
  }

  record(_table: unknown, { session }: ClusterRequest): void {
    if (session !== undefined) this.#add(session);
  }

  #add({ id, seq }: RequestSession): void {
    this.#addedRows += 1;
    this.#writes.set(bytesKey(id), { seq, order: this.#options.lastOrder + this.#addedRows });
  }
}
