/**
 * Finds out whether an import of signed exports would succeed, for `--dry-run`. It changes nothing.
 *
 * A file may build on writes that it does not contain: its `base`. The node can check a base against its own
 * stores, but in a dry run it never gets the earlier files. So the trial remembers what the accepted files
 * contain, and asks the node only about the rest. Call `verify` for every file, and then `accept` in the
 * order of the import.
 */
import type { LatticeClient } from "@lattice/rpc";
import { verifyExport } from "@lattice/rpc/backup";
import {
  bytesKey,
  durationText,
  equalBytes,
  FUTURE_MS_MAX,
  hlcToMs,
  LatticeError,
  sha256,
} from "@lattice/model";
import type { daemon } from "@lattice/proto";
import type { ExportedWrites } from "@lattice/runtime/internal/exported-writes";
import type { Context } from "../../line/context.ts";

export class ImportTrial {
  readonly #context: Context;
  /** Undefined if no node is running. */
  readonly #client: LatticeClient | undefined;
  /** The writes of each verified file, one item per store. */
  readonly #writes = new Map<daemon.ExportHeader, ExportedWrites[]>();
  /** The writes of the files that `accept` has passed so far, one item per store. */
  readonly #accepted: ExportedWrites[] = [];

  private constructor(context: Context, client: LatticeClient | undefined) {
    this.#context = context;
    this.#client = client;
  }

  static async begin(context: Context): Promise<ImportTrial> {
    const client = await context.client().catch((error: unknown) => {
      // Backups are also checked on machines without a node. `unchecked` says what that leaves open.
      if (LatticeError.from(error).code !== "unavailable") throw error;
      return undefined;
    });
    return new ImportTrial(context, client);
  }

  /** Says what a trial without an error does not promise. */
  get unchecked(): string {
    return this.#client === undefined
      ? "no node is running, so only the files were checked, not whether a node can import them"
      : "only the import itself checks the rights of authors against the members in the files";
  }

  /** Like `verifyExport`, and checks the writes too. */
  async verify(file: AsyncIterable<Uint8Array>): Promise<daemon.ExportHeader> {
    // The import is dynamic, so that only a dry run loads these checks of the kernel.
    const code = await import("@lattice/runtime/internal/exported-writes");
    // The header is known only with the first batch, or at the end if the file has no batch.
    let stores: ExportedWrites[] | undefined;
    const storesOf = (header: daemon.ExportHeader): ExportedWrites[] =>
      (stores ??= header.stores.map((target) => new code.ExportedWrites(target)));
    const header = await verifyExport(file, (batch, of) => storesOf(of)[batch.storeIndex]!.add(batch));
    // `end` throws if a snapshot lacks parts.
    for (const writes of storesOf(header)) writes.end();
    this.#writes.set(header, storesOf(header));
    return header;
  }

  /** Throws unless the node would import this verified file after those that were accepted before. */
  async accept(header: daemon.ExportHeader): Promise<void> {
    const { signal } = this.#context;
    const ofFile = this.#writes.get(header)!;
    const stores = ofFile.map((writes) => this.#remainderOf(writes));
    if (this.#client !== undefined) {
      const ancestors = this.#ancestorsOf(ofFile[0]!);
      await this.#client.store.checkImport({ ...header, stores: [...ancestors, ...stores] }, { signal });
      // `checkImport` sees only the header, so the times of the writes are checked here. The node's key tells its own
      // writes from the others.
      const { publicKey } = await this.#client.node.getStatus({}, { signal });
      assertNotAhead(ofFile, publicKey);
    }
    this.#accepted.push(...ofFile);
  }

  /** Returns the store with a new base: only the writes that no accepted file has, so that the node must have them. */
  #remainderOf(writes: ExportedWrites): daemon.ExportedStore {
    const { target } = writes;
    // An export without a base is a full one, and must contain every write that it refers to.
    if (target.base.length === 0 && writes.lackedAfter([]).length > 0)
      throw new LatticeError("invalid-argument", "some writes are missing: export the store again");
    const earlier = this.#accepted.filter((each) => equalBytes(each.target.genesis, target.genesis));
    const lacked = writes.lackedAfter(earlier);
    // A store that prunes has a `window`, whose `base` gives the author and sequence number (`tip`) of each write in
    // the base. The node needs those to find a write that a snapshot has replaced, so that list is replaced too.
    const window = target.window && { ...target.window, base: lacked.flatMap(({ tip }) => tip ?? []) };
    return { ...target, base: lacked.map(({ id }) => id), ...(window && { window }) };
  }

  /**
   * Returns the stores above this one that accepted files would add. The node does not have them in a dry run, and
   * would refuse a child without its parent. Their bases were checked with their own files, so they are emptied. The
   * node then ignores the base in a `window` too.
   */
  #ancestorsOf({ parent }: ExportedWrites): daemon.ExportedStore[] {
    const found = this.#accepted.find(({ target }) => equalBytes(sha256(target.genesis), parent));
    return found === undefined ? [] : [...this.#ancestorsOf(found), { ...found.target, base: [] }];
  }
}

/**
 * Throws if a write is dated too far in the future for the node. The node accepts its own writes whatever their time.
 */
function assertNotAhead(stores: readonly ExportedWrites[], self: Uint8Array): void {
  const others = stores.flatMap(({ latest }) => [...latest].filter(([author]) => author !== bytesKey(self)));
  const latestMs = others.reduce((ms, [, timestamp]) => Math.max(ms, hlcToMs(timestamp)), 0);
  const waitMs = latestMs - FUTURE_MS_MAX - Date.now();
  if (waitMs <= 0) return;
  throw new LatticeError(
    "failed-precondition",
    `the import would stop at a write that is dated ahead: correct the clock, or wait ${durationText(waitMs)}`,
  );
}
