/** An in-memory node with stores of the type in shelf.ts, for tests of the command line. */
import { describeService, inProcessClient, messageTypesOf, type LatticeClient } from "@lattice/rpc";
import { LatticeError } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { daemon } from "@lattice/proto";
import { fakeHandlers } from "../../../test/harness/nodes/fake-handlers.ts";
import type { NodeAccess, OpenOptions } from "../src/node-access.ts";
import { storeHex, storeKey } from "../src/session/store-key.ts";
import { COMMANDS, ResolveRequest, Shelf, ShelfState } from "./shelf.ts";

/** First digits of store ids. The rest is the store's number. */
const ID_STARTS = ["a1b2c3d4", "e5f60718", "a1ffeedd"];
const TIME_MS = BigInt(Date.UTC(2026, 0, 2, 3, 4, 5));
const NODE_KEY = Uint8Array.from({ length: 32 }, (_, index) => index * 7);
export const PHRASE = "legal winner thank year wave sausage worth useful lunch window tiger yellow";

interface FakeStore {
  readonly info: daemon.Store;
  readonly state: ShelfState;
}

export class FakeNode {
  readonly stores: FakeStore[] = [];
  readonly opened: OpenOptions[] = [];
  /** The recovery phrases of the requests that can have one. */
  readonly phrases: (string | undefined)[] = [];
  /** Warnings at startup. */
  warnings: readonly string[] = [];
  /** Warnings in every reply of a store. */
  storeWarnings: string[] = [];
  isRunning = true;
  closeCount = 0;
  upgradeCount = 0;
  hasAcceptedChanges = false;
  eraseFailure: Error | undefined;
  eraseWarnings: string[] = [];
  name = "";
  /** Resolves when the method is called. */
  readonly called = new Map<string, PromiseWithResolvers<void>>();
  /** Result of `store sync`. */
  synced: readonly Partial<daemon.PeerSync>[] = [
    { peer: new Uint8Array(32).fill(0xaa), name: "bob", received: 3n, sent: 1n, same: true },
    { peer: new Uint8Array(32).fill(0x22), error: "cannot be reached" },
  ];
  readonly #streamFailure = Promise.withResolvers<never>();
  readonly #events: daemon.NodeEvent[] = [];
  #eventAdded = Promise.withResolvers<void>();

  /** Each client can be closed only once, like a real one. */
  newClient(): LatticeClient {
    return inProcessClient(
      fakeHandlers({
        node: this.#nodeMethods(),
        store: this.#storeMethods(),
        dynamic: this.#dynamicMethods(),
      }),
    );
  }

  get access(): NodeAccess {
    return {
      connect: (dataDirectory) =>
        this.isRunning
          ? Promise.resolve(this.newClient())
          : Promise.reject(new LatticeError("unavailable", `nothing listens in ${dataDirectory}`)),
      open: (options) => {
        this.opened.push(options);
        const close = () => Promise.resolve(void this.closeCount++);
        const { dataDirectory, web } = options;
        return Promise.resolve({
          client: this.newClient(),
          publicKey: NODE_KEY,
          dataDirectory,
          warnings: this.warnings,
          web: web && {
            url: `http://localhost:${web.port}`,
            link: () => `http://localhost:${web.port}/?token=code`,
          },
          close,
        });
      },
      reflect: (descriptors) => Promise.resolve(messageTypesOf(descriptors)),
    };
  }

  /** Fails all streams of stores. */
  failStreams(error: LatticeError): void {
    this.#streamFailure.reject(error);
  }

  emit(event: Partial<daemon.NodeEvent>): void {
    this.#events.push(daemon.NodeEvent.create(event));
    this.#eventAdded.resolve();
    this.#eventAdded = Promise.withResolvers();
  }

  create(fields: Partial<daemon.Store> = {}): daemon.Store {
    const start = ID_STARTS[this.stores.length] ?? "00000000";
    const id = new Uint8Array(Buffer.from(start.padEnd(32, String(this.stores.length)), "hex"));
    const info = daemon.Store.create({ id, type: "example:shelf", ...fields });
    this.stores.push({ info, state: new ShelfState() });
    return info;
  }

  #find(query: string): FakeStore {
    const hex = query.replaceAll("-", "");
    const named = this.stores.filter(({ info }) => info.name === query && query !== "");
    const found = named.length > 0 ? named : this.stores.filter(({ info }) => storeHex(info).startsWith(hex));
    if (found.length === 1) return found[0]!;
    if (found.length === 0) throw new LatticeError("not-found", `there is no store "${query}"`);
    const ids = found.map(({ info }) => storeKey(info)).join(", ");
    throw new LatticeError("ambiguous", `"${query}" can be any of: ${ids}`);
  }

  #nodeMethods() {
    return {
      getStatus: async () => ({
        publicKey: NODE_KEY,
        name: this.name,
        dataDirectory: "/data",
        version: VERSION,
        storeCount: this.stores.length,
        addresses: ["/ip4/127.0.0.1/udp/4001/quic-v1"],
        pid: 4242,
        startedMs: TIME_MS,
        warnings: ["the disk is nearly full"],
      }),
      attention: async () => ({
        concerns: [
          { kind: "node", verdict: "warning", text: "the disk is nearly full" },
          ...this.stores
            .filter(({ info }) => info.problem !== "")
            .map(({ info }) => ({
              kind: "closed",
              verdict: "problem",
              storeId: info.id,
              text: info.problem,
            })),
        ],
      }),
      setName: async ({ name }: daemon.SetNodeNameRequest) => {
        this.name = name;
        return {};
      },
      ...this.#accountMethods(),
      renamePerson: async ({ name }: daemon.RenamePersonRequest) => ({ name }),
      clusterStatus: async () => ({}),
      searchCluster: async () => ({}),
      getClusterKey: async () => ({}),
      connectPeer: async () => ({ member: true }),
      webLink: async () => ({ link: "http://localhost:8123/?token=code" }),
      pairDevice: async () => ({}),
      listDevices: async () => ({}),
      removeDevice: async () => ({}),
      listTypes: async () => ({ types: [{ type: "example:shelf", schema: 1 }] }),
      events: () => this.#follow(),
      join: ({ token }: daemon.JoinStoreRequest) => this.#join(token),
    };
  }

  unsavedPhrase = "";
  service = Shelf;

  #accountMethods() {
    const account = { state: "active", phraseSaved: true };
    return {
      createTeam: async ({ name }: daemon.CreateTeamRequest) => this.create({ name }),
      joinTeam: ({ token }: daemon.JoinStoreRequest) => this.#join(token),
      copyTeam: async ({ name }: daemon.CopyTeamRequest) => this.create({ name }),
      leaveTeam: async () => ({}),
      destroyTeam: async () => ({}),
      getAccount: async () => account,
      renewAccount: async () => account,
      showPhrase: async () => ({ phrase: this.unsavedPhrase }),
      confirmPhrase: async ({ phrase }: { phrase: string }) => {
        this.phrases.push(phrase);
        return account;
      },
      saveAccount: async () => account,
      linkDevice: async () => ({ token: "latticeaccount2" }),
      awaitLink: async () => ({ done: true, account }),
      joinAccount: async () => ({ done: true, account }),
      recoverAccount: async () => ({ account }),
      removeFromAccount: async () => ({}),
      deleteAccount: async () => ({}),
    };
  }

  async *#follow(): AsyncGenerator<daemon.NodeEvent> {
    let seen = this.#events.length;
    for (;;) {
      while (seen < this.#events.length) yield this.#events[seen++]!;
      await this.#eventAdded.promise;
    }
  }

  async *#join(token: string) {
    const { CONNECTING, ADMITTED, SYNCING, DONE } = daemon.JoinProgress_Stage;
    yield { stage: CONNECTING };
    if (token !== "good" && token !== "latticelink1")
      throw new LatticeError("invite-used", "the invite was used already");
    const store = this.create({ name: "joined" });
    yield { stage: ADMITTED, store };
    yield { stage: SYNCING, store, intentionCount: 120n };
    yield { stage: DONE, store, intentionCount: 200n, warnings: this.storeWarnings };
  }

  #storeMethods() {
    const unary = this.#inspectionMethods();
    return {
      ...unary,
      create: async ({ name, type, parent }: daemon.CreateStoreRequest) =>
        this.create({
          name,
          ...(type === "" ? {} : { type }),
          ...(parent === "" ? {} : { parentId: this.#find(parent).info.id }),
        }),
      listTasks: async () => ({}),
      prune: async () => ({}),
      erase: async () =>
        this.eraseFailure ? Promise.reject(this.eraseFailure) : { warnings: this.eraseWarnings },
      keepArchives: async () => ({}),
      restore: async () => ({}),
      revert: async () => ({}),
      listFiles: async () => ({}),
      checkFiles: async () => ({}),
      copy: async ({ name }: daemon.CopyStoreRequest) => this.create({ name }),
      list: async () => ({ stores: this.stores.map(({ info }) => info) }),
      resolve: async ({ store }: daemon.StoreRequest) => this.#find(store).info,
      setName: async ({ store, name }: daemon.SetStoreNameRequest) => {
        this.#find(store).info.name = name;
        return {};
      },
      invite: async ({ role, expiresInMs }: daemon.InviteRequest) => ({
        token: `lattice1${role}`,
        expiresMs: TIME_MS + (expiresInMs === 0n ? 604_800_000n : expiresInMs),
        invite: new Uint8Array(16).fill(0xcd),
      }),
      link: async () => ({ link: "latticelink1" }),
      resumeWrites: async () => ({}),
      setRole: async () => ({}),
      revoke: async () => ({}),
      addDevice: async () => ({ token: "lattice1device", expiresMs: TIME_MS }),
      revokeDevice: async ({ device, phrase }: daemon.RevokeDeviceRequest) => {
        this.phrases.push(phrase);
        return { name: device, roleFrom: "owner" };
      },
      handOver: async () => ({}),
      readmit: async () => ({}),
      keepWrites: async () => ({}),
      leave: async () => ({}),
      leaveAsPerson: async () => ({}),
      archive: async ({ store }: daemon.StoreRequest) => ({ store: this.#find(store).info }),
      unarchive: async ({ store }: daemon.StoreRequest) => ({ store: this.#find(store).info }),
      destroy: async ({ store }: daemon.StoreRequest) => ({ store: this.#find(store).info }),
      delete: async () => ({}),
      syncChildren: async () => ({}),
      pipeline: async ({ store, calls }: daemon.PipelineRequest, context: { signal: AbortSignal }) => {
        const messages: Uint8Array[] = [];
        try {
          for (const call of calls) {
            const request = daemon.CallRequest.create({ store, ...call });
            messages.push((await this.#dynamicMethods().call(request, context)).message);
          }
          return { messages, warnings: this.storeWarnings };
        } catch (error) {
          const { code, message } = LatticeError.from(error);
          return { messages, errorCode: code, errorMessage: message };
        }
      },
      addKeeper: async () => ({}),
      setPush: async () => ({}),
      listCircles: async () => ({}),
      setCirclePerson: async () => ({}),
      unlockCircles: async () => ({}),
      removeKeeper: async () => ({ told: true }),
      listKeepers: async () => ({}),
      why: async () => ({}),
      listInvites: async () => ({
        invites: [
          { invite: new Uint8Array(16).fill(0xcd), role: "writer", expiresMs: TIME_MS, state: "open" },
        ],
      }),
      receipts: async () => ({}),
      wait: async () => ({}),
      uninvite: async ({ invite }: daemon.UninviteRequest) => {
        if (!"cdcdcdcd".startsWith(invite))
          throw new LatticeError("not-found", `there is not an invite ${invite}`);
        return {};
      },
    };
  }

  #inspectionMethods() {
    const author = new Uint8Array(32).fill(0xaa);
    const id = (digit: number) => new Uint8Array(40).fill(digit * 0x11);
    const intention = (own: number, fields: Partial<daemon.IntentionInfo>) =>
      daemon.IntentionInfo.create({
        id: id(own),
        author,
        authorName: "alice",
        seq: BigInt(own),
        timestamp: TIME_MS << 16n,
        kind: "app",
        witnessSeq: BigInt(own),
        ...fields,
      });
    const intentions = [
      intention(4, { storePrev: id(2), condition: [id(3)], kind: "merge" }),
      intention(3, { authorName: "bob", condition: [id(1)], summary: "put b" }),
      intention(2, { storePrev: id(1), summary: "put a", note: "refused" }),
      intention(1, { kind: "genesis" }),
    ];
    return {
      status: async ({ store }: daemon.StoreRequest) => ({
        store: this.#find(store).info,
        schema: 1,
        intentionCount: 4n,
        memberCount: 2,
        role: "owner",
        rejected: { signature: 3n },
        fingerprint: id(5),
      }),
      sync: async () => ({ peers: this.synced.map((each) => daemon.PeerSync.create(each)) }),
      verify: async () => ({ intentionCount: 4n, stateDigest: id(1), rebuiltDigest: id(1) }),
      upgrade: async ({ dryRun, acceptChanges }: daemon.UpgradeStoreRequest) => {
        const waiting = daemon.MemberReadiness_Readiness.WAITING;
        const members = [{ peer: author, name: "alice", readiness: waiting }];
        if (!dryRun) this.upgradeCount++;
        this.hasAcceptedChanges ||= !dryRun && acceptChanges === true;
        return { schemaFrom: 1, schemaTo: 2, members };
      },
      rebuild: async () => ({ intentionCount: 4n, stateDigest: id(1) }),
      history: async ({ limit }: daemon.PageRequest) => page(intentions, limit),
      log: async ({ limit }: daemon.PageRequest) => page(intentions.toReversed(), limit),
      activity: async () => ({}),
      notify: async () => ({ id: "6f1c" }),
      async *watchNotices() {
        yield daemon.Notice.create({ id: "6f1c", fromName: "alice", title: "Hello" });
      },
      holders: async () => ({}),
      floating: async () => ({}),
      tips: async () => ({ tips: [{ author, name: "alice", seq: 4n, id: id(4) }] }),
      intention: async () => intentions[0]!,
      forks: async () => ({}),
      digest: async () => ({
        digest: id(9),
        tables: [{ table: "kv", rowCount: 2, sum: id(8) }],
        intentionCount: 4n,
      }),
      explain: async ({ subject }: daemon.ExplainRequest) => explanationOf(Buffer.from(subject).toString()),
      listPeers: async () => ({
        peers: [
          { peer: NODE_KEY, name: "me", role: "owner", self: true, live: true },
          { peer: author, name: "alice \u001b[31m", role: "writer", seenMs: TIME_MS },
        ],
        people: [{ devices: [NODE_KEY] }, { devices: [author] }],
      }),
    };
  }

  #dynamicMethods() {
    return {
      describe: async ({ store }: daemon.StoreRequest) => {
        this.#find(store);
        const { COMMAND, QUERY, STREAM } = daemon.Method_Kind;
        const methods = this.service.methods.map((method) => ({
          name: method.name,
          kind: method.serverStreaming ? STREAM : COMMANDS.has(method.name) ? COMMAND : QUERY,
          summary: String(method.options["lattice.options.v1.summary"]),
        }));
        return { descriptors: describeService(this.service), service: this.service.typeName, methods };
      },
      call: async ({ store, method, message }: daemon.CallRequest, { signal }: { signal: AbortSignal }) => {
        this.called.get(method)?.resolve();
        const reply = await this.#find(store).state.call(method, message, signal);
        return { message: reply, warnings: this.storeWarnings };
      },
      subscribe: ({ store, message }: daemon.CallRequest) => this.#subscribe(store, message),
    };
  }

  async *#subscribe(store: string, message: Uint8Array) {
    const events = this.#find(store).state.watch(message);
    for (;;) {
      const next = await Promise.race([events.next(), this.#streamFailure.promise]);
      if (next.done === true) return;
      yield { message: next.value };
    }
  }
}

function page(intentions: readonly daemon.IntentionInfo[], limit: number) {
  const shown = intentions.slice(0, limit);
  return {
    intentions: shown,
    next: shown.length < intentions.length ? new Uint8Array([1]) : new Uint8Array(),
  };
}

/** Two concurrent writes by alice and bob; for the key "alone" only one by alice, for "nothing" none. */
function explanationOf(key: string): daemon.ExplainReply {
  const head = (author: number, fields: Partial<daemon.ExplainedHead>) =>
    daemon.ExplainedHead.create({
      hash: new Uint8Array(32).fill(author * 0x11),
      author: new Uint8Array(32).fill(author),
      seq: 7n,
      timestamp: TIME_MS << 16n,
      seen: [{ author: new Uint8Array(32).fill(author), name: "alice", seq: 6n }],
      ...fields,
    });
  const first = head(0xb, {
    authorName: "bob",
    value: Buffer.from("blue"),
    unseenHashes: [new Uint8Array(32).fill(0xaa)],
  });
  const second = head(0xa, { authorName: "alice", unseenHashes: [new Uint8Array(32).fill(0xbb)] });
  const keep = (digits: string) => ({
    method: "Resolve",
    message: ResolveRequest.toBinary(ResolveRequest.create({ key: Buffer.from(key), head: digits })),
    text: "keeps it",
  });
  const heads = key === "nothing" ? [] : key === "alone" ? [{ ...first, unseenHashes: [] }] : [first, second];
  const isContended = heads.length > 1;
  return daemon.ExplainReply.create({
    heads,
    rule: isContended ? "the latest counts" : "",
    resolutions: isContended ? [keep("bbbbbbbb"), keep("aaaaaaaa")] : [],
  });
}
