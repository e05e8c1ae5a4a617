/** The Lattice cluster that receives an import. Steps are sent one at a time, in the order of the calls. */
import { randomBytes } from "node:crypto";
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { keyOf, type StoredChange } from "@lattice/mvcc";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import type { ClusterClient } from "../../client/index.ts";
import { Import, ImportState, type ImportStep, type StagedRow } from "../../gen/lattice/cluster/v1/import.ts";
import { portions } from "../../restore/portions.ts";
import { keyText } from "../../restore/unsupported-change.ts";
import { HASH_TIMEOUT_MS, STEP_BYTES_MAX } from "../limits.ts";
import { importRefusal } from "../target/import-errors.ts";

const [GET, ADVANCE] = Import.methods as [MethodInfo, MethodInfo];

export class ImportTarget {
  /** As of the last answer. */
  state: ImportState = ImportState.create();
  readonly #client: ClusterClient;
  readonly #options: { readonly signal: AbortSignal };
  readonly #ownRuns = new Set<bigint>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(client: ClusterClient, signal: AbortSignal) {
    this.#client = client;
    this.#options = { signal };
  }

  /** The last revision that the cluster has whole. */
  get revision(): number {
    return (this.state.next?.main ?? 1) - 1;
  }

  /** Whether the latest run is one of this importer. */
  get isOwn(): boolean {
    return this.#ownRuns.has(this.state.run);
  }

  async clusterId(): Promise<bigint> {
    return (await this.#client.maintenance.status({}, this.#options)).header!.clusterId;
  }

  async refresh(): Promise<void> {
    // The state that follows shows whether the last step was applied.
    await this.#last.catch(() => {});
    this.#last = Promise.resolve();
    try {
      this.state = (await this.#client.call(GET, {}, this.#options)) as ImportState;
    } catch (error) {
      if (!(error instanceof EtcdError) || error.code !== GrpcCode.UNIMPLEMENTED) throw error;
      throw unsupported("--endpoints names etcd, which cannot import: name the new cluster");
    }
  }

  /** An importer that has no changes to send learns only in this way that another has taken over. */
  async requireOwn(): Promise<void> {
    const { run } = (await this.#client.call(GET, {}, this.#options)) as ImportState;
    if (run !== this.state.run) throw importRefusal("takenOver");
  }

  /** Begins a new run. No step of an earlier one can be applied afterwards. */
  async begin(source: bigint): Promise<void> {
    const run = randomBytes(8).readBigUInt64BE() | 1n;
    this.#ownRuns.add(run);
    await this.#send({
      run,
      seq: 1,
      action: { oneofKind: "begin", begin: { source, previousRun: this.state.run } },
    });
  }

  /** After a failure, all later steps fail too, until `refresh`. */
  step(action: ImportStep["action"]): Promise<void> {
    const sent = this.#last.then(() => this.#send({ run: this.state.run, seq: this.state.seq + 1, action }));
    this.#last = sent;
    return sent;
  }

  async erase(): Promise<void> {
    do await this.step({ oneofKind: "erase", erase: {} });
    while (this.state.next === undefined);
  }

  async replay(changes: StoredChange[], { endsRevision }: { readonly endsRevision: boolean }): Promise<void> {
    try {
      await this.step({ oneofKind: "changes", changes: { changes, endsRevision } });
    } catch (error) {
      throw error instanceof EtcdError && error.code === GrpcCode.RESOURCE_EXHAUSTED
        ? noRoom(changes[0]!, error)
        : error;
    }
  }

  /** Does nothing if the cluster has not reached the revision, or has compacted it. */
  async compact(revision: number): Promise<void> {
    if (revision <= this.state.compactRevision || revision > this.revision) return;
    await this.step({ oneofKind: "compact", compact: revision });
  }

  async stage(all: Iterable<StagedRow>): Promise<void> {
    for (const rows of portions(all, ({ key, value }) => key.length + value.length, STEP_BYTES_MAX))
      await this.step({ oneofKind: "stage", stage: { rows } });
  }

  async hash(revision: number): Promise<number> {
    // The member that answers may not be the one that applied the last step.
    await this.#client.call(GET, {}, this.#options);
    const options = { ...this.#options, timeoutMs: HASH_TIMEOUT_MS };
    return (await this.#client.maintenance.hashKV({ revision: BigInt(revision) }, options)).hash;
  }

  async isAuthEnabled(): Promise<boolean> {
    return (await this.#client.auth.authStatus({}, this.#options)).enabled;
  }

  async #send(step: ImportStep): Promise<void> {
    this.state = (await this.#client.call(ADVANCE, step, this.#options)) as ImportState;
  }
}

function unsupported(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}

function noRoom({ keyValue, main }: StoredChange, cause: EtcdError): LatticeError {
  return new LatticeError(
    "resource-exhausted",
    `the cluster has no room for the key ${keyText(keyOf(keyValue))} of revision ${main} (${cause.message}): ` +
      `give its members more disk space or a larger --quota-backend-bytes, then run the import again`,
    { cause },
  );
}
