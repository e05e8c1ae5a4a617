/** Applies the steps of an import to a state in memory. */
import { EtcdError } from "@lattice/etcd-proto";
import { KeySpace, type KeySpaceWriter } from "@lattice/mvcc";
import { MemoryStorage, type Table } from "@lattice/storage";
import { AuthState } from "../../src/auth/auth-state.ts";
import { ImportStep, type ImportState } from "../../src/gen/lattice/cluster/v1/import.ts";
import { applyImportStep } from "../../src/import/target/apply-import-step.ts";
import { readImport } from "../../src/import/target/import-rows.ts";
import { BatchChanges } from "../../src/machine/batch-parts.ts";
import { STATE_TABLES } from "../../src/machine/etcd-machine.ts";
import { META_TABLE } from "../../src/machine/meta-rows.ts";

export type Action = ImportStep["action"];

export const BEGIN: Action = { oneofKind: "begin", begin: { source: 1n, previousRun: 0n } };

export class StepBench {
  readonly storage = new MemoryStorage({ tables: STATE_TABLES });
  readonly keys = new KeySpace((name) => this.storage.table(name));
  readonly auth = new AuthState({ storage: this.storage, now: () => 0 });

  get state(): ImportState {
    return readImport(this.storage.table(META_TABLE));
  }

  /** Returns "applied", or the text of the refusal. */
  apply(action: Action): string {
    const step = ImportStep.fromBinary(ImportStep.toBinary({ run: 1n, seq: this.state.seq + 1, action }));
    const outcome = this.write((keys, table) =>
      applyImportStep({ table, keys, auth: this.auth, changes: new BatchChanges() }, step),
    );
    return outcome instanceof EtcdError ? outcome.message : "applied";
  }

  write<T>(body: (keys: KeySpaceWriter, table: (name: string) => Table) => T): T {
    return this.storage.transaction((table) => this.keys.write(table, (keys) => body(keys, table)));
  }
}
