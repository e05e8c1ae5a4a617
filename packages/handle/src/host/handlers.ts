/**
 * Everything that a handle can ask of its node. Service.
 *
 * Calls go to the node's own handlers, as in a daemon. The table gives them the names and shapes of `Handlers`, and adds
 * what an app needs: a default store, and a join that also works offline.
 */
import { changeRole, freeFiles, putChunk, putFile } from "@lattice/api/internal";
import { parseRole, type Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { Handlers } from "../calls.ts";
import { assertType, ensureChild, findChild, findStore, infoOf, openedStore, resolve } from "./find-store.ts";
import { forget } from "./forget.ts";
import { fileHolders, watchHoldings } from "./holdings.ts";
import type { Host } from "./host.ts";
import { invite } from "./invite.ts";
import { joinOnce } from "./join-once.ts";
import { assertMember, membersOf, rename, watchMembers } from "./members.ts";
import { readChunk } from "./read-chunk.ts";
import { callMethod, streamMethod } from "./store-calls.ts";
import { statusOf, watchStatus } from "./store-status.ts";
import { untilConfirmed } from "./until-confirmed.ts";

/** A change of a role that takes effect now, and cuts no earlier writes. */
const FROM_NOW = { sinceMs: 0n, keepAdmitted: false, dryRun: false };

export function handlersOf(host: Host): Handlers {
  const { node } = host;
  const opened = (store: string): Store => openedStore(host, store);
  const writable = <Request extends { store: string }>(request: Request): Request => {
    assertMember(node, opened(request.store));
    return request;
  };
  return {
    join: (request, signal) => joinOnce(host, request, signal),
    list: async () => node.entries().map((entry) => infoOf(node, entry)),
    async find(request) {
      const entry = findStore(host, request);
      assertType(entry, request.type);
      const info = infoOf(node, entry);
      opened(info.id);
      return info;
    },
    async create({ name, type }) {
      if (host.isPage === true)
        throw new LatticeError(
          "unimplemented",
          "a page cannot create a root store: create it on a node, and invite the page",
        );
      return infoOf(node, await node.createStore({ name, type, parent: undefined }));
    },
    async findChild({ parent, name, type }, signal) {
      const entry = await findChild(node, opened(parent), name, signal);
      assertType(entry, type);
      return infoOf(node, entry);
    },
    createChild: async ({ parent, name, type }) =>
      infoOf(node, await node.createStore({ name, type, parent: opened(parent) })),
    async ensureChild(request, signal) {
      const entry = await ensureChild(node, opened(request.parent), request, signal);
      assertType(entry, request.type);
      return infoOf(node, entry);
    },
    call: (call, signal) => callMethod(host, call, signal),
    subscribe: (call, signal) => streamMethod(host, call, signal),
    callAt: async (call, signal) => await (await import("./past-calls.ts")).callMethodAt(host, call, signal),
    restore: async (request, signal) =>
      await (await import("./past-calls.ts")).restore(host, request, signal),
    putChunk: async (request) => (await putChunk(node, writable(request))).hash,
    putFile: async ({ store, size, hashes }) =>
      await putFile(node, writable({ store, size, chunkHashes: hashes })),
    readChunk: (request, signal) => readChunk(host, request, signal),
    freeFiles: async (store) => Number((await freeFiles(node, { store })).size),
    status: async (store) => await statusOf(host, opened(store)),
    watchStatus: (store, signal) => watchStatus(host, opened(store), signal),
    confirmed: (store, signal) => untilConfirmed(host, store, signal),
    watchHoldings: (store, signal) => watchHoldings(node, opened(store), signal),
    fileHolders: async ({ store, files }) => await fileHolders(node, opened(store), files),
    members: async (store) => membersOf(node, opened(store)),
    watchMembers: (store, signal) => watchMembers(node, opened(store), signal),
    invite: async (request, signal) => await invite(host, writable(request), signal),
    async setRole({ role, ...request }, signal) {
      await changeRole(
        node,
        { ...writable(request), ...FROM_NOW, force: false },
        { role: parseRole(role), signal },
      );
    },
    async remove(request, signal) {
      await changeRole(node, { ...writable(request), ...FROM_NOW }, { role: undefined, signal });
    },
    rename: async (request) => await rename(node, opened(writable(request).store), request.name),
    leave: async (store, signal) => await node.departures.leave(opened(store), { signal }),
    forget: async ({ store, force }) => await forget(host, resolve(host, store), force),
  };
}
