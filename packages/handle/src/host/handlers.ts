/**
 * Everything that a handle can ask of its node. Service.
 *
 * Calls go to the node's own handlers, as in a daemon. The table gives them the names and shapes of `Handlers`, and adds
 * what an app needs: a default store, and a join that also works offline.
 */
import { betweenSwitches, freeFiles, putChunk, putFile } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import { foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { FetchProgress } from "@lattice/node";
import type { Handlers } from "../calls.ts";
import { inviteIn } from "../invite-link.ts";
import { SYNC_AGAIN_MS } from "../limits.ts";
import { accountHandlers } from "./account-calls.ts";
import { createTeam } from "./create-team.ts";
import { assertType, ensureChild, findChild, findStore, infoOf, openedStore, resolve } from "./find-store.ts";
import { forget } from "./forget.ts";
import { fileHolders, watchHoldings } from "./holdings.ts";
import type { Host } from "./host.ts";
import { findInvited, joinOnce } from "./join-once.ts";
import { assertMayRename, assertMember, membersOf } from "./members.ts";
import { memberHandlers } from "./member-calls.ts";
import { operateOn } from "./operate.ts";
import { readChunk } from "./read-chunk.ts";
import { callMethod, streamMethod } from "./store-calls.ts";
import { statusOf, watchStatus } from "./store-status.ts";
import { forUsers } from "./users/for-users.ts";
import { untilConfirmed } from "./waits/until-confirmed.ts";
import { waitUntil } from "./waits/wait-until.ts";
import { watchKeepers } from "./watches/watch-keepers.ts";
import { watchNotices } from "./watches/watch-notices.ts";
import { watch } from "./watches/watch.ts";
import { createRoot } from "./with-phrase.ts";

export function handlersOf(host: Host): Handlers {
  return host.isPage === true ? forUsers(plainHandlers(host), host.words.forDevelopers) : plainHandlers(host);
}

function plainHandlers(host: Host): Handlers {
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
      await node.whenAllReopened();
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
  const join: Handlers["join"] = (request, signal) => joinOnce(host, request, { signal });
  const prune: Handlers["prune"] = once(async (request, signal) => {
    const { store, ...choices } = writable(request);
    if (choices.isErasure)
      return { warnings: (await node.pruning.erase(opened(store), { ...choices, signal })).warnings };
    await node.pruning.prune(opened(store), { ...choices, signal });
    return undefined;
  });
  const renaming = (isOfPerson: boolean): Handlers["rename"] =>
    once(async ({ store, name }) => {
      assertMayRename(node, opened(writable({ store }).store));
      const hasPerson = isOfPerson && node.membersOf(opened(store)).hasPeople();
      await (hasPerson ? operate("renamePerson", { name }) : node.setName(name));
    });
  const operate = operateOn(host);
  return {
    operate: ({ name, store, request }, signal) => operate(name as never, { ...request, store }, signal),
    ...memberHandlers(host, operate),
    ...accountHandlers(host, operate),
    joinAccountTeam: (request, signal) => joinOnce(host, request, { signal, isForAccount: true }),
    join,
    joinWithPhrase: join,
    findInvited: repeatable((invite, signal) => findInvited(host, inviteIn(invite) ?? invite, signal)),
    async progress(invite) {
      const top = invite ? node.storeOfInvite(inviteIn(invite) ?? invite) : undefined;
      return invite && !top ? { writeCount: 0 } : node.service(FetchProgress).of(top);
    },
    list: () => betweenSwitches(node, () => node.entries().map((entry) => infoOf(node, entry))),
    find: repeatable(async (request) => {
      const entry = findStore(host, request);
      assertType(entry, request.type);
      const info = infoOf(node, entry);
      const store = opened(info.id);
      // The team may have arrived by itself a moment ago, and an app looks for the child with its tables next.
      // After a crash, the start adopts that child only when all teams are open.
      if (node.hasAccount || node.isStarting) await node.adoptChildren(store);
      return info;
    }),
    async create(request) {
      if (host.isPage === true)
        throw new LatticeError(
          "unimplemented",
          `${host.words.self} needs a keeper for a new store: call create({ name, token })`,
        );
      return infoOf(node, await createRoot(node, request));
    },
    createTeam: (request, signal) => createTeam(host, request, signal),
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
    synced: (request, signal) => untilSynced(host, request, signal),
    watchHoldings: (store, signal) => watchHoldings(host, store, signal),
    fileHolders: repeatable(({ store, files }) => fileHolders(node, opened(store), files)),
    members: repeatable((store) => membersOf(node, opened(store))),
    watchMembers: (id, signal) =>
      watch(host, id, { signal, causes: [], read: (store) => membersOf(node, store) }),
    watchKeepers: (id, signal) => watchKeepers(host, id, signal),
    watchNotices: (request, signal) => watchNotices(node, request, signal),
    watchCircles: (store, signal) =>
      watch(host, store, {
        signal,
        causes: [],
        read: async () => (await operate("listCircles", { store })).circles,
      }),
    rename: renaming(false),
    renamePerson: renaming(true),
    upgrade: repeatable(async (store) => {
      await node.upgrade(node.rootOf(opened(writable({ store }).store)));
    }),
    prune,
    pruneWithCheckpoints: prune,
    forget: once(({ store, force }) => forget(host, resolve(host, store), force)),
  };
}

/** Waits until a store and its children show all that the connected members and the keepers had. */
async function untilSynced(
  host: Host,
  { store: id, wait }: { store: string; wait: boolean },
  signal: AbortSignal,
): Promise<void> {
  const { node } = host;
  const isOnline = (): boolean => node.livePeers(node.rootOf(openedStore(host, id))).length > 0;
  for (;;) {
    await node.whenAllSwitched();
    assertMember(node, openedStore(host, id));
    const wasOnline = isOnline();
    if (await node.custody.catchUp(openedStore(host, id), signal)) return;
    // This device may have started a moment ago.
    if (!wasOnline) await waitUntil(isOnline, signal);
    if (!wait && (wasOnline || !isOnline()))
      throw new LatticeError("unavailable", "no member or keeper that has all of the store is reachable");
    if (wasOnline) await pause(foregroundTimers, SYNC_AGAIN_MS);
    signal.throwIfAborted();
  }
}
