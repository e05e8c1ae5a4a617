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
import { assertMember, membersOf, rename } from "./members.ts";
import { readChunk } from "./read-chunk.ts";
import { callMethod, streamMethod } from "./store-calls.ts";
import { statusOf, watchStatus } from "./store-status.ts";
import { betweenSwitches } from "./between-switches.ts";
import { untilConfirmed } from "./until-confirmed.ts";
import { watch } from "./watch.ts";

/** A change of a role that takes effect now, and cuts no earlier writes. */
const FROM_NOW = { sinceMs: 0n, keepAdmitted: false, dryRun: false };

export function handlersOf(host: Host): Handlers {
  const { node } = host;
  const opened = (store: string): Store => openedStore(host, store);
  const writable = <Request extends { store: string }>(request: Request): Request => {
    assertMember(node, opened(request.store));
    return request;
  };
  /** For a call that may run twice. */
  const repeatable =
    <Request, Reply>(handler: (request: Request, signal: AbortSignal) => Reply | Promise<Reply>) =>
    (request: Request, signal?: AbortSignal): Promise<Reply> =>
      betweenSwitches(node, () => handler(request, signal!));
  const once =
    <Request, Reply>(handler: (request: Request, signal: AbortSignal) => Promise<Reply>) =>
    async (request: Request, signal?: AbortSignal): Promise<Reply> => {
      await node.whenAllSwitched();
      return await handler(request, signal!);
    };
  const createChild: Handlers["createChild"] = once(async ({ parent, name, type, windowMs }) =>
    infoOf(node, await node.createStore({ name, type, parent: opened(parent), windowMs })),
  );
  const ensure: Handlers["ensureChild"] = repeatable(async (request, signal) => {
    const entry = await ensureChild(node, opened(request.parent), request, signal);
    assertType(entry, request.type);
    return infoOf(node, entry);
  });
  return {
    join: (request, signal) => joinOnce(host, request, signal),
    list: () => betweenSwitches(node, () => node.entries().map((entry) => infoOf(node, entry))),
    find: repeatable((request) => {
      const entry = findStore(host, request);
      assertType(entry, request.type);
      const info = infoOf(node, entry);
      opened(info.id);
      return info;
    }),
    async create({ name, type }) {
      if (host.isPage === true)
        throw new LatticeError(
          "unimplemented",
          "a page cannot create a root store: create it on a node, and invite the page",
        );
      return infoOf(node, await node.createStore({ name, type, parent: undefined }));
    },
    findChild: repeatable(async ({ parent, name, type }, signal) => {
      const entry = await findChild(node, opened(parent), name, signal);
      assertType(entry, type);
      return infoOf(node, entry);
    }),
    createChild,
    createChildWithWindow: createChild,
    ensureChild: ensure,
    ensureChildWithWindow: ensure,
    call: (call, signal) => callMethod(host, call, signal),
    subscribe: (call, signal) => streamMethod(host, call, signal),
    callAt: repeatable(
      async (call, signal) => await (await import("./past-calls.ts")).callMethodAt(host, call, signal),
    ),
    restore: once(
      async (request, signal) => await (await import("./past-calls.ts")).restore(host, request, signal),
    ),
    putChunk: repeatable(async (request) => (await putChunk(node, writable(request))).hash),
    putFile: repeatable(({ store, size, hashes }) =>
      putFile(node, writable({ store, size, chunkHashes: hashes })),
    ),
    readChunk: repeatable((request, signal) => readChunk(host, request, signal)),
    freeFiles: repeatable(async (store) => Number((await freeFiles(node, { store })).size)),
    status: repeatable((store) => statusOf(host, opened(store))),
    watchStatus: (store, signal) => watchStatus(host, store, signal),
    confirmed: repeatable((store, signal) => untilConfirmed(host, store, signal)),
    watchHoldings: (store, signal) => watchHoldings(host, store, signal),
    fileHolders: repeatable(({ store, files }) => fileHolders(node, opened(store), files)),
    members: repeatable((store) => membersOf(node, opened(store))),
    watchMembers: (id, signal) =>
      watch(host, id, { signal, causes: [], read: (store) => membersOf(node, store) }),
    invite: once((request, signal) => invite(host, writable(request), signal)),
    setRole: once(async ({ role, ...request }, signal) => {
      await changeRole(
        node,
        { ...writable(request), ...FROM_NOW, force: false },
        { role: parseRole(role), signal },
      );
    }),
    remove: once(async (request, signal) => {
      await changeRole(node, { ...writable(request), ...FROM_NOW }, { role: undefined, signal });
    }),
    rename: once((request) => rename(node, opened(writable(request).store), request.name)),
    prune: once(async (request, signal) => {
      const { store, isErasure, force } = writable(request);
      await node.pruning.prune(opened(store), { isErasure, force, signal });
    }),
    leave: once((store, signal) => node.departures.leave(opened(store), { signal })),
    forget: once(({ store, force }) => forget(host, resolve(host, store), force)),
  };
}
