/** Attaches the content of files to the stores of a node. */
import type { Files, StoreFiles } from "@lattice/files";
import { assertMayUseSchema, type Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { NodeFeature } from "../../../feature.ts";
import type { FetchModes } from "./fetch-modes.ts";

interface FilesFeatureOptions {
  readonly files: Files | undefined;
  readonly fetchModes: FetchModes;
}

export function filesFeature({ files, fetchModes }: FilesFeatureOptions): NodeFeature {
  if (files === undefined) return {};
  return {
    attach: (store) => files.add(store),
    detach: (store) => files.drop(store),
    stop: () => files.close(),
    onSystemChanged: (store) => fetchModes.follow(store),
    onHello: ({ store, peer }) => {
      fetchModes.follow(store);
      files.wake(store, peer);
    },
    onAbsent: (store, member) => files.forgetHolder(store, member),
  };
}

/** See `Node.filesToWrite`. */
export async function filesToWrite(store: Store, files: Files | undefined): Promise<StoreFiles> {
  if (files === undefined)
    throw new LatticeError("unimplemented", "this node keeps no files: use another member");
  const ofStore = await files.of(store);
  store.gate.assert("use");
  await store.state?.rebuilt();
  store.gate.assert("write");
  store.gate.assert("add-data");
  assertMayUseSchema(store, store.type.type, store.type.files?.schema ?? 1);
  return ofStore;
}
