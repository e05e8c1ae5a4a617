/** Attaches the content of files to the stores of a node, and raises their schemas as soon as all members can read files. */
import type { Files, StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { LatticeError, type PubKey } from "@lattice/model";
import type { NodeFeature } from "../../../feature.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { Holdings } from "../receipts/holdings.ts";
import type { Upgrades } from "../../health/upgrade/upgrade.ts";
import type { FetchModes } from "./fetch-modes.ts";

interface FilesFeatureOptions {
  readonly files: Files | undefined;
  readonly catalog: StoreCatalog;
  readonly fetchModes: FetchModes;
  readonly holdings: Holdings;
  readonly upgrades: Upgrades;
}

export function filesFeature({
  files,
  catalog,
  fetchModes,
  holdings,
  upgrades,
}: FilesFeatureOptions): NodeFeature {
  if (files === undefined) return {};
  const allowFiles = (store: Store, options?: { newcomer: PubKey }): Promise<void> =>
    store.gate.check("automatic-write") ? Promise.resolve() : upgrades.allowFiles(store, options);
  return {
    attach: (store) => files.add(store),
    detach: (store) => files.drop(store),
    stop: () => files.close(),
    onStarted: () => catalog.open().forEach((store) => fetchModes.follow(store)),
    onSystemChanged: (store) => fetchModes.follow(store),
    onHello: ({ store, peer }) => {
      fetchModes.follow(store);
      files.wake(store, peer);
    },
    onAbsent: (store, member) => files.forgetHolder(store, member),
    onCreated: (store) => upgrades.allowFiles(store),
    // A new copy may still lack this node's earlier writes if its peers are just as new. A write would then fork its log.
    onSessionSame: ({ store }) => (holdings.isBehind(store) ? undefined : allowFiles(store)),
    onAdmitted: (root, { peer: newcomer, level }) => {
      // Level 0 is release 0.1, which cannot read files.
      const stores = level === 0 ? [] : [root, ...catalog.below(root)];
      return Promise.all(stores.map((store) => allowFiles(store, { newcomer })));
    },
  };
}

/** See `Node.filesToWrite`. */
export async function filesToWrite(
  store: Store,
  { files, upgrades }: Pick<FilesFeatureOptions, "files" | "upgrades">,
): Promise<StoreFiles> {
  if (files === undefined)
    throw new LatticeError("unimplemented", "this node keeps no files: use another member");
  const ofStore = await files.of(store);
  store.gate.assert("use");
  await store.state?.rebuilt();
  store.gate.assert("write");
  await upgrades.assertMayUseFiles(store, { isFirst: () => ofStore.referenced().length === 0 });
  return ofStore;
}
