/** The one implementation of `StoreHandle`, which describes its methods. */
import { checkArguments, checkCalls, checkOptions } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import type { FileRef } from "@lattice/model/file-ref";
import { pastTimeMs } from "@lattice/rpc/calling";
import type { Methods } from "@lattice/store";
import { checkBlob } from "./blob-bytes.ts";
import type { Argument, CallName, Listed, Opened, Reply } from "./calls.ts";
import { checkCalledType } from "./checks/check-type.ts";
import type {
  ChildOptions,
  ForceOptions,
  NewChildOptions,
  StoreHandle,
  StoreSyncedOptions,
} from "./device.ts";
import { HANDLE_RULES } from "./checks/handle-rules.ts";
import { linkStart } from "./invite-link.ts";
import { lossesIn } from "./losses-in.ts";
import { isWriteOperation, type Operations } from "./operations.ts";
import { peopleOf } from "./people-of.ts";
import { keeping, type Share } from "./share.ts";
import { pastClient, storeClient } from "./store-client.ts";
import { supplyTokens } from "./supply-tokens.ts";
import { checkedFile, download, upload, type TransferOptions } from "./transfer.ts";
import type {
  DryRun,
  Holding,
  InviteInfo,
  InviteOptions,
  LeaveOptions,
  CircleInfo,
  KeeperInfo,
  KeeperOptions,
  MemberInfo,
  NoticeInfo,
  PersonWithDevices,
  PhraseOptions,
  Problem,
  PruneOptions,
  RemoveDeviceOptions,
  RestoreOptions,
  RestoreResult,
  Role,
  SignalOptions,
  StoreInfo,
  StoreStatus,
  WatchNoticesOptions,
} from "./types.ts";
import type { CalledType } from "./store-service.ts";
import { problemIn } from "./problem-of.ts";
import { watchNotices } from "./watch-notices.ts";
import { windowMsOf } from "./window.ts";

export class Handle<Client> implements StoreHandle<Client> {
  readonly #share: Share;
  readonly #warning: string;
  readonly #type: CalledType<Client>;
  readonly id: string;
  readonly name: string;
  readonly isEncrypted: boolean;
  readonly isInviteUnused: boolean;
  readonly joinProblems: StoreHandle<Client>["joinProblems"];
  readonly client: Methods<Client>;

  static {
    checkCalls("", this.prototype, HANDLE_RULES);
  }

  constructor(
    share: Share,
    { id, name, isEncrypted, warning = "", isInviteUnused = false, advice = [], problems }: Opened,
    type: CalledType<Client>,
  ) {
    this.#share = share;
    this.#warning = warning;
    this.#type = type;
    this.isInviteUnused = isInviteUnused;
    this.joinProblems = problems ?? advice.map((line) => problemIn(line));
    this.isEncrypted = isEncrypted === true;
    this.id = id;
    this.name = name;
    this.client = storeClient(share, id, type);
  }

  get operations(): Operations {
    const operation =
      (name: string) =>
      async (given: SignalOptions & { readonly store?: never } = {}, surplus?: object) => {
        checkArguments(name, [given, surplus], ["the request: object", {}]);
        // The node checks the fields, except `store`, which would not count.
        const { signal, store, ...request } = given;
        checkOptions<SignalOptions>(name, { signal }, { signal: "signal?" });
        if (store !== undefined)
          throw new LatticeError(
            "invalid-argument",
            `${name} has no field "store": it acts on the store of its handle`,
          );
        const options = { signal: this.#share.until(signal), isWrite: isWriteOperation(name, request) };
        return await this.#share.calls.request("operate", { name, store: this.id, request }, options);
      };
    // Promises, frameworks and printers look for their own marks on any object.
    return new Proxy({} as Operations, {
      get: (none, name): unknown =>
        typeof name === "symbol" || name in none || /^(then|toJSON)$|^[$_@]/.test(name)
          ? Reflect.get(none, name)
          : operation(name),
    });
  }

  at(time: Date | number): Methods<Client> {
    return pastClient(this.#share, { store: this.id, type: this.#type, time });
  }

  async restore(time: Date | number, options: RestoreOptions = {}): Promise<RestoreResult> {
    const { prefix = "", dryRun = false, signal } = options;
    if (!(prefix instanceof Uint8Array)) checkArguments("restore", [prefix], ["the prefix: string"]);
    const bytes = typeof prefix === "string" ? new TextEncoder().encode(prefix) : prefix;
    const request = { store: this.id, atMs: pastTimeMs(time), prefix: bytes, dryRun };
    return await (dryRun ? this.#read("restore", request, signal) : this.#write("restore", request, signal));
  }

  async status({ signal }: SignalOptions = {}): Promise<StoreStatus> {
    return this.#withWarning(await this.#read("status", this.id, signal));
  }

  async *watchStatus({ signal }: SignalOptions = {}): AsyncGenerator<StoreStatus, void> {
    const statuses = this.#share.calls.stream("watchStatus", this.id, { signal: this.#share.until(signal) });
    for await (const status of statuses) yield this.#withWarning(status);
  }

  async confirmed({ signal }: SignalOptions = {}): Promise<void> {
    await this.#read("confirmed", this.id, signal);
  }

  async synced(options: StoreSyncedOptions = {}): Promise<void> {
    const { wait = true, withoutFiles, signal } = options;
    await this.#read("synced", { store: this.id, wait, withoutFiles }, signal);
  }

  firstSync(): Promise<void> {
    return this.#share.firstSync(this.id);
  }

  async *watchHoldings({ signal }: SignalOptions = {}): AsyncGenerator<Holding[], void> {
    yield* this.#share.calls.stream("watchHoldings", this.id, { signal: this.#share.until(signal) });
  }

  async fileHolders(files: readonly FileRef[], { signal }: SignalOptions = {}): Promise<string[][]> {
    return await this.#read("fileHolders", { store: this.id, files: files.map(checkedFile) }, signal);
  }

  async uploadFile(content: Blob, { signal, onProgress }: TransferOptions = {}): Promise<FileRef> {
    checkBlob(content);
    return await upload(content, {
      calls: this.#share.calls,
      store: this.id,
      signal: this.#share.until(signal),
      onProgress,
    });
  }

  async downloadFile(file: FileRef, { signal, onProgress }: TransferOptions = {}): Promise<Blob> {
    return await download(file, {
      calls: this.#share.calls,
      store: this.id,
      signal: this.#share.until(signal),
      onProgress,
    });
  }

  async freeFiles({ signal }: SignalOptions = {}): Promise<number> {
    return await this.#read("freeFiles", this.id, signal);
  }

  async children({ signal }: SignalOptions = {}): Promise<StoreInfo[]> {
    return (await this.#children(signal)).filter(({ isInner }) => !isInner);
  }

  async dataChild({ signal }: SignalOptions = {}): Promise<StoreHandle<Client> | undefined> {
    const info = await this.#read("findData", this.id, signal);
    return info && this.handleOf(this.#share.another(this.#type), info, this.#type);
  }

  async child<Child>(name: string, options: ChildOptions<Child>): Promise<StoreHandle<Child>> {
    return await this.#below(options.create === true ? "ensureChild" : "findChild", name, options);
  }

  async createChild<Child>(name: string, options: NewChildOptions<Child>): Promise<StoreHandle<Child>> {
    return await this.#below("createChild", name, options);
  }

  async prune(options: PruneOptions = {}): Promise<void> {
    const { force = false, from, replace, signal } = options;
    await this.#write("prune", { store: this.id, isErasure: false, force, from, replace }, signal);
  }

  async erase(options: ForceOptions = {}): Promise<void> {
    const reply = await this.#write(
      "prune",
      { store: this.id, isErasure: true, force: options.force ?? false },
      options.signal,
    );
    // oxlint-disable-next-line no-console
    for (const line of reply?.warnings ?? []) console.warn(`Lattice: ${line}`);
  }

  async members({ signal }: SignalOptions = {}): Promise<MemberInfo[]> {
    return await this.#read("members", this.id, signal);
  }

  async *watchMembers({ signal }: SignalOptions = {}): AsyncGenerator<MemberInfo[], void> {
    yield* this.#share.calls.stream("watchMembers", this.id, { signal: this.#share.until(signal) });
  }

  async *watchNotices({ signal, cursor }: WatchNoticesOptions = {}): AsyncGenerator<NoticeInfo, void> {
    yield* watchNotices(this.#share.calls, this.id, { signal: this.#share.until(signal), cursor });
  }

  async *watchCircles({ signal }: SignalOptions = {}): AsyncGenerator<CircleInfo[], void> {
    yield* this.#share.calls.stream("watchCircles", this.id, { signal: this.#share.until(signal) });
  }

  async people(options?: SignalOptions): Promise<PersonWithDevices[]> {
    return peopleOf(await this.members(options));
  }

  async invite(options: InviteOptions & SignalOptions = {}): Promise<string> {
    const { role = "writer", expiresMs, page, uses = 1, signal } = options;
    if (expiresMs !== undefined && !(expiresMs > 0))
      throw new LatticeError("invalid-argument", "invite: expiresMs must be more than 0");
    const start = page === undefined ? "" : linkStart(page);
    const request = { store: this.id, role, expiresMs: expiresMs ?? 0, uses, isForPage: page !== undefined };
    // This may run twice, because an invite whose secret nobody has got admits nobody.
    return start + (await this.#read("invite", request, signal));
  }

  async invites({ signal }: SignalOptions = {}): Promise<InviteInfo[]> {
    return await this.#read("invites", { store: this.id }, signal);
  }

  uninvite(id: string, options: SignalOptions & DryRun): Promise<Problem[]>;
  uninvite(id: string, options?: SignalOptions): Promise<void>;
  async uninvite(id: string, options: SignalOptions & Partial<DryRun> = {}): Promise<Problem[] | void> {
    const { dryRun, signal } = options;
    if (dryRun) return (await this.operations.uninvite({ invite: id, dryRun, signal })).warnings;
    await this.#write("uninvite", { store: this.id, id }, signal);
  }

  async setPhrase(
    phrase: string,
    options: SignalOptions & { readonly oldPhrase?: string | undefined } = {},
  ): Promise<string[]> {
    return await this.#write(
      "setPhrase",
      { store: this.id, phrase, oldPhrase: options.oldPhrase },
      options.signal,
    );
  }

  setRole(member: string, role: Role, options: PhraseOptions & DryRun): Promise<Problem[]>;
  setRole(member: string, role: Role, options?: PhraseOptions): Promise<void>;
  async setRole(
    member: string,
    role: Role,
    options: PhraseOptions & Partial<DryRun> = {},
  ): Promise<Problem[] | void> {
    const { phrase, dryRun, signal } = options;
    if (dryRun) return (await this.operations.setRole({ member, role, phrase, dryRun, signal })).warnings;
    await this.#write("setRole", { store: this.id, member, role, phrase }, signal);
  }

  remove(member: string, options: ForceOptions & PhraseOptions & DryRun): Promise<Problem[]>;
  remove(member: string, options?: ForceOptions & PhraseOptions): Promise<void>;
  async remove(
    member: string,
    options: ForceOptions & PhraseOptions & Partial<DryRun> = {},
  ): Promise<Problem[] | void> {
    const { force = false, phrase, dryRun, signal } = options;
    if (dryRun)
      return lossesIn(await this.operations.revoke({ member, force, phrase, dryRun, signal }), force);
    await this.#write("remove", { store: this.id, member, force, phrase }, signal);
  }

  async handOver(member: string, options: PhraseOptions = {}): Promise<void> {
    await this.#write("handOver", { store: this.id, member, phrase: options.phrase }, options.signal);
  }

  async rename(name: string, { signal }: SignalOptions = {}): Promise<void> {
    await this.#write("rename", { store: this.id, name }, signal);
  }

  async renamePerson(name: string, { signal }: SignalOptions = {}): Promise<void> {
    await this.#write("renamePerson", { store: this.id, name }, signal);
  }

  async addDevice(options: Pick<InviteOptions, "page"> & SignalOptions = {}): Promise<string> {
    const { page, signal } = options;
    const start = page === undefined ? "" : linkStart(page);
    // Like an invite, this may run twice.
    return start + (await this.#read("addDevice", { store: this.id, isForPage: page !== undefined }, signal));
  }

  removeDevice(device: string, options: RemoveDeviceOptions & DryRun): Promise<Problem[]>;
  removeDevice(device: string, options?: RemoveDeviceOptions): Promise<void>;
  async removeDevice(
    device: string,
    options: RemoveDeviceOptions & Partial<DryRun> = {},
  ): Promise<Problem[] | void> {
    const { since, keep = [], keepAdmitted, dryRun, force = false, phrase, signal } = options;
    for (const kept of keep) checkArguments("removeDevice", [kept], ["a device to keep: string"]);
    const sinceMs = since === undefined ? 0 : pastTimeMs(since);
    const request = { device, sinceMs, keep, keepAdmitted, force, phrase };
    if (dryRun) return lossesIn(await this.operations.revokeDevice({ ...request, dryRun, signal }), force);
    await this.#write("removeDevice", { store: this.id, ...request }, signal);
  }

  async keepWrites(member: string, { signal }: SignalOptions = {}): Promise<number> {
    return await this.#write("keepWrites", { store: this.id, member }, signal);
  }

  async keepers({ signal }: SignalOptions = {}): Promise<KeeperInfo[]> {
    return await this.#read("keepers", { store: this.id }, signal);
  }

  async addKeeper(options: KeeperOptions): Promise<string> {
    const { token, keeper: address, signal } = options;
    // This may run twice, because the second time only renews the token.
    return await this.#read("addKeeper", { store: this.id, token, address }, signal);
  }

  renewKeepersWith(newToken: () => Promise<string>): void {
    void supplyTokens(this.#share.calls, newToken, this.#share.until(undefined));
  }

  removeKeeper(keeper: string, options: ForceOptions & { readonly dryRun: true }): Promise<Problem[]>;
  removeKeeper(keeper: string, options?: ForceOptions): Promise<void>;
  async removeKeeper(
    keeper: string,
    options: ForceOptions & { readonly dryRun?: boolean } = {},
  ): Promise<Problem[] | void> {
    const { force, dryRun, signal } = options;
    if (dryRun === true)
      return (await this.operations.removeKeeper({ keeper, force, dryRun, signal })).warnings;
    await this.#write("removeKeeper", { store: this.id, keeper, force: force ?? false }, signal);
  }

  async link({ signal }: SignalOptions = {}): Promise<string> {
    return await this.#read("link", this.id, signal);
  }

  async upgrade(options: SignalOptions & { readonly acceptChanges?: boolean } = {}): Promise<void> {
    const { acceptChanges = false, signal } = options;
    await this.#read("upgrade", { store: this.id, acceptChanges }, signal);
  }

  async leave(options: LeaveOptions = {}): Promise<void> {
    const { person, phrase, force = false, signal } = options;
    if (person === true) await this.#write("leaveAsPerson", { store: this.id, phrase, force }, signal);
    else await this.#read("leave", { store: this.id, force }, signal);
    this.#share.noteStoreGivenUp();
  }

  async forget({ force = false }: { readonly force?: boolean } = {}): Promise<void> {
    await this.#write("forget", { store: this.id, force }, undefined);
    this.#share.noteStoreGivenUp();
    await this.close();
  }

  close(): Promise<void> {
    return this.#share.close(this.id);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Returns the handle on a child. */
  protected handleOf<Child>(share: Share, info: Opened, type: CalledType<Child>): StoreHandle<Child> {
    return new Handle(share, info, type);
  }

  /** A call that may run twice, and that ends when the handle closes. */
  #read<N extends CallName>(
    name: N,
    argument: Argument<N>,
    signal: AbortSignal | undefined,
  ): Promise<Reply<N>> {
    return this.#share.calls.request(name, argument, { signal: this.#share.until(signal) });
  }

  #write<N extends CallName>(
    name: N,
    argument: Argument<N>,
    signal: AbortSignal | undefined,
  ): Promise<Reply<N>> {
    return this.#share.writing(() => this.#share.calls.request(name, argument, { signal, isWrite: true }));
  }

  #withWarning(status: StoreStatus): StoreStatus {
    return this.#warning !== "" ? { ...status, warnings: [this.#warning, ...status.warnings] } : status;
  }

  async #children(signal: AbortSignal | undefined): Promise<Listed[]> {
    const all = await this.#read("list", this.id, signal);
    return all.filter(({ parent, isDestroyed }) => parent === this.id && isDestroyed !== true);
  }

  async #below<Child>(
    call: "findChild" | "createChild" | "ensureChild",
    name: string,
    { type, window, signal }: NewChildOptions<Child>,
  ): Promise<StoreHandle<Child>> {
    checkCalledType(type);
    if (window !== undefined && call === "findChild")
      throw new LatticeError("invalid-argument", "only a new child can get a window: pass create: true");
    const windowed = window === undefined ? undefined : { windowMs: windowMsOf(window) };
    const share = this.#share.another(type);
    const request = { parent: this.id, name, type: type.type, ...windowed };
    const isWrite = call === "createChild";
    return await keeping(share, async () => {
      const isTaken =
        isWrite && name !== "" && (await this.#children(signal)).some((each) => each.name === name);
      const info = await share.calls.request(call, request, { signal, isWrite });
      if (isTaken)
        // oxlint-disable-next-line no-console
        console.warn(`Lattice: another child is named "${name}" too: open them by id, or rename one`);
      return this.handleOf(share, info, type);
    });
  }
}
