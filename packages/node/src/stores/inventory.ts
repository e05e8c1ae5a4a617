/**
 * What a node saves outside its stores (`meta.db`): which stores it has, its name, and what it knows of its peers.
 *
 * The table `stores` has one JSON row for each store, and `peers` has the last addresses of each peer. All else is
 * in `settings`, under the keys that the functions below the class build. Earlier releases read the same file, so
 * keys and JSON fields keep their names.
 */
import type { FetchMode } from "@lattice/files";
import {
  bytesKey,
  concatBytes,
  readSeqBe,
  u64be,
  fromHex,
  LatticeError,
  prefixEnd,
  STORE_ID_BYTES,
  toHex,
  utf8,
  type Hash,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import type { Offered, Redating } from "@lattice/kernel";
import { decodeBounded, sync } from "@lattice/proto";
import { ENCRYPTED_PREFIX, splitTypeName, type MemberCode } from "@lattice/kernel/internal";
import type { Storage } from "@lattice/storage";
import type { PeerSoftware } from "@lattice/sync";
import { errorLog, type Logged } from "../error-log.ts";

/** The tables of the inventory's storage. */
export const INVENTORY_TABLES = ["stores", "peers", "settings"] as const;

const DRAFT_PREFIX = "draft/";

/** A store in the inventory. */
export interface StoreRow {
  readonly id: StoreId;
  readonly genesisHash: Hash;
  readonly type: string;
  readonly isEncrypted?: boolean | undefined;
  /** Genesis hash of the parent; undefined for a root store. */
  readonly parentHash: Hash | undefined;
  /** The peer through which this node has joined. It is trusted until the members have arrived. */
  readonly inviter: PubKey | undefined;
  /** All known members of a root store except this node. They are asked if the store itself loses its list. */
  readonly members: readonly PubKey[];
  /** Set if a rebuild lost something. The store is read-only until a member confirms that everything is back. */
  readonly isRecovering: boolean;
  /** Set while this node waits for the writes that it made before it lost its disk; see `Returns`. */
  readonly isReturning?: boolean | undefined;
  /** Set after a lost log, until a member or a backup has sent what it has. The children of such a root stay closed. */
  readonly isRestoring?: boolean | undefined;
  /**
   * Set while this copy is only a part of the store, with what has begun it. A part of a log is a valid log, so nothing else
   * shows that. See `Restores` and `PartialJoins`.
   */
  readonly partial?: "import" | "join" | undefined;
  /** When the wait of `isReturning` ended. Older children that arrive later must wait too. */
  readonly returnedMs?: number | undefined;
  /** Set for a root store whose family an import has restored; see `Restores`. */
  readonly restore?: Restore | undefined;
  /** The serial of the last restore after which this store has stopped waiting. */
  readonly confirmedRestore?: number | undefined;
  /** Set for a root store that this node is leaving or has left. */
  readonly leaving?: Leaving | undefined;
  /** When this node gave up leaving a root store, because it had become the last owner. */
  readonly stayedMs?: number | undefined;
  /** The words of a member that has refused this node as removed from a root store, until one accepts it again. */
  readonly removal?: string | undefined;
  readonly removalSource?: RemovalSource | undefined;
  /** The children that this node fetches; undefined for all. See `isWanted`. */
  readonly children?: string | undefined;
  /** When this node fetches the files of this store and of those below it; undefined to follow the parent. */
  readonly fetch?: FetchMode | undefined;
  /** The genesis of a store that waits until this node knows its type; undefined for all others. */
  readonly genesis?: Offered | undefined;
}

export interface Restore {
  /** Counts the restores of a family. */
  readonly serial: number;
  /** When all of the file was here. */
  readonly endMs?: number | undefined;
}

/** The peer that has refused this node as removed. */
export interface RemovalSource {
  readonly peer: PubKey;
  /** How many grants this node had then. A further one is a readmission. */
  readonly grantCount: number;
}

export interface Leaving {
  /** The nonce of this node's step down. */
  readonly nonce: Uint8Array;
  /** The step down says that the person deletes their account. */
  readonly deletesAccount?: true;
  /** Members have confirmed that they hold all that this node had. It has withdrawn its receipts for good. */
  readonly isHandedOver?: boolean | undefined;
  /** When a member confirmed the step down. */
  readonly leftMs?: number | undefined;
}

/** The versions that a node supports, according to its sessions. */
export interface Software {
  /** See `STORE_LEVEL`. */
  readonly level: number;
  /** The highest supported schema by store type; 0 if the node does not tell it. */
  readonly schemas: Readonly<Record<string, number>>;
  readonly version?: string | undefined;
}

export type SecretName = "account-phrase" | "account-move";

/** A former member asks to come back. */
export interface ReturnRequest {
  /** The former key that a readmission would name. */
  readonly key: PubKey;
  readonly atMs: number;
  /** How many grants the key had then. A further grant answers the request, even if it is revoked again. */
  readonly grantCount: number;
}

/** Holds the settings that can contain a recovery phrase. A database would keep deleted ones in its unused space. */
export interface Secrets {
  read(name: SecretName): string | undefined;
  /** Is durable when it returns. An empty text deletes the secret. */
  write(name: SecretName, text: string): void;
}

export class Inventory {
  readonly #storage: Storage;
  readonly #secrets: Secrets | undefined;
  /** A cache, because listing the members reads each one's software several times. */
  readonly #software = new Map<string, Software | undefined>();
  /** Gets the error of a write that nobody waits for. */
  readonly #onUnsaved: (error: unknown) => void;

  constructor(storage: Storage, logged: Logged = errorLog(undefined), secrets?: Secrets) {
    this.#secrets = secrets;
    this.#onUnsaved = logged("save the inventory");
    this.#storage = storage;
  }

  /** Throws `corrupt` if a row is damaged. */
  stores(): StoreRow[] {
    return [...this.#storage.table("stores").range()].map(([key, value]) =>
      decodeStoreRow(key as StoreId, value),
    );
  }

  /** Ignores a draft, whose row comes with `endDrafts`. */
  async putStore(row: StoreRow): Promise<void> {
    if (this.setting(draftKey(row.id)) !== undefined) return;
    this.#put("stores", row.id, encodeStoreRow(row));
    await this.#storage.flush();
  }

  /** The stores that are not complete; see `Drafts`. */
  drafts(): StoreId[] {
    const gte = utf8(DRAFT_PREFIX);
    return [...this.#storage.table("settings").range({ gte, lt: prefixEnd(gte)! })].flatMap(([key]) => {
      const id = fromHex(new TextDecoder().decode(key.subarray(gte.length)));
      return id?.length === STORE_ID_BYTES ? [id as StoreId] : [];
    });
  }

  putDraft(id: StoreId): Promise<void> {
    return this.putSetting(draftKey(id), "");
  }

  /** Ends the drafts and adds the rows, all or nothing. */
  async endDrafts(ids: readonly StoreId[], rows: readonly StoreRow[]): Promise<void> {
    this.#storage.transaction((table) => {
      for (const id of ids) table("settings").delete(utf8(draftKey(id)));
      for (const row of rows) table("stores").put(row.id, encodeStoreRow(row));
    });
    await this.#storage.flush();
  }

  /** Forgets stores and their receipts. With `isNoted`, it remembers that this node may have written to them. */
  async removeStores(ids: readonly StoreId[], { isNoted = true } = {}): Promise<void> {
    this.#storage.transaction((table) => {
      const settings = table("settings");
      for (const id of ids) {
        for (const gte of [receiptsKey(id), refusalsKey(id), differencesKey(id), keeperKey(id)].map(utf8))
          for (const [key] of [...settings.range({ gte, lt: prefixEnd(gte)! })]) settings.delete(key);
        if (isNoted) settings.put(utf8(deletedKey(id)), new Uint8Array(0));
        settings.delete(utf8(nameKey(id)));
        settings.delete(utf8(backupKey(id)));
        settings.delete(utf8(unlistedKey(id)));
        settings.delete(utf8(asksBackKey(id)));
        table("stores").delete(id);
      }
    });
    await this.#storage.flush();
  }

  wasDeleted(id: StoreId): boolean {
    return this.setting(deletedKey(id)) !== undefined;
  }

  /** The name that a store had when it was last open; undefined if it is not known. */
  storeName(id: StoreId): string | undefined {
    return this.setting(nameKey(id));
  }

  /** Returns before the write is durable, because the store itself knows its name. */
  putStoreName(id: StoreId, name: string): void {
    if (name !== this.storeName(id)) this.putSetting(nameKey(id), name).catch(this.#onUnsaved);
  }

  /** The name of a child that its parent does not list yet; see `Listings`. */
  unlistedName(id: StoreId): string | undefined {
    return this.setting(unlistedKey(id));
  }

  async putUnlistedName(id: StoreId, name: string | undefined): Promise<void> {
    if (name !== undefined) return await this.putSetting(unlistedKey(id), name);
    this.#storage.transaction((table) => table("settings").delete(utf8(unlistedKey(id))));
    await this.#storage.flush();
  }

  /** The time of a store's last backup; 0 if there is none. */
  backupMs(id: StoreId): number {
    const ms = Number(this.setting(backupKey(id)));
    return Number.isSafeInteger(ms) && ms > 0 ? ms : 0;
  }

  /** Never rejects, because a backup must also work on a full disk. */
  putBackupMs(id: StoreId, ms: number): Promise<void> {
    return this.putSetting(backupKey(id), String(ms)).catch(this.#onUnsaved);
  }

  addresses(peer: PubKey): string[] {
    const row = this.#storage.table("peers").get(peer);
    if (row === undefined) return [];
    try {
      return decodeBounded(sync.PeerAddresses, row, row.length).addresses;
    } catch {
      // Peers send their addresses again.
      return [];
    }
  }

  /** Returns before the write is durable, because peers send their addresses again. */
  putAddresses(peer: PubKey, addresses: readonly string[]): void {
    if (addresses.join() === this.addresses(peer).join()) return;
    this.#put("peers", peer, sync.PeerAddresses.toBinary({ peer, addresses: [...addresses] }));
    this.#storage.flush().catch(this.#onUnsaved);
  }

  /** The versions that a peer supported when it was last connected; undefined if it never was. */
  software(peer: PubKey): Software | undefined {
    const key = bytesKey(peer);
    if (!this.#software.has(key)) {
      const stored = this.setting(softwareKey(peer));
      this.#software.set(key, stored === undefined ? undefined : decodeSoftware(stored));
    }
    return this.#software.get(key);
  }

  /** Returns before the write is durable, because peers tell this in every session. */
  putSoftware(peer: PubKey, type: string, { level, schema, version }: PeerSoftware): void {
    const known = this.software(peer);
    if (known?.level === level && known.schemas[type] === schema && known.version === version) return;
    const software: Software = { level, schemas: { ...known?.schemas, [type]: schema }, version };
    this.#put("settings", utf8(softwareKey(peer)), utf8(JSON.stringify(software)));
    this.#software.delete(bytesKey(peer));
    this.#storage.flush().catch(this.#onUnsaved);
  }

  /** The rows of `SavedReceipts` for one store. */
  receipts(store: StoreId): Uint8Array[] {
    const gte = utf8(receiptsKey(store));
    return [...this.#storage.table("settings").range({ gte, lt: prefixEnd(gte)! })].map(([, row]) => row);
  }

  async putReceipts(rows: readonly { store: StoreId; member: PubKey; row: Uint8Array }[]): Promise<void> {
    for (const { store, member, row } of rows)
      this.#put("settings", utf8(receiptsKey(store) + toHex(member)), row);
    await this.#storage.flush();
  }

  /** Returns before the removal is durable. */
  removeReceipt(store: StoreId, member: PubKey): void {
    this.#storage.transaction((table) => table("settings").delete(utf8(receiptsKey(store) + toHex(member))));
    this.#storage.flush().catch(this.#onUnsaved);
  }

  /** The members that have refused a store, each with the serial of its last receipt before that. By `bytesKey`. */
  refusals(store: StoreId): Map<string, number> {
    const gte = utf8(refusalsKey(store));
    const rows = [...this.#storage.table("settings").range({ gte, lt: prefixEnd(gte)! })];
    return new Map(rows.map(([key, serial]) => [bytesKey(key.subarray(gte.length)), readSeqBe(serial)]));
  }

  /** An undefined serial removes the refusal. Returns before the write is durable, because the member answers the same again. */
  putRefusal(store: StoreId, member: PubKey, serial: number | undefined): void {
    const key = concatBytes(utf8(refusalsKey(store)), member);
    if (serial === undefined) this.#storage.transaction((table) => table("settings").delete(key));
    else this.#put("settings", key, u64be(serial));
    this.#storage.flush().catch(this.#onUnsaved);
  }

  /** The members whose state of a store has differed from this node's, by `bytesKey`. A row is: schema u64 ‖ layout u64. */
  differences(store: StoreId): Map<string, MemberCode> {
    const gte = utf8(differencesKey(store));
    const rows = [...this.#storage.table("settings").range({ gte, lt: prefixEnd(gte)! })];
    const codeIn = (row: Uint8Array): MemberCode => ({ schema: readSeqBe(row), layout: readSeqBe(row, 8) });
    return new Map(rows.map(([key, row]) => [bytesKey(key.subarray(gte.length)), codeIn(row)]));
  }

  /** An undefined code removes the difference. Returns before the write is durable, because the next comparison finds it again. */
  putDifference(store: StoreId, member: PubKey, code: MemberCode | undefined): void {
    const key = concatBytes(utf8(differencesKey(store)), member);
    if (code === undefined) this.#storage.transaction((table) => table("settings").delete(key));
    else this.#put("settings", key, concatBytes(u64be(code.schema), u64be(code.layout)));
    this.#storage.flush().catch(this.#onUnsaved);
  }

  /** The requests of former members to come back into a root. A damaged line is skipped, because it is only a hint. */
  returnRequests(root: StoreId): ReturnRequest[] {
    return (this.setting(asksBackKey(root))?.split("\n") ?? []).flatMap((line) => {
      const [, hex, atMs, grantCount] = /^([\da-f]{64}) (\d+) (\d+)$/.exec(line) ?? [];
      return hex ? { key: fromHex(hex) as PubKey, atMs: Number(atMs), grantCount: Number(grantCount) } : [];
    });
  }

  /** Returns before the write is durable. */
  putReturnRequests(root: StoreId, requests: readonly ReturnRequest[]): void {
    const lines = requests.map(
      ({ key, atMs, grantCount }) => `${toHex(key)} ${Math.floor(atMs)} ${grantCount}`,
    );
    this.putSetting(asksBackKey(root), lines.join("\n")).catch(this.#onUnsaved);
  }

  setting(name: string): string | undefined {
    const row = this.#storage.table("settings").get(utf8(name));
    return row === undefined ? undefined : new TextDecoder().decode(row);
  }

  async putSetting(name: string, value: string): Promise<void> {
    this.#put("settings", utf8(name), utf8(value));
    await this.#storage.flush();
  }

  /** It is a setting on a node without `Secrets`, and in a directory of release 0.6. */
  secret(name: SecretName): string | undefined {
    return this.#secrets?.read(name) ?? this.setting(name);
  }

  async putSecret(name: SecretName, value: string): Promise<void> {
    if (this.#secrets === undefined) return await this.putSetting(name, value);
    this.#secrets.write(name, value);
    if (this.setting(name)) await this.putSetting(name, "");
  }

  /** The unfinished redating of a root store and all stores below it; undefined if there is none. */
  redating(root: Hash): Redating | undefined {
    const stored = this.setting(redatingKey(root));
    return stored === undefined ? undefined : decodeRedating(stored);
  }

  putRedating(root: Hash, { after, shift }: Redating): Promise<void> {
    return this.putSetting(redatingKey(root), JSON.stringify([after, shift].map(String)));
  }

  async removeRedating(root: Hash): Promise<void> {
    this.#storage.transaction((table) => table("settings").delete(utf8(redatingKey(root))));
    await this.#storage.flush();
  }

  close(): Promise<void> {
    return this.#storage.close();
  }

  #put(name: string, key: Uint8Array, value: Uint8Array): void {
    this.#storage.transaction((table) => {
      table(name).put(key, value);
    });
  }
}

function receiptsKey(store: StoreId): string {
  return `receipt/${toHex(store)}/`;
}

function refusalsKey(store: StoreId): string {
  return `refusal/${toHex(store)}/`;
}

function differencesKey(store: StoreId): string {
  return `difference/${toHex(store)}/`;
}

function draftKey(store: StoreId): string {
  return DRAFT_PREFIX + toHex(store);
}

function deletedKey(store: StoreId): string {
  return `deleted/${toHex(store)}`;
}

function nameKey(store: StoreId): string {
  return `store-name/${toHex(store)}`;
}

/** The start of the settings about the keepers of a root. `removeStores` removes them with the store. */
export function keeperKey(id: StoreId): string {
  return `keepers/${toHex(id)}/`;
}

function unlistedKey(id: StoreId): string {
  return `unlisted/${toHex(id)}`;
}

function asksBackKey(root: StoreId): string {
  return `asks-back/${toHex(root)}`;
}

function backupKey(store: StoreId): string {
  return `backup/${toHex(store)}`;
}

function redatingKey(root: Hash): string {
  return `redating/${toHex(root)}`;
}

/** Returns undefined for a damaged value. The redating is then planned again. */
function decodeRedating(text: string): Redating | undefined {
  const match = /^\["(\d{1,20})","(\d{1,20})"\]$/.exec(text);
  return match === null ? undefined : { after: BigInt(match[1]!), shift: BigInt(match[2]!) };
}

function softwareKey(peer: PubKey): string {
  return `software/${toHex(peer)}`;
}

/** Returns undefined for a damaged value, because peers tell it again. */
function decodeSoftware(text: string): Software | undefined {
  try {
    const { level, schemas, version } = JSON.parse(text) as Partial<Software>;
    return typeof level === "number" && typeof schemas === "object" && schemas !== null
      ? { level, schemas, ...(typeof version === "string" && { version }) }
      : undefined;
  } catch {
    // The peer names its software again in its next hello.
    return undefined;
  }
}

interface StoredRow {
  genesis: string;
  type: string;
  parent?: string | undefined;
  inviter?: string | undefined;
  members?: string[];
  recovering?: boolean;
  returning?: boolean | undefined;
  restoring?: boolean | undefined;
  partial?: string | undefined;
  returnedMs?: number | undefined;
  restore?: Restore | undefined;
  confirmedRestore?: number | undefined;
  leaving?: (Omit<Leaving, "nonce"> & { nonce: string }) | undefined;
  stayedMs?: number | undefined;
  removal?: string | undefined;
  removalSource?: { peer: string; grantCount: number } | undefined;
  children?: string | undefined;
  fetch?: string | undefined;
  pending?: { body: string; signature?: string | undefined } | undefined;
}

function encodeStoreRow(row: StoreRow): Uint8Array {
  const stored: StoredRow = {
    genesis: toHex(row.genesisHash),
    // Release 0.2 must take it for an unknown type.
    type: (row.isEncrypted === true ? ENCRYPTED_PREFIX : "") + row.type,
    parent: row.parentHash && toHex(row.parentHash),
    inviter: row.inviter && toHex(row.inviter),
    members: row.members.map(toHex),
    recovering: row.isRecovering,
    returning: row.isReturning,
    restoring: row.isRestoring,
    partial: row.partial,
    returnedMs: row.returnedMs,
    restore: row.restore,
    confirmedRestore: row.confirmedRestore,
    leaving: row.leaving && { ...row.leaving, nonce: toHex(row.leaving.nonce) },
    stayedMs: row.stayedMs,
    removal: row.removal,
    removalSource: row.removalSource && { ...row.removalSource, peer: toHex(row.removalSource.peer) },
    children: row.children,
    fetch: row.fetch,
    pending: row.genesis && {
      body: toHex(row.genesis.body),
      signature: row.genesis.signature && toHex(row.genesis.signature),
    },
  };
  return utf8(JSON.stringify(stored));
}

function decodeStoreRow(id: StoreId, value: Uint8Array): StoreRow {
  const damaged = (cause?: unknown) =>
    new LatticeError(
      "corrupt",
      `meta.db is damaged: the entry of store ${toHex(id)} cannot be read; stop the node and restore meta.db from a backup`,
      { cause },
    );
  let stored: unknown;
  try {
    stored = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(value));
  } catch (cause) {
    throw damaged(cause);
  }
  if (id.length !== STORE_ID_BYTES || !isStoredRow(stored)) throw damaged();
  const { genesis, type, parent, inviter, members = [], recovering = false, pending } = stored;
  return {
    id,
    genesisHash: fromHex(genesis) as Hash,
    // Release 0.2 does not know windows, and keeps the whole name from the genesis.
    ...typeOfRow(type),
    parentHash: parent === undefined ? undefined : (fromHex(parent) as Hash),
    inviter: inviter === undefined ? undefined : (fromHex(inviter) as PubKey),
    members: members.map((member) => fromHex(member) as PubKey),
    isRecovering: recovering,
    ...(stored.returning === true && { isReturning: true }),
    ...(stored.restoring === true && { isRestoring: true }),
    ...((stored.partial === "import" || stored.partial === "join") && { partial: stored.partial }),
    ...(typeof stored.returnedMs === "number" && { returnedMs: stored.returnedMs }),
    ...(stored.restore && { restore: stored.restore }),
    ...(typeof stored.confirmedRestore === "number" && { confirmedRestore: stored.confirmedRestore }),
    ...(stored.leaving && { leaving: { ...stored.leaving, nonce: fromHex(stored.leaving.nonce)! } }),
    ...(typeof stored.stayedMs === "number" && { stayedMs: stored.stayedMs }),
    ...(typeof stored.removal === "string" && { removal: stored.removal }),
    ...(stored.removalSource && {
      removalSource: { ...stored.removalSource, peer: fromHex(stored.removalSource.peer) as PubKey },
    }),
    ...(typeof stored.children === "string" && { children: stored.children }),
    ...((stored.fetch === "always" || stored.fetch === "on-demand") && { fetch: stored.fetch }),
    genesis: pending && {
      body: fromHex(pending.body)!,
      signature: pending.signature === undefined ? undefined : fromHex(pending.signature),
    },
  };
}

/** Takes the name of a type as a genesis has it. */
export function typeOfRow(name: string): Pick<StoreRow, "type" | "isEncrypted"> {
  const { type, isEncrypted } = splitTypeName(name);
  return { type, ...(isEncrypted && { isEncrypted }) };
}

function isStoredRow(value: unknown): value is StoredRow {
  if (typeof value !== "object" || value === null) return false;
  const { genesis, type, parent, inviter, members, recovering, pending, leaving, removalSource } =
    value as Record<string, unknown>;
  return (
    isHex32(genesis) &&
    typeof type === "string" &&
    (parent === undefined || isHex32(parent)) &&
    (inviter === undefined || isHex32(inviter)) &&
    (members === undefined || (Array.isArray(members) && members.every(isHex32))) &&
    (recovering === undefined || typeof recovering === "boolean") &&
    (leaving === undefined || isHex((leaving as StoredRow["leaving"] | null)?.nonce)) &&
    (removalSource === undefined || isHex32((removalSource as StoredRow["removalSource"] | null)?.peer)) &&
    (pending === undefined || isPending(pending))
  );
}

/** Checks only the form. The genesis is verified when the store begins. */
function isPending(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const { body, signature } = value as Record<string, unknown>;
  return isHex(body) && (signature === undefined || isHex(signature));
}

function isHex(value: unknown): boolean {
  return typeof value === "string" && fromHex(value) !== undefined;
}

function isHex32(value: unknown): value is string {
  return typeof value === "string" && fromHex(value)?.length === 32;
}
