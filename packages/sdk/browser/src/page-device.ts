/** This browser as a `Device`. Only the tab that leads loads the node, and with a worker not even in its main thread. */
import {
  checkCalledType,
  checkType,
  creationOf,
  DEVICE_RULES,
  Handle,
  keeping,
  type CalledType,
  type CreateOptions,
  type Device,
  type Opened,
  type StoreHandle,
  type TeamOptions,
} from "@lattice/handle";
import { KVSTORE_TYPE } from "@lattice/kvstore/internal";
import { checkCalls, checkOptions, LatticeError } from "@lattice/model";
import { retryableImport } from "@lattice/net/browser";
import type { StoreType } from "@lattice/store";
import { checkBrowser } from "./check-browser.ts";
import { createIn, findIn, joinIn } from "./find-or-join.ts";
import { TabShare } from "./tab-share.ts";
import type { StartTerm } from "./tabs/term.ts";
import { preferWorker } from "./worker/prefer-worker.ts";

export interface PageDeviceOptions {
  /** The name in IndexedDB. All tabs of a site that use one name are one member. Default: "lattice". */
  readonly database?: string | undefined;
  /** More store types, besides `kvstore`. A function is called only if the member must run in the main thread. */
  readonly types?: readonly StoreType[] | (() => Promise<readonly StoreType[]>) | undefined;
  /** Starts a worker whose file calls `serve` of `@lattice/browser/worker`. If this tab leads, the member runs there. */
  readonly worker?: (() => Worker) | undefined;
}

const loadMember = retryableImport(() => import("./tabs/lead-here.ts"));

/** Opens nothing yet, so it can also be called on a server that renders the page. */
export function pageDevice(options: PageDeviceOptions = {}): Device {
  checkOptions("pageDevice", options, {
    database: "string?",
    types: "array|function?",
    worker: "function?",
  });
  const { database = "lattice", types = [], worker } = options;
  const known = typeof types === "function" ? [] : types;
  for (const type of known) checkType(type);
  const startTerm = preferWorker(worker, loadAndLead(typeof types === "function" ? types : undefined));
  const shareOf = (caller: string, ...more: CalledType[]): TabShare => {
    checkBrowser(caller);
    return new TabShare({ database, types: [{ type: KVSTORE_TYPE }, ...more, ...known], startTerm });
  };
  const handleOf = <Client>(
    caller: string,
    type: CalledType<Client>,
    find: (share: TabShare) => Promise<Opened>,
  ): Promise<StoreHandle<Client>> => {
    checkCalledType(type);
    const share = shareOf(caller, type);
    return keeping(share, async () => new Handle(share, await find(share), type));
  };
  const device: Device = {
    async open(store, how) {
      return await handleOf("open", how.type, (share) => findIn(share, store, how));
    },
    async join(invite, how) {
      return await handleOf("join", how.type, (share) => joinIn(share, invite, how));
    },
    async create<Client>(first: string | TeamOptions<Client>, how?: CreateOptions<Client>) {
      const creation = creationOf(first, how);
      return await handleOf("create", creation.type, (share) => createIn(share, creation));
    },
    async newPhrase({ signal } = {}) {
      const share = shareOf("newPhrase");
      try {
        return await share.calls.request("newPhrase", undefined, { signal });
      } finally {
        await share.close();
      }
    },
    share: (type) => shareOf("account", type),
    async signOut(how = {}) {
      const { force = false, store, phrase, signal } = how;
      const share = shareOf("signOut");
      try {
        await share.replacingIdentity(
          share.calls.request("signOut", { force, store, phrase }, { signal, isWrite: true }),
        );
      } finally {
        await share.close();
      }
    },
  };
  return checkCalls("", device, DEVICE_RULES);
}

function loadAndLead(loadTypes: (() => Promise<readonly StoreType[]>) | undefined): StartTerm {
  return async (options) => {
    const [{ leadHere }, types = []] = await Promise.all([loadMember(), loadTypes?.()]).catch(
      (cause: unknown) => {
        throw new LatticeError(
          "unavailable",
          "cannot load the code for stores: try again when the page is online, or reload it",
          { cause },
        );
      },
    );
    for (const type of types) checkType(type);
    return await leadHere({ ...options, types: [...options.types, ...types] });
  };
}
