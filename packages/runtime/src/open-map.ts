/** A map that several devices share, in one call. Service. */
import { methodsOfStore } from "@lattice/api";
import { Handle, type Opened, type Operations, type Problem, type StoreHandle } from "@lattice/handle";
import { abortError } from "@lattice/handle/host";
import { kvstore, KvMap, KvStoreClient } from "@lattice/kvstore";
import { checkArguments } from "@lattice/model";
import type { Methods } from "@lattice/store";
import { deviceIn } from "./folder-device.ts";
import { checkKernelStore } from "./maps/find-map.ts";
import type { KeeperNames } from "./maps/keeper-names.ts";
import { mapCalls } from "./maps/map-calls.ts";
import { NODE_RULES, type RuntimeOptions } from "./runtime-options.ts";
import type { Runtime } from "./open-runtime.ts";
import { Attachment } from "./sharing/attachment.ts";
import { enterFolder } from "./sharing/enter-folder.ts";
import { assertInPlace } from "./sharing/in-place.ts";
import { OwnerLink } from "./sharing/owner-link.ts";

/** Accepts the options of `openRuntime`, such as `listen`. */
export interface OpenMapOptions extends KeeperNames, Omit<RuntimeOptions, "dataDirectory"> {
  /** The text that `invite` returned on another device. It stays unused while this device is a member of that map. */
  readonly invite?: string | undefined;
  /**
   * A recovery phrase for the new map or the new membership. If `invite` is the result of `link`, it makes this device one of the
   * person who has the phrase. Ignored once this folder has the map.
   */
  readonly phrase?: string | undefined;
  /** Ends the opening, which may wait for a peer, a keeper or another program. It does not close an open map. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Opens the map in a folder. An empty folder gets a new map, or joins the map of an invite, which needs a
 * connection to the device that created the invite. From then on the map works offline and syncs in the
 * background while it is open. With `keeper`, a new map is encrypted, and the keeper holds it and its invites
 * while the devices are offline; `moveToKeeper` does that for an existing map.
 *
 * Programs share a folder: if another one runs its node, the map uses that, and takes over when it ends.
 *
 * Throws `failed-precondition` if the folder has another map than the invite, and as `openRuntime` and `Node.join` do.
 */
export async function openMap(folder: string, options: OpenMapOptions = {}): Promise<SharedMap> {
  checkArguments(
    "openMap",
    [folder, options],
    [
      "the path of the folder: string",
      {
        invite: "string?",
        phrase: "string?",
        keeper: "string?",
        token: "string?",
        signal: "signal?",
        ...NODE_RULES,
      },
    ],
  );
  const { invite, phrase, keeper, token, signal, ...others } = options;
  const all = { ...others, dataDirectory: folder };
  const choices = { opensRootsLater: false };
  const request = { folder, invite, phrase, keeper, token };
  const entered = await enterFolder(all, {
    ...choices,
    signal,
    checkKernelStore: (store) => checkKernelStore(store, request),
  });
  const place = entered instanceof OwnerLink ? new Attachment(entered, all, choices) : entered.runtime;
  try {
    const opening =
      place instanceof Attachment
        ? place.calls.request("openMap", request, { signal })
        : mapCalls(place.node).openMap(request, signal);
    return new SharedMap(folder, place, await opening);
  } catch (error) {
    await place.close();
    throw signal?.aborted === true ? abortError(signal) : error;
  }
}

// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- The static block forwards these methods to the handle.
export interface SharedMap extends StoreHandle<KvStoreClient> {}

/** A `KvMap` with all methods of a `StoreHandle`, which describes them. Use `openMap` to get one. */
export class SharedMap extends KvMap {
  readonly #handle: StoreHandle<KvStoreClient>;
  readonly #place: Runtime | Attachment;
  /** The id of the store, as text. */
  readonly id: string;
  readonly name: string;
  readonly isEncrypted: boolean;
  readonly isInviteUnused: boolean = false;
  readonly joinProblems: readonly Problem[];
  readonly client: Methods<KvStoreClient>;

  constructor(folder: string, place: Runtime | Attachment, info: Opened) {
    const started =
      place instanceof Attachment
        ? place
        : { ...place, assertSaved: (store: string) => assertInPlace(place, store) };
    const handle = deviceIn(folder, async () => started).handleOn(info, kvstore);
    // The runtime's own client traces calls, and uses the option `wording`.
    const client =
      place instanceof Attachment
        ? handle.client
        : methodsOfStore(place.client, { store: info.id, service: KvStoreClient });
    super(client);
    this.#handle = handle;
    this.#place = place;
    this.id = info.id;
    this.name = info.name;
    this.isEncrypted = handle.isEncrypted;
    this.joinProblems = handle.joinProblems;
    this.client = client;
  }

  /** The node that keeps the map, for everything that a map does not offer. Throws `in-use` while another program runs it. */
  get runtime(): Runtime {
    return this.#place instanceof Attachment ? this.#place.runtime : this.#place;
  }

  get operations(): Operations {
    return this.#handle.operations;
  }

  static {
    for (const name of Object.getOwnPropertyNames(Handle.prototype)) {
      if (name in this.prototype || name === "handleOf") continue;
      const value = function (this: SharedMap, ...given: unknown[]): unknown {
        return Reflect.apply(Reflect.get(this.#handle, name), this.#handle, given);
      };
      Object.defineProperty(this.prototype, name, { value, writable: true, configurable: true });
    }
  }

  /** Syncs while that makes progress. Then it stops the node, unless a child is still open. All changes are on disk. Can be called twice. */
  close(): Promise<void>;
  close(...given: []): Promise<void> {
    return this.#handle.close(...given);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
