/**
 * Everything that a handle can ask of its node. Service.
 *
 * Calls go to the node's own handlers, as in a daemon. The table gives them the names and shapes of `Handlers`, and adds
 * what an app needs: a default store, and a join that also works offline.
 */
import {
  betweenSwitches,
  freeFiles,
  putChunk,
  putFile,
  teamOf,
  untilDataSynced,
  untilFirstSync,
} from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { idText, LatticeError } from "@lattice/model";
import { FetchProgress } from "@lattice/node";
import type { Handlers } from "../calls.ts";
import { inviteIn } from "../invite-link.ts";
import { accountHandlers } from "./account-calls.ts";
import { createTeam } from "./create-team.ts";
import {
  assertType,
  ensureChild,
  findChild,
  findArrivedStore,
  infoOf,
  listOf,
  openedStore,
  resolve,
} from "./find-store.ts";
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
import { openedData } from "./team-data.ts";
import { assertNotDeleted } from "./users/explain-end.ts";
import { forUsers } from "./users/for-users.ts";
import { untilConfirmed } from "./waits/until-confirmed.ts";
import { untilSynced } from "./waits/until-synced.ts";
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
    assertNotDeleted(node, opened(request.store));
    assertMember(node, opened(request.store));
    return request;
  };
  const dataId = async (store: string): Promise<string> => idText((await openedData(host, store)).id);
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
    const data = await openedData(host, store);
    if (choices.isErasure) {
      const { warnings } = await node.pruning.erase(data, { ...choices, signal });
      node.assertErased(data);
      return { warnings };
    }
    await node.pruning.prune(data, { ...choices, signal });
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
    findInvited: repeatable((invite, signal) => findInvited(host, inviteIn(invite) ?? invite, signal)),
    async progress(invite) {
      const top = invite ? node.storeOfInvite(inviteIn(invite) ?? invite) : undefined;
      return invite && !top ? { writeCount: 0 } : node.service(FetchProgress).of(top);
    },
    list: () => betweenSwitches(node, () => listOf(node)),
    find: repeatable(async (request, signal) => {
      const entry = await findArrivedStore(host, request, signal);
      assertType(entry, request.type);
      const info = infoOf(node, entry);
      const store = opened(info.id);
      // The team may have arrived by itself a moment ago, and the caller may list its children next.
      // After a crash, the start adopts those only when all teams are open.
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
      // Another member may have created it since the last run.
      if (node.resolveBelow(resolve(host, parent), name) === undefined)
        await untilFirstSync(node, opened(parent));
      const entry = await findChild(node, opened(parent), name, signal);
      assertType(entry, type);
      return infoOf(node, entry);
    }),
    findData: repeatable(async (store, signal) => {
      assertNotDeleted(node, opened(store));
      const { root, data } = teamOf(node, node.entryOf(opened(store)));
      if (data === root) return undefined;
      const id = await dataId(store);
      return infoOf(node, await findChild(node, opened(store), id, signal));
    }),
    createChild,
    ensureChild: ensure,
    call: (call, signal) => callMethod(host, call, signal),
    subscribe: (call, signal) => streamMethod(host, call, signal),
    callAt: repeatable(
      async (call, signal) => await (await import("./past-calls.ts")).callMethodAt(host, call, signal),
    ),
    restore: once(
      async (request, signal) => await (await import("./past-calls.ts")).restore(host, request, signal),
    ),
    putChunk: repeatable(
      async ({ store, data }) => (await putChunk(node, writable({ store: await dataId(store), data }))).hash,
    ),
    putFile: repeatable(async ({ store, size, hashes }) =>
      putFile(node, writable({ store: await dataId(store), size, chunkHashes: hashes })),
    ),
    readChunk: repeatable((request, signal) => readChunk(host, request, signal)),
    freeFiles: repeatable(async (store) => Number((await freeFiles(node, { store })).size)),
    status: repeatable((store) => statusOf(host, opened(store))),
    watchStatus: (store, signal) => watchStatus(host, store, signal),
    confirmed: repeatable((store, signal) => untilConfirmed(host, store, signal)),
    synced: (request, signal) => untilSynced(host, request, signal),
    firstSync: repeatable((store) => untilDataSynced(node, idText(opened(store).id))),
    handOn: repeatable((store, signal) => node.handOn(opened(store), signal)),
    watchHoldings: (store, signal) => watchHoldings(host, store, signal),
    fileHolders: repeatable(async ({ store, files }) =>
      fileHolders(node, await openedData(host, store), files),
    ),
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
    upgrade: repeatable(async ({ store, acceptChanges }) => {
      const own = opened(writable({ store }).store);
      const data = node.dataChildOf(node.entryOf(own))?.store;
      for (const each of data === undefined ? [own] : [own, data])
        await node.upgrade(each, { acceptChanges });
    }),
    prune,
    forget: once(({ store, force }) => forget(host, resolve(host, store), force)),
  };
}
