/** A map that several devices share, in one call. Service. */
import { methodsOfStore } from "@lattice/api";
import { kvstore, KvMap, KvStoreClient } from "@lattice/kvstore";
import { checkOptions, equalBytes, idText, kindOf, LatticeError } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";
import { openRuntime, type Runtime, type RuntimeOptions } from "./open-runtime.ts";

/** Accepts the options of `openRuntime`, such as `listen`. */
export interface OpenMapOptions extends Omit<RuntimeOptions, "dataDirectory"> {
  /** The text that `invite` returned on another device. Ignored once this folder has joined that map. */
  readonly invite?: string | undefined;
}

/**
 * Opens the map in a folder. An empty folder gets a new map, or joins the map of an invite, which needs a
 * connection to the device that created the invite. From then on the map works offline and syncs in the
 * background while it is open. Throws `failed-precondition` if the folder has another map than the invite, and
 * as `openRuntime` and `Node.join` do.
 */
export async function openMap(folder: string, options: OpenMapOptions = {}): Promise<SharedMap> {
  if (typeof folder !== "string")
    throw new LatticeError("invalid-argument", `openMap needs the path of a folder, not ${kindOf(folder)}`);
  checkOptions("openMap", options, { invite: "string?" });
  const { invite, ...others } = options;
  const runtime = await openRuntime({ ...others, dataDirectory: folder });
  try {
    const { row } = invite === undefined ? await ownMap(runtime) : await invitedMap(runtime, invite);
    return new SharedMap(runtime, idText(row.id));
  } catch (error) {
    await runtime.close();
    throw error;
  }
}

/** Use `openMap` to get one. */
export class SharedMap extends KvMap implements AsyncDisposable {
  /** The node that keeps the map, for everything that a map does not offer. */
  readonly runtime: Runtime;
  /** The id of the store, as text. */
  readonly id: string;

  constructor(runtime: Runtime, id: string) {
    super(methodsOfStore(runtime.client, { store: id, service: KvStoreClient }));
    this.runtime = runtime;
    this.id = id;
  }

  /**
   * Returns a text that lets one other device join, within seven days. This device must be reachable then. Throws
   * `permission-denied` on a device that has joined with an invite itself.
   */
  async invite(): Promise<string> {
    return (await this.runtime.client.store.invite({ store: this.id })).token;
  }

  /** Stops syncing. All changes are on disk. Can be called twice. */
  close(): Promise<void> {
    return this.runtime.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

async function ownMap({ node, dataDirectory }: Runtime): Promise<Entry> {
  const [first, ...others] = mapsOf(node);
  if (first === undefined) return await node.createStore({ name: "", type: kvstore.type, parent: undefined });
  if (others.length === 0) return first;
  throw new LatticeError(
    "failed-precondition",
    `${dataDirectory} has ${others.length + 1} maps: choose one with mapOf and methodsOfStore, or use another folder`,
  );
}

async function invitedMap({ node, dataDirectory }: Runtime, invite: string): Promise<Entry> {
  let entry = node.storeOfInvite(invite);
  if (entry === undefined && mapsOf(node).length > 0)
    throw new LatticeError(
      "failed-precondition",
      `${dataDirectory} already has another map: use an empty folder for this invite`,
    );
  // If an earlier attempt was interrupted, this device may not be a member yet. It can ask again.
  const isJoined = entry?.store?.system.members().some(({ key }) => equalBytes(key, node.self));
  const isStranded = entry?.row.isReturning === true && entry.store?.system.memberCount() === 1;
  if (entry === undefined || isJoined === false || isStranded)
    for await (const step of node.join(invite)) entry = step.entry ?? entry;
  return entry!;
}

/** The root stores that are maps. */
function mapsOf(node: Node): Entry[] {
  return node.entries().filter(({ row }) => row.parentHash === undefined && row.type === kvstore.type);
}
