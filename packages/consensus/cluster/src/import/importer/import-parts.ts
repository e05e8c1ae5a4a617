/** The two sides of an import. */
import { openClusterClient } from "../../client/index.ts";
import { EtcdSource } from "./etcd-source.ts";
import type { ImportEvent, ImportOptions } from "./import-options.ts";
import { ImportTarget } from "./import-target.ts";
import { UserCopy } from "./user-copy.ts";
import { WriteFence } from "./write-fence.ts";

export interface ImportParts extends AsyncDisposable {
  readonly source: EtcdSource;
  readonly target: ImportTarget;
  readonly fence: WriteFence;
  readonly users: UserCopy;
  readonly tell: (event: ImportEvent) => void;
  readonly signal: AbortSignal;
}

export async function openImportParts(options: ImportOptions): Promise<ImportParts> {
  const { onEvent: tell = () => {}, signal = new AbortController().signal } = options;
  const etcd = await openClusterClient(options.source);
  const cluster = await openClusterClient(options.target);
  const source = new EtcdSource(etcd, signal);
  return {
    ...{ source, tell, signal },
    target: new ImportTarget(cluster, signal),
    fence: new WriteFence(etcd),
    users: new UserCopy(source, (bytes) => tell({ kind: "downloading", bytes })),
    [Symbol.asyncDispose]: async () => void (await Promise.all([etcd.close(), cluster.close()])),
  };
}
