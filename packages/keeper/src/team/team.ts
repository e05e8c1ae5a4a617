/** One open team: a node that has the team's stores, and is no member of them. Service. */
import { NodeFiles } from "@lattice/files";
import type { Offered, Store } from "@lattice/kernel";
import {
  equalBytes,
  fromHex,
  isHash,
  LatticeError,
  toHex,
  type Clock,
  type Hash,
  type Log,
  type PubKey,
  type Random,
  type Signer,
} from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import { Node, type Entry } from "@lattice/node";
import {
  KeeperList,
  keyInviteId,
  PUSH_PROTOCOL,
  type NodeFeature,
  type NodeParts,
} from "@lattice/node/internal/keeper";
import { weaver, type sync } from "@lattice/proto";
import type { Storage } from "@lattice/storage";
import { suspension } from "../accounts/customers.ts";
import { explainJoin, lossOf } from "../join-faults.ts";
import type { KeeperDisk } from "../keeper-disk.ts";
import { RELEASED_KEEP_MS, STORES_PER_TEAM_MAX } from "../limits.ts";
import type { Pacer } from "../pacing.ts";
import type { PushGateway } from "../push/push-gateway.ts";
import { TeamPushes } from "../push/team-pushes.ts";
import type { Registry } from "../accounts/registry.ts";
import { certainReleaseMs, type TeamRecord } from "../team-record.ts";
import { Allowances } from "./allowances.ts";
import { BarEnforcer } from "./bar-enforcer.ts";
import { Deposits } from "./deposits.ts";
import { countEnrolment } from "./enrolment-rate.ts";
import { Healing, lacksWrites } from "./healing.ts";
import { keptTypeOf } from "./kept-type.ts";
import { passesOf } from "./passes.ts";
import { Quota } from "./quota.ts";
import { beginAgain } from "./repair-stores.ts";
import { TeamStanding } from "./team-standing.ts";
import { TeamTransport } from "./team-transport.ts";

export interface TeamOptions {
  readonly disk: KeeperDisk;
  readonly transport: Transport;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  /** See `NodeOptions`. */
  readonly relayQuotaBytes?: number | undefined;
  readonly log?: Log | undefined;
  /** The team keeps the stores and the bytes in its record up to date there. */
  readonly registry: Registry;
  readonly idleMs: number;
  readonly onIdle: () => void;
  /** The record has a change that must not wait until the team closes. */
  readonly onStanding: () => void;
  /** The team must close, and be repaired. */
  readonly onDamage: (text: string) => void;
  /** The same, for a part of a file. The team can still answer meanwhile. */
  readonly onFileDamage: (text: string) => void;
  /** A repair has found more damage. */
  readonly onLoss: (text: string) => void;
  /** What the disk has above its reserve. */
  readonly diskRoomBytes: () => number;
  /** Whether there are memory and descriptors for one more store. */
  readonly hasRoomForStore: () => boolean;
  /** Shares the thread with other teams. */
  readonly pacer: Pacer;
  /** Undefined if push is off. */
  readonly pushGateway?: PushGateway | undefined;
  /** The keeper stops. */
  readonly signal: AbortSignal;
}

export class Team {
  readonly #id: string;
  readonly #options: TeamOptions;
  readonly #transport: TeamTransport;
  readonly #quota: Quota;
  readonly #standing: TeamStanding;
  readonly #barEnforcer: BarEnforcer;
  readonly #lists = new WeakMap<Store, KeeperList>();
  #deposits!: Deposits;
  #healing!: Healing;
  #pushes!: TeamPushes;
  #node!: Node;
  #parts!: NodeParts;
  #applicant: PubKey | undefined;
  #cancelTimer: (() => void) | undefined;
  #isClosed = false;

  private constructor(id: string, options: TeamOptions) {
    this.#id = id;
    this.#options = options;
    this.#transport = new TeamTransport(options.transport);
    this.#quota = new Quota(id, { ...options, isBringingBack: (peer) => this.#isBringingBack(peer) });
    this.#standing = new TeamStanding(id, {
      ...options,
      keepersOf: (root) => this.#keepersOf(root),
      endedMs: (key) => this.#barEnforcer.endedMs(key),
      isRootRecovering: () => this.#isRootRecovering,
    });
    this.#barEnforcer = new BarEnforcer(options.disk.barsOf(id), {
      self: options.signer.publicKey,
      clock: options.clock,
      keepersOf: (root) => this.#keepersOf(root),
      isNew: this.isOnTrial,
    });
  }

  static async open(id: string, options: TeamOptions): Promise<Team> {
    const team = new Team(id, options);
    await team.#start();
    return team.touched();
  }

  get sessionCount(): number {
    return this.#parts.connector.sessions().length;
  }

  get isIdle(): boolean {
    return this.#cancelTimer === undefined && this.sessionCount === 0;
  }

  get owedPushCount(): number {
    return this.#pushes.owedCount;
  }

  /** Whether its log has never named this keeper. */
  get isOnTrial(): boolean {
    return this.#record.registrant !== undefined;
  }

  get storeCount(): number {
    return this.#parts.catalog.entries().length;
  }

  /** Whether one of these has been removed or withdrawn, although the log does not show that; see `passOf`. */
  bars(passes: readonly Uint8Array[]): boolean {
    return this.#barEnforcer.bars(passes);
  }

  /** The limits of its account, or the room on the disk, are different. */
  noteLimits(): void {
    this.#quota.tellChanges();
  }

  isAdmin(peer: PubKey): boolean {
    return this.#root?.roster.can(peer, "admin") === true;
  }

  /** The sender of the latest request may be an admin that a released copy is too old to show. */
  noteApplicant(peer: PubKey): void {
    this.#applicant = peer;
  }

  /** Whether this device is a member that the keeper serves: its person's account may be a guest, and it may get pushes. */
  hosts(peer: PubKey): boolean {
    return (
      !this.isOnTrial && !this.isReleased && this.#root?.system.isMember(peer) === true && !this.bars([peer])
    );
  }

  /** Seats the account `id` as a guest, for the person of this device. */
  seat(peer: PubKey, id: string): void {
    const person = this.#root?.system.personOf(peer);
    if (person !== undefined) this.#standing.seat(toHex(person), id);
  }

  /** Whether this team's relay is the one to ask. It checks the request itself. */
  relays(peer: PubKey, { target, secretHash }: sync.RelayRequest): boolean {
    const root = this.#root;
    if (
      root === undefined ||
      this.bars([peer, secretHash]) ||
      this.#parts.connector.session(root, target as PubKey) === undefined
    )
      return false;
    return (
      root.roster.can(peer, "read") || (isHash(secretHash) && root.system.invite(secretHash) !== undefined)
    );
  }

  /** Whether the members have removed this keeper, or destroyed the root. */
  get isReleased(): boolean {
    return this.#record.releasedMs !== undefined;
  }

  /** Whether damage has left a gap in a log. */
  get lacksWrites(): boolean {
    return lacksWrites(this.#parts);
  }

  /** Whether the root is here, but cannot be opened. */
  get isRootLost(): boolean {
    return this.#rootEntry !== undefined && this.#root === undefined;
  }

  /** Starts the root, or starts it again if it is lost. The registrant may send the log, although nothing shows yet that it is a member. */
  async begin(genesis: Offered, registrant: PubKey): Promise<void> {
    const { stores } = this.#parts;
    const lost = this.#rootEntry?.isDamaged === true ? this.#rootEntry.row : undefined;
    if (lost === undefined) return void (await stores.begin(genesis, { inviter: registrant }));
    await beginAgain(this.#parts, { ...lost, inviter: registrant }, genesis);
  }

  /** The opening has tried this already, but a failure there does not keep the members out. */
  checkOldLogs(): Promise<void> {
    return this.#healing.checkOldLogs(this.#node, this.#parts);
  }

  accept(channel: Channel): void {
    this.#transport.deliver(channel);
  }

  /** Starts the time after which it is idle again. */
  touched(): this {
    const { clock, idleMs, onIdle } = this.#options;
    this.#cancelTimer?.();
    if (this.#isClosed) return this;
    this.#cancelTimer = clock.after(idleMs, () => {
      this.#cancelTimer = undefined;
      if (this.owedPushCount > 0) this.touched();
      else if (this.isIdle) onIdle();
    });
    return this;
  }

  /** Resolves with the record to save. */
  async close(): Promise<TeamRecord> {
    this.#isClosed = true;
    this.#cancelTimer?.();
    // Nothing may arrive between the reading of the members and the end.
    await this.#parts.connector.close();
    this.#transport.stopDelivering();
    const root = this.#root;
    const ids = this.#node.entries().map(({ row }) => row.id);
    // A root that lacks a part of its log lacks members too.
    const isPartial = this.isRootLost || this.#isRootRecovering;
    const hasLeftovers =
      this.#deposits.hasLeftovers ||
      this.#record.healedMs !== undefined ||
      ids.some((id) => this.#parts.placeOf(id).archives?.list().length);
    let passes: string[] = [];
    try {
      if (root !== undefined) this.#standing.noteRoot(root);
      if (root !== undefined) passes = passesOf(root);
    } finally {
      await this.#node.close();
    }
    for (const id of ids) this.#quota.measure(id, this.#parts.placeOf(id));
    const activeMs = this.#options.clock.now();
    // If the root has not opened, any member may make it try again.
    return {
      ...this.#record,
      ...(!isPartial && { passes, isOpen: false }),
      // An open record would keep a released team indefinitely, although nobody may be left to send its log.
      ...(certainReleaseMs(this.#record) !== undefined && { isOpen: false }),
      hasLeftovers,
      activeMs,
      ...(this.#options.pushGateway !== undefined && { pushedMs: activeMs }),
    };
  }

  async #start(): Promise<void> {
    const { disk, signer, clock, random, relayQuotaBytes, onDamage, pacer, log: shared } = this.#options;
    const log: Log | undefined =
      shared && ((level, text, fields) => shared(level, text, { team: this.#id, ...fields }));
    const opened = disk.open(this.#id, ({ message }) => onDamage(message));
    const { inventory, placeOf, blobsOf, removeSetAside } = opened;
    this.#healing = new Healing(this.#id, { ...this.#options, log, removeSetAside });
    try {
      this.#node = await Node.start({
        ...{ inventory, placeOf, signer, clock, random, relayQuotaBytes, log },
        transport: this.#transport,
        types: [],
        keeping: {
          typeOf: keptTypeOf,
          mayAdopt: () => this.storeCount < STORES_PER_TEAM_MAX && this.#options.hasRoomForStore(),
          membersOfLost: (genesisHash) => this.#healing.membersOfLost(genesisHash, placeOf),
          hearsStranger: (peer) => !this.isReleased || this.#isBringingBack(peer),
          takesInvites: () => !this.isReleased,
          bars: (key) => this.bars([key]),
          withholds: (store) => this.#withholds(store),
          extendAppeal: (session) => [this.#quota.gateOf(session), pacer.extend(session)],
          handovers: {
            roomBytes: () => this.#quota.roomBytes,
            countWrites: (store, bytes) => this.#quota.countWrites(store.id, bytes),
            keepFile: (store, file) => this.#deposits.keep(store, file),
          },
          paceJoin: pacer.join,
          assertMayEnrol: (root, key) => this.#assertMayEnrol(root, key),
          explainJoin: (request, answer) =>
            explainJoin(request, answer, {
              loss: lossOf(disk, clock.now(), this.#record.damagedMs !== undefined && this.lacksWrites),
              hasLostLogs: disk.hasLostLogs?.(this.#id) === true,
            }),
          snapshotBytesMax: (store) => this.#quota.snapshotBytesMax(store),
        },
        openFiles: (host) => new NodeFiles(host, blobsOf, (store) => this.#deposits.hostOf(store)),
        extraFeatures: (parts) => {
          this.#parts = parts;
          this.#deposits = new Deposits(parts, {
            storage: inventory,
            quota: this.#quota,
            onDamage: this.#options.onFileDamage,
            onUnfit: (bytes) =>
              log?.("info", "a file does not fit", { account: this.#record.grant.account, bytes }),
            isRecentlyDamaged: () => (this.#record.damagedMs ?? this.#record.healedMs) !== undefined,
          });
          this.#pushes = this.#newPushes(inventory, log);
          const paced = { extend: pacer.extend };
          // The team's own feature asks for the endings, so those are read first.
          return [
            this.#barEnforcer,
            this.#feature(),
            this.#quota,
            paced,
            this.#deposits,
            this.#healing,
            this.#pushes,
          ];
        },
      });
    } catch (error) {
      // The first error explains the failure.
      await inventory.close().catch(() => undefined);
      throw error;
    }
    await this.#healing
      .start(this.#node, this.#parts, this.#deposits)
      .catch(this.#parts.logged("repair a store"));
    if (this.#record.genesis !== undefined && !this.lacksWrites) this.#forgetGoneStores();
  }

  #newPushes(storage: Storage, log: Log | undefined): TeamPushes {
    const pushes = new TeamPushes(this.#parts, {
      ...{ id: this.#id, storage, gateway: this.#options.pushGateway },
      onFirstDrop: () => log?.("info", "a limit drops pushes", { account: this.#record.grant.account }),
      account: () => this.#record.grant.account,
      pace: this.#options.pacer.step,
      serves: (device) => this.hosts(device),
      endedMs: (hash) => this.#barEnforcer.endedMs(hash),
      noteDuty: (pushDuty) => this.#standing.notePushDuty(pushDuty),
    });
    this.#transport.handle(PUSH_PROTOCOL, (channel) => pushes.accept(channel));
    return pushes;
  }

  #forgetGoneStores(): void {
    const { catalog } = this.#parts;
    this.#standing.forgetGoneStores((hash) => catalog.byGenesis(fromHex(hash) as Hash) !== undefined);
  }

  /** Enrolments are small and few, so a full team can still be joined and recovered. But each person brings an allowance. */
  #assertMayEnrol(root: Store, key: PubKey): void {
    // The newcomer would take the team for alive. Members still get sessions, because one of them may have the op.
    if (this.#hasLostDestruction(root.genesisHash))
      throw new LatticeError(
        "permission-denied",
        "an owner has deleted this account or team, so nobody can enter it",
      );
    const invite = root.system.invite(keyInviteId(key));
    if (invite !== undefined && this.#quota.isSuspended) throw suspension();
    if ((invite?.uses ?? 1) > 1 && this.#quota.roomBytes <= 0) {
      const text =
        "the keeper's quota is full, so it admits no more of a group: ask an admin for a larger token";
      throw new LatticeError("resource-exhausted", text);
    }
    this.#options.pacer.assertMayEnrol(root, key);
    countEnrolment(new Allowances(this.#id, this.#options), root, key);
  }

  #feature(): NodeFeature {
    return {
      attach: (store) => {
        // An admin can give any identity a role.
        store.gate.set("not-writer", () => ({ kind: "not-writer", cause: "not-admitted" }));
        this.#standing.noteStore(store);
      },
      onMembersChanged: (store) => this.#standing.noteRoot(store),
      onSessionEnded: () => void this.touched(),
      onTick: () => {
        // Writes that have floated arrive without a batch, and other teams of the account may have grown or shrunk.
        for (const { id, place } of this.#parts.catalog.open())
          this.#quota.measure(id, place!, { isOpen: true });
        this.#standing.noteSize();
        return this.#dropDestroyed();
      },
    };
  }

  #isBringingBack(peer: PubKey): boolean {
    return this.isReleased && this.#applicant !== undefined && equalBytes(this.#applicant, peer);
  }

  #keepersOf(root: Store): KeeperList {
    if (!this.#lists.has(root)) this.#lists.set(root, new KeeperList(root));
    return this.#lists.get(root)!;
  }

  async #dropDestroyed(): Promise<void> {
    const { catalog, stores, clock } = this.#parts;
    for (const { row } of this.#root === undefined ? [] : catalog.entries().slice(1)) {
      const entry = catalog.get(row.id);
      const sinceMs = entry && this.#barEnforcer.endedMs(toHex(row.genesisHash));
      if (sinceMs === undefined || clock.now() - sinceMs < RELEASED_KEEP_MS) continue;
      const gone = catalog.subtree(entry!);
      await stores.remove(gone);
      for (const each of gone) this.#quota.forget(each.row.id);
      this.#forgetGoneStores();
    }
  }

  /** Whether this child store or one above it is destroyed, although the log does not show that. */
  #withholds(store: Store): boolean {
    const { catalog } = this.#parts;
    let entry = catalog.entryOf(store);
    for (; entry?.row.parentHash !== undefined; entry = catalog.parentOf(entry.row))
      if (this.#hasLostDestruction(entry.row.genesisHash)) return true;
    return false;
  }

  /** Whether the store is destroyed, and the log of the root has lost that op. */
  #hasLostDestruction(genesisHash: Hash): boolean {
    if (this.#barEnforcer.endedMs(toHex(genesisHash)) === undefined) return false;
    return this.#root?.system.statusOf(genesisHash)?.status !== weaver.Status.DESTROYED;
  }

  get #record(): TeamRecord {
    return this.#standing.record;
  }

  get #rootEntry(): Entry | undefined {
    return this.#parts.catalog.byGenesis(fromHex(this.#id) as Hash);
  }

  /** Whether the log of the root has a gap, until a member has filled it. */
  get #isRootRecovering(): boolean {
    return this.#rootEntry?.row.isRecovering === true;
  }

  get #root(): Store | undefined {
    return this.#rootEntry?.store;
  }
}
