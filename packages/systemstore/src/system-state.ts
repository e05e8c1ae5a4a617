/** Reads the system table of a store: members, invites, children, name and schema (weaver.md §7). Core. */
import {
  bytesFromKey,
  bytesKey,
  compareBytes,
  concatBytes,
  defined,
  equalBytes,
  versioned,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StateReader, StateTx } from "@lattice/store";
import { agreedNow, LEVEL_BASE, schemaAcceptedBy } from "./agreed.ts";
import type { SystemOpAt } from "./apply-op.ts";
import { ChangedRows } from "./cache/changed-rows.ts";
import { KnownKeys } from "./cache/known-keys.ts";
import { OpIndex, type IndexedOp, type OpKind } from "./cache/op-index.ts";
import { isCircleNoteRow } from "./circle-rows.ts";
import { KeyKind } from "./people/consent.ts";
import type { People } from "./people/people.ts";
import type { KnownKey } from "./people/place.ts";
import { Role, type RoleSource } from "./roles.ts";
import {
  CHILD,
  CUT,
  INVITE,
  MEMBER,
  NAME_KEY,
  parse,
  PERSON_NAME,
  prefixRange,
  SCHEMA_KEY,
  STATUS,
  TICKETS_KEY,
  type RowType,
} from "./rows.ts";
import { inviteTerm, leadingTerm, type Standing } from "./standing.ts";

export interface Member {
  readonly key: PubKey;
  readonly role: Role;
  readonly name: string;
}

/** The op that gave a member its present role, or took the last one away. */
export interface RoleChange {
  readonly id: IntentionId;
  readonly by: PubKey;
  /** `cut`: the member's admission does not count, because the role of `by` was revoked. */
  readonly kind: "grant" | "revocation" | "cut";
}

export interface InviteState extends weaver.InviteRow {
  readonly secretHash: Hash;
}

export interface Child extends weaver.ChildRow {
  readonly genesisHash: Hash;
}

export interface FirstCut extends weaver.Cut {
  readonly id: IntentionId;
  readonly by: PubKey;
}

/** What is derived from one version of the table. */
interface Cache {
  allKeys?: readonly PubKey[];
  keys?: readonly PubKey[];
  raises?: readonly weaver.SchemaRaise[];
  hasTickets?: boolean;
  lastRemovalId?: Uint8Array;
  invites?: readonly InviteState[];
  firstCuts?: readonly FirstCut[];
  childrenByName?: Map<string, readonly Child[]>;
  /** It is not opened yet. */
  name?: string;
}

/** It also provides the roles of a root store. A *member* is a device: recovery keys and invites have roles, but are not listed. */
export class SystemState implements RoleSource {
  readonly #read: StateReader;
  readonly #changedRows: Readonly<Record<string, ChangedRows>>;
  readonly #knownKeys: KnownKeys;
  #opIndex: OpIndex;
  /** By the `bytesKey` of their genesis hashes. Their names are not opened yet. */
  #childRows: ReadonlyMap<string, weaver.ChildRow> | undefined;
  /** Rows that every write or every session reads. */
  readonly #cache: () => Cache;
  readonly #opsCache: () => { hasCircleNotes?: boolean; acceptedSchema?: number };

  /** Turns a name from an op into the one to show. In an encrypted store, that can change while the table does not. */
  readonly openName: (name: string) => string;

  /** `version` must change whenever the table does. */
  constructor(
    read: StateReader,
    version: () => unknown = () => undefined,
    openName: (name: string) => string = (name) => name,
  ) {
    this.#read = read;
    this.openName = openName;
    const opsVersion = (): unknown => this.opsVersion();
    const rows = new ChangedRows(version);
    const opRows = new ChangedRows(opsVersion);
    this.#changedRows = { system: rows, "system-ops": opRows };
    this.#opIndex = new OpIndex(read);
    this.#knownKeys = new KnownKeys(read, {
      nameOf: (person) => this.#text(concatBytes(PERSON_NAME, person)),
      claimedName: (keys) => this.#claimedName(keys),
      openName,
    });
    this.#cache = versioned(version, () => {
      const changed = rows.take();
      this.#knownKeys.noteChanged(changed);
      if (changed?.values().some((row) => row.startsWith(bytesKey(CHILD))) !== false)
        this.#childRows = undefined;
      return {};
    });
    this.#opsCache = versioned(opsVersion, () => {
      const changed = opRows.take();
      if (changed === undefined) this.#opIndex = new OpIndex(read);
      else this.#opIndex.noteChanged(changed);
      return {};
    });
  }

  /**
   * `tx` must have the tables that this object reads, and `version` must change with each single write. After writes through the
   * result, only their rows are read again. After any other change, all are.
   */
  track(tx: StateTx): StateTx {
    return { table: (name) => this.#changedRows[name]?.track(tx.table(name)) ?? tx.table(name) };
  }

  roleNow(author: PubKey): Role {
    return this.#member(author)?.role ?? Role.UNSPECIFIED;
  }

  roleAt(author: PubKey, at: IntentionId): Role {
    const grants = this.#member(author)?.grants ?? [];
    const grant = grants.findLast((candidate) => compareBytes(candidate.id, at) < 0);
    return grant?.role ?? Role.UNSPECIFIED;
  }

  highestRole(author: PubKey): Role {
    return this.#member(author)?.grants.at(-1)?.role ?? Role.UNSPECIFIED;
  }

  standingOf(author: PubKey): Standing | undefined {
    return this.#member(author)?.standing;
  }

  /** The field `after` for a new op about a member; undefined if it has no revocations. */
  revocationsOf(member: PubKey): Uint8Array | undefined {
    const names = this.standingOf(member)?.revocations ?? [];
    return names.length === 0 ? undefined : concatBytes(...names);
  }

  hasLevelOps(): boolean {
    return this.#keys.hasLevelOps();
  }

  hasPeople(): boolean {
    return this.#people !== undefined;
  }

  /** Whether the rules of level 4 hold. Like `hasPeople`, a revocation does not undo that. */
  hasTickets(): boolean {
    return (this.#cache().hasTickets ??= this.#table.has(TICKETS_KEY));
  }

  isTicket(key: PubKey): boolean {
    return this.inviteTermOf(key)?.isTicket === true;
  }

  /** Undefined unless the key has been admitted as an invite. */
  inviteTermOf(key: PubKey): weaver.Term | undefined {
    const standing = this.standingOf(key);
    return standing && inviteTerm(standing);
  }

  /** The first key of the person that a key belongs to. */
  personOf(key: PubKey): PubKey {
    return this.#people?.personOf(key) ?? key;
  }

  kindOf(key: PubKey): KeyKind {
    return this.#people?.kindOf(key) ?? KeyKind.UNSPECIFIED;
  }

  /** Every key that the key's person has ever had, oldest first. */
  keysOf(key: PubKey): readonly PubKey[] {
    return this.#people?.keysOf(key) ?? [key];
  }

  /** The members that belong to the key's person, oldest first. */
  devicesOf(key: PubKey): readonly PubKey[] {
    return this.#people?.devicesOf(key) ?? (this.roleNow(key) === Role.UNSPECIFIED ? [] : [key]);
  }

  /** The first of `recoveryKeysOf`. */
  recoveryKeyOf(key: PubKey): PubKey | undefined {
    return this.recoveryKeysOf(key)[0];
  }

  /** The present recovery keys of the key's person, oldest first. */
  recoveryKeysOf(key: PubKey): readonly PubKey[] {
    return this.#people?.recoveryKeysOf(key) ?? [];
  }

  /** Those that get the keys of an encrypted store. */
  servedRecoveryKeys(): readonly PubKey[] {
    return this.#people?.servedRecoveryKeys() ?? [];
  }

  /** The present recovery keys of all people, oldest first. */
  recoveryKeys(): readonly PubKey[] {
    return this.#people?.recoveryKeys() ?? [];
  }

  /** Whether the key is among `members`. */
  isMember(key: PubKey): boolean {
    return this.#people?.isMember(key) ?? this.roleNow(key) !== Role.UNSPECIFIED;
  }

  /** Whether the key was admitted once, but has no role now. */
  isFormerMember(key: PubKey): boolean {
    return this.#member(key)?.role === Role.UNSPECIFIED;
  }

  members(): Member[] {
    return this.memberKeys().map((key) => this.#describe(key));
  }

  formerMembers(): Member[] {
    const keys = this.hasLevelOps() ? this.#deviceKeys() : [];
    return keys.filter((key) => this.isFormerMember(key)).map((key) => this.#describe(key));
  }

  /** Much cheaper than `members` in a store without revocations, because it decodes no rows. */
  memberKeys(): readonly PubKey[] {
    if (!this.hasLevelOps()) return this.allKeys();
    return (this.#cache().keys ??= this.#readMemberKeys());
  }

  /** Every key that was ever admitted, of any kind. */
  allKeys(): readonly PubKey[] {
    return (this.#cache().allKeys ??= this.hasLevelOps()
      ? this.keysWhere(() => true)
      : Array.from(this.#table.range(prefixRange(MEMBER)), ([key]) => key.slice(MEMBER.length) as PubKey));
  }

  /** Like a filter on `allKeys`, but much faster in a large team, because it looks up no key. */
  keysWhere(test: (known: Pick<KnownKey, "key" | "role" | "standing">) => boolean): PubKey[] {
    return this.#keys
      .all()
      .filter(test)
      .map(({ key }) => key);
  }

  /** The intention that first admitted a member. */
  admissionOf(member: PubKey): IntentionId | undefined {
    return this.#member(member)?.grants[0]?.id as IntentionId | undefined;
  }

  /** Undefined if the key was never admitted. */
  lastChangeOf(member: PubKey): RoleChange | undefined {
    const known = this.#member(member);
    if (known === undefined) return undefined;
    const { standing, grants } = known;
    const term = leadingTerm(standing);
    if (term === undefined) {
      // A recovery key that has used a ticket is only a step of the device's enrolment.
      const founder = this.#member(grants[0]!.by as PubKey);
      const use = founder?.standing.terms.length === 0 ? founder.grants[0]! : undefined;
      const isEnrolment =
        use &&
        this.kindOf(use.by as PubKey) === KeyKind.INVITE &&
        this.kindOf(founder!.key) === KeyKind.RECOVERY;
      return toChange(isEnrolment ? use : grants[0]!, "cut");
    }
    const revocation = term.revocations.find(({ role }) => role === known.role);
    return revocation === undefined ? toChange(term, "grant") : toChange(revocation, "revocation");
  }

  memberCount(): number {
    return this.#deviceKeys().length;
  }

  /** Such as "Ben", or "Ben (phone)" if he has had several devices. */
  memberName(key: PubKey): string {
    return this.#people?.memberName(key) ?? this.deviceName(key);
  }

  personName(key: PubKey): string {
    return this.#people?.personName(key) ?? this.deviceName(key);
  }

  /** Whether the key's person has a name of its own. */
  isPersonNamed(key: PubKey): boolean {
    return this.#table.has(concatBytes(PERSON_NAME, this.personOf(key)));
  }

  deviceName(key: PubKey): string {
    return this.openName(this.#member(key)?.name ?? "");
  }

  /** In a child store, the cut of a revocation; undefined if no admin has written one. */
  cutOf(revocation: Uint8Array): weaver.CutRow | undefined {
    return this.#row(concatBytes(CUT, revocation), weaver.CutRow);
  }

  /** In a child store, the first cut of each revocation. */
  firstCuts(): readonly FirstCut[] {
    return (this.#cache().firstCuts ??= this.#rows(CUT, weaver.CutRow).flatMap(({ row }) => {
      const id = row.id!.slice() as IntentionId;
      const { author, op } = parse(weaver.OpRow, this.#read.table("system-ops").get(id)!.slice());
      return op?.op.oneofKind === "cut" ? { ...op.op.cut, id, by: author as PubKey } : [];
    }));
  }

  /** In a root store, the last change of its own status or that of a store below; undefined if there was none. */
  statusOf(genesisHash: Hash): weaver.StatusRow | undefined {
    return this.hasLevelOps() ? this.#row(concatBytes(STATUS, genesisHash), weaver.StatusRow) : undefined;
  }

  /** Like `statusOf`, for all stores. */
  statuses(): (weaver.StatusRow & { readonly genesisHash: Hash })[] {
    const rows = this.hasLevelOps() ? this.#rows(STATUS, weaver.StatusRow) : [];
    return rows.map(({ suffix, row }) => ({ ...row, genesisHash: suffix as Hash }));
  }

  invites(): InviteState[] {
    return (this.#cache().invites ??= this.#rows(INVITE, weaver.InviteRow).map(({ suffix, row }) => ({
      ...this.#withClosing(row),
      secretHash: suffix as Hash,
    }))).slice();
  }

  invite(secretHash: Hash): weaver.InviteRow | undefined {
    const row = this.#row(concatBytes(INVITE, secretHash), weaver.InviteRow);
    return row && this.#withClosing(row);
  }

  /** Searches the ops, because an invite's row must stay as release 0.1 writes it. */
  inviteOp(secretHash: Uint8Array): (weaver.Invite & { readonly id: IntentionId }) | undefined {
    for (const { id, op, void: reason } of this.opsOf("invite")) {
      const invite = reason === "" && op.op.oneofKind === "invite" ? op.op.invite : undefined;
      if (invite !== undefined && equalBytes(invite.secretHash, secretHash)) return { ...invite, id };
    }
    return undefined;
  }

  children(): Child[] {
    return Array.from(this.#children, ([hash, row]) => ({
      ...row,
      alias: this.openName(row.alias),
      genesisHash: bytesFromKey(hash) as Hash,
    }));
  }

  /** Like `children`, for those that were created with one name. It is cached, so each write can ask. */
  childrenNamed(name: string): readonly Child[] {
    const byName = (this.#cache().childrenByName ??= new Map());
    const known = byName.get(name);
    if (known !== undefined) return known;
    const named = this.children().filter(({ alias }) => alias === name);
    // An encrypted name is empty until its key arrives, and the table does not change then.
    if (this.#children.values().every(({ alias }) => alias === "" || this.openName(alias) !== ""))
      byName.set(name, named);
    return named;
  }

  child(genesisHash: Hash): weaver.ChildRow | undefined {
    const row = this.#children.get(bytesKey(genesisHash));
    return row && { ...row, alias: this.openName(row.alias) };
  }

  name(): string {
    return this.openName((this.#cache().name ??= this.#text(NAME_KEY) ?? ""));
  }

  /** The schema of the store type that the members have agreed on. */
  schemaNow(): number {
    return agreedNow(this.raises(), 0);
  }

  /** The level that the members have agreed on; see `STORE_LEVEL`. */
  levelNow(): number {
    return Math.max(0, agreedNow(this.raises(), LEVEL_BASE) - LEVEL_BASE);
  }

  /** All raises of the schema and the level, earliest first; see `agreedAt`. */
  raises(): weaver.SchemaRaise[] {
    return (this.#cache().raises ??= this.#row(SCHEMA_KEY, weaver.SchemaRow)?.raises ?? []).slice();
  }

  /** Why a system op has no effect; empty if it has one, undefined if there is no such op. */
  voidReason(id: IntentionId): string | undefined {
    return this.op(id)?.void;
  }

  op(id: IntentionId): weaver.OpRow | undefined {
    const stored = this.#read.table("system-ops").get(id);
    return stored && parse(weaver.OpRow, stored.slice());
  }

  /** Changes with each op, even one that has no effect. Undefined if the storage has no versions. */
  opsVersion(): number | undefined {
    return (this.#read.table("system-ops") as { version?: number }).version;
  }

  /** Yields the ids of all system ops in order. It decodes none, so it is much cheaper than `ops`. */
  *opIds(): Iterable<IntentionId> {
    for (const [id] of this.#read.table("system-ops").range()) yield id as IntentionId;
  }

  /** The highest schema of which an admin has said that it may give earlier writes other results; 0 if there is none. */
  acceptedSchema(): number {
    return (this.#opsCache().acceptedSchema ??= Iterator.from(this.opsOf("setSchema")).reduce(
      (highest, at) => Math.max(highest, schemaAcceptedBy(at)),
      0,
    ));
  }

  /** Whether any op is the note of a circle. */
  hasCircleNotes(): boolean {
    return (this.#opsCache().hasCircleNotes ??= this.opIndex.all().some(({ kind }) => kind === "circleNote"));
  }

  /** It is valid until the ops change. */
  get opIndex(): OpIndex {
    this.#opsCache();
    return this.#opIndex;
  }

  /** Like `ops`, but reads only those of one kind, or those that pass a test. */
  *opsOf(wanted: OpKind | ((op: IndexedOp) => boolean)): Iterable<SystemOpAt & { readonly void: string }> {
    const isWanted = typeof wanted === "string" ? ({ kind }: IndexedOp) => kind === wanted : wanted;
    for (const { id } of this.opIndex.all().filter(isWanted)) {
      const { author, op, void: reason } = defined(this.op(id), "the index lists only stored ops");
      if (op !== undefined) yield { id, author: author as PubKey, op, void: reason };
    }
  }

  /** Yields the system ops in the order of their ids, except the notes of circles. Only `opIds` lists those. */
  *ops(): Iterable<SystemOpAt & { readonly void: string }> {
    for (const [id, stored] of this.#read.table("system-ops").range()) {
      if (isCircleNoteRow(stored)) continue;
      const { author, op, void: reason } = parse(weaver.OpRow, stored);
      if (op !== undefined) yield { id: id as IntentionId, author: author as PubKey, op, void: reason };
    }
  }

  get #table() {
    return this.#read.table("system");
  }

  get #keys(): KnownKeys {
    this.#cache();
    return this.#knownKeys;
  }

  get #people(): People | undefined {
    return this.#keys.people();
  }

  get #children(): ReadonlyMap<string, weaver.ChildRow> {
    this.#cache();
    return (this.#childRows ??= new Map(
      this.#rows(CHILD, weaver.ChildRow).map(({ suffix, row }) => [bytesKey(suffix), row]),
    ));
  }

  #readMemberKeys(): PubKey[] {
    const members = this.#people?.members();
    return this.keysWhere(({ key, role }) => members?.has(key) ?? role !== Role.UNSPECIFIED);
  }

  #claimedName(keys: readonly PubKey[]): string {
    // Only a key that was admitted again has written before its first grant.
    const isAgain = (key: PubKey): boolean => {
      const first = this.standingOf(key)?.terms[0];
      return first !== undefined && !equalBytes(first.id, this.admissionOf(key)!);
    };
    if (!keys.some(isAgain)) return "";
    const names = [...this.opsOf("setMemberName")].flatMap(({ author, op: { op } }) =>
      op.oneofKind === "setMemberName" && keys.some((key) => equalBytes(key, author)) ? op.setMemberName : [],
    );
    return (names.findLast(({ isOfPerson }) => isOfPerson) ?? names.at(-1))?.name ?? "";
  }

  #deviceKeys(): readonly PubKey[] {
    const keys = this.allKeys();
    return this.hasPeople() ? keys.filter((key) => this.kindOf(key) === KeyKind.UNSPECIFIED) : keys;
  }

  /**
   * An invite that is a key ends with its role, or with the membership of its inviter. A ticket for a group also ends with any removal,
   * because the removed could return under new keys. The `users` of a ticket are devices here, and `usedBy` is set once it is used up.
   */
  #withClosing(stored: weaver.InviteRow): weaver.InviteRow {
    const { key, inviter, uses = 0, role } = stored;
    const users = stored.users.map((user) => this.#firstDeviceOf(user as PubKey));
    const row = { ...stored, users, ...(uses > 0 && users.length >= uses && { usedBy: users[0]! }) };
    if (key === undefined || row.usedBy.length > 0) return row;
    const isOver =
      [key, inviter].some((each) => this.roleNow(each as PubKey) < role) ||
      (uses > 1 && compareBytes(this.#lastRemovalId, this.inviteTermOf(key as PubKey)!.id) > 0);
    return isOver ? { ...row, revoked: true } : row;
  }

  /** A recovery key that has used a ticket stands for the device that it has brought. */
  #firstDeviceOf(key: PubKey): PubKey {
    const isDevice = (each: PubKey): boolean => this.kindOf(each) === KeyKind.UNSPECIFIED;
    return isDevice(key) ? key : (this.keysOf(key).find(isDevice) ?? key);
  }

  get #lastRemovalId(): Uint8Array {
    return (this.#cache().lastRemovalId ??= this.#keys
      .all()
      .flatMap(({ standing }) => standing.terms.filter(({ kind }) => kind !== KeyKind.INVITE))
      .flatMap(({ revocations }) => revocations.filter(({ cut, role }) => cut && role === Role.UNSPECIFIED))
      .reduce<Uint8Array>((last, { id }) => (compareBytes(id, last) > 0 ? id : last), new Uint8Array(0)));
  }

  #text(key: Uint8Array): string | undefined {
    const stored = this.#table.get(key);
    return stored && new TextDecoder().decode(stored);
  }

  #describe(key: PubKey): Member {
    return { key, role: this.roleNow(key), name: this.memberName(key) };
  }

  #member(key: PubKey): KnownKey | undefined {
    return this.#keys.get(key);
  }

  #row<Row>(key: Uint8Array, type: RowType<Row>): Row | undefined {
    const stored = this.#table.get(key);
    // A copy, since a cached view would keep a shared buffer in memory.
    return stored && parse(type, stored.slice());
  }

  #rows<Row extends object>(prefix: Uint8Array, type: RowType<Row>) {
    return Array.from(this.#table.range(prefixRange(prefix)), ([key, value]) => ({
      suffix: key.slice(prefix.length),
      row: parse(type, value.slice()),
    }));
  }
}

function toChange({ id, by }: Pick<weaver.Grant, "id" | "by">, kind: RoleChange["kind"]): RoleChange {
  return { id: id as IntentionId, by: by as PubKey, kind };
}
