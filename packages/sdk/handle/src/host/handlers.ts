/**
 * Everything that a handle can ask of its node. Service.
 *
 * Calls go to the node's own handlers, as in a daemon. The table gives them the names and shapes of `Handlers`, and adds
 * what an app needs: a default store, and a join that also works offline.
 */
import { freeFiles, putChunk, putFile } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import { retryableImport } from "@lattice/net";
import type { Handlers } from "../calls.ts";
import { SYNC_AGAIN_MS } from "../limits.ts";
import type { AccountHandlers } from "./account-calls.ts";
import { assertType, ensureChild, findChild, findStore, infoOf, openedStore, resolve } from "./find-store.ts";
import { forget } from "./forget.ts";
import { fileHolders, watchHoldings } from "./holdings.ts";
import type { Host } from "./host.ts";
import { joinOnce } from "./join-once.ts";
import { assertMember, membersOf, rename } from "./members.ts";
import { readChunk } from "./read-chunk.ts";
import { callMethod, streamMethod } from "./store-calls.ts";
import { statusOf, watchStatus } from "./store-status.ts";
import { betweenSwitches } from "./between-switches.ts";
import { untilConfirmed } from "./waits/until-confirmed.ts";
import { waitUntil } from "./waits/wait-until.ts";
import { watch } from "./watch.ts";
import { createRoot } from "./with-phrase.ts";

const loadMemberCalls = retryableImport(() => import("./member-calls.ts"));
const loadAccountCalls = retryableImport(() => import("./account-calls.ts"));

const ACCOUNT_CALLS = [
  "createAccountTeam",
  "openAccount",
  "showPhrase",
  "confirmPhrase",
  "renameAccount",
  "saveAccount",
  "linkDevice",
  "awaitLink",
  "joinAccount",
  "recoverAccount",
  "removeFromAccount",
  "leaveTeam",
  "destroyTeam",
  "deleteAccount",
] as const;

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
  const changing =
    <Request extends { store: string }, Reply>(
      pick: (calls: MemberCalls) => (host: Host, request: Request, signal: AbortSignal) => Promise<Reply>,
    ) =>
    async (request: Request, signal?: AbortSignal): Promise<Reply> => {
      const handler = pick(await memberCalls());
      await node.whenAllReopened();
      return await handler(host, writable(request), signal!);
    };
  const join: Handlers["join"] = (request, signal) => joinOnce(host, request, { signal });
  const setRole = changing((calls) => calls.setRole);
  const remove = changing((calls) => calls.remove);
  const prune: Handlers["prune"] = once(async (request, signal) => {
    const { store, ...choices } = writable(request);
    await node.pruning.prune(opened(store), { ...choices, signal });
  });
  const renaming = (isOfPerson: boolean): Handlers["rename"] =>
    once((request) => rename(node, opened(writable(request).store), { name: request.name, isOfPerson }));
  const ofAccount = async (): Promise<AccountHandlers> =>
    (await loaded(loadAccountCalls)).accountHandlers(host, await node.account());
  const accountCalls = ACCOUNT_CALLS.map((name) => [
    name,
    once(async (request: never, signal) => await (await ofAccount())[name](request, signal)),
  ]);
  return {
    ...(Object.fromEntries(accountCalls) as AccountHandlers),
    async *watchAccount(nothing, signal) {
      yield* (await ofAccount()).watchAccount(nothing, signal);
    },
    joinAccountTeam: (request, signal) => joinOnce(host, request, { signal, isForAccount: true }),
    join,
    joinWithPhrase: join,
    newPhrase: () => node.people.newPhrase(),
    list: () => betweenSwitches(node, () => node.entries().map((entry) => infoOf(node, entry))),
    find: repeatable(async (request) => {
      const entry = findStore(host, request);
      assertType(entry, request.type);
      const info = infoOf(node, entry);
      const store = opened(info.id);
      // The team may have arrived by itself a moment ago, and an app looks for the child with its tables next.
      if (node.hasAccount) await node.adoptChildren(store);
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
    createTeam: async (request, signal) => await (await memberCalls()).createTeam(host, request, signal),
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
    invite: changing((calls) => calls.invite),
    inviteGroup: changing((calls) => calls.invite),
    invites: repeatable(async (request) => await (await memberCalls()).invites(host, request)),
    uninvite: changing((calls) => calls.uninvite),
    setPhrase: changing((calls) => calls.setPhrase),
    leaveAsPerson: changing((calls) => calls.leaveAsPerson),
    addDevice: changing((calls) => calls.addDevice),
    setRole,
    setRoleWithPhrase: setRole,
    remove,
    removeWithPhrase: remove,
    removeDevice: changing((calls) => calls.removeDevice),
    keepWrites: changing((calls) => calls.keepWrites),
    handOver: changing((calls) => calls.handOver),
    rename: renaming(false),
    renamePerson: renaming(true),
    keepers: repeatable(async (request) => await (await memberCalls()).keepers(host, request)),
    addKeeper: changing((calls) => calls.addKeeper),
    removeKeeper: changing((calls) => calls.removeKeeper),
    link: repeatable((store) => node.link(opened(store))),
    upgrade: repeatable(async (store) => {
      await node.upgrade(node.rootOf(opened(writable({ store }).store)));
    }),
    prune,
    pruneWithCheckpoints: prune,
    leave: once((store, signal) => node.departures.leave(opened(store), { signal })),
    forget: once(({ store, force }) => forget(host, resolve(host, store), force)),
  };
}

type MemberCalls = Awaited<ReturnType<typeof loadMemberCalls>>;

function memberCalls(): Promise<MemberCalls> {
  return loaded(loadMemberCalls);
}

function loaded<Code>(load: () => Promise<Code>): Promise<Code> {
  return load().catch((cause: unknown) => {
    const text = "cannot load the code for changing members: try again when the page is online, or reload it";
    throw new LatticeError("unavailable", text, { cause });
  });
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
    if (wasOnline) await new Promise((resolve) => setTimeout(resolve, SYNC_AGAIN_MS));
    signal.throwIfAborted();
  }
}
