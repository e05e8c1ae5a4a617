/** Turns settings into the options of a member. */
import type { ClusterMemberOptions } from "@lattice/cluster";
import { UsageError } from "../../errors.ts";
import { COMMAND_WORDING } from "../../print/wording.ts";
import { packageVersion } from "../../version.ts";
import { leaseReadsOf } from "../lease-reads.ts";
import { authOptions } from "./auth-options.ts";
import { clientOptions } from "./client-options.ts";
import { peerOptions } from "./peer-options.ts";
import type { Settings } from "./settings.ts";
import { tuningOptions } from "./tuning-options.ts";

export async function memberOptions(settings: Settings): Promise<ClusterMemberOptions> {
  const { name, dataDirectory } = identityOf(settings);
  return {
    name,
    dataDirectory,
    ...(await clientOptions(settings)),
    ...(await peerOptions(settings, name)),
    ...tuningOptions(settings),
    ...authOptions(settings),
    ...(await storesOf(settings)),
    forcesNewCluster: settings.has("force-new-cluster"),
    leaseReads: leaseReadsOf(settings),
    frontKind: settings.choice("front", ["own", "native"]),
    release: packageVersion(),
    wording: COMMAND_WORDING,
  };
}

function identityOf(settings: Settings): Pick<ClusterMemberOptions, "name" | "dataDirectory"> {
  settings.refuseBoth("data", "data-dir");
  const name = settings.value("name") ?? (settings.isLikeEtcd ? "default" : undefined);
  if (name === undefined) throw new UsageError("--name is missing: the name of this member");
  const dataDirectory = settings.isLikeEtcd
    ? (settings.value("data-dir") ?? `${name}.etcd`)
    : settings.value("data");
  if (dataDirectory === undefined)
    throw new UsageError("--data is missing: the data directory of this member");
  return { name, dataDirectory };
}

/** Loads store types only if an option mentions them. */
async function storesOf(settings: Settings): Promise<Pick<ClusterMemberOptions, "storeTypes" | "stores">> {
  const wanted = settings.values("store");
  const modules = settings.values("types");
  if (wanted.length + modules.length === 0) return {};
  const { loadStoreTypes, clusterStoreTypes } = await import("@lattice/runtime/offered-types");
  const storeTypes = [...clusterStoreTypes, ...(await loadStoreTypes(modules))];
  return { storeTypes, stores: typesByName(wanted) };
}

function typesByName(wanted: readonly string[]): Readonly<Record<string, string>> {
  const types = new Map<string, string>();
  for (const [name, type] of wanted.map(storeOf)) {
    if ((types.get(name) ?? type) !== type)
      throw new UsageError(
        `--store gives "${name}" two types: write NAME=TYPE with another name for one of them`,
      );
    types.set(name, type);
  }
  return Object.fromEntries(types);
}

/** `[NAME=]TYPE`. The default name is the part of the type after the colon. */
function storeOf(text: string): readonly [name: string, type: string] {
  const [, given, type] = /^(?:([^=]+)=)?([a-z0-9-]+:[a-z0-9-]+)$/.exec(text) ?? [];
  if (type === undefined)
    throw new UsageError(`--store: "${text}" is not a store type; write NAMESPACE:NAME`);
  return [given ?? type.slice(type.indexOf(":") + 1), type];
}
