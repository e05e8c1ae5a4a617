/** Reads the system table of a store: members, invites, children, name and schema (weaver.md §7). Core. */
import {
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  versioned,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { StateReader } from "@lattice/store";
import { agreedNow, LEVEL_BASE, schemaAcceptedBy } from "./agreed.ts";
import type { SystemOpAt } from "./apply-op.ts";
import { isCircleNoteRow } from "./circle-rows.ts";
import { KeyKind } from "./people/consent.ts";
import { People, type KnownKey } from "./people/people.ts";
import { Role, type RoleSource } from "./roles.ts";
import {
  CHILD,
  CUT,
  INVITE,
  LEVEL_OPS_KEY,
  MEMBER,
  NAME_KEY,
  parse,
  PEOPLE_KEY,
  PERSON_NAME,
  prefixRange,
  SCHEMA_KEY,
  STANDING,
  STATUS,
  TICKETS_KEY,
  type RowType,
} from "./rows.ts";
import { inviteTerm, leadingTerm, plainStanding, rankOf, type Standing } from "./standing.ts";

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

/** A key with the rows that it was decoded from. */
interface DecodedKey extends KnownKey {
  readonly stored: Uint8Array;
  readonly settled: Uint8Array | undefined;
}

/** It also provides the roles of a root store. A *member* is a device: recovery keys and invites have roles, but are not listed. */
export class SystemState implements RoleSource {
  readonly #read: StateReader;
  /** Rows that every write or every session reads. Only members are cached, so strangers cannot fill the memory. */
  readonly #cache: () => {
    readonly members: Map<string, DecodedKey>;
    allKeys?: readonly PubKey[];
    keys?: readonly PubKey[];
    raises?: readonly weaver.SchemaRaise[];
    hasLevelOps?: boolean;
    hasTickets?: boolean;
    lastRemovalId?: Uint8Array;
    people?: People | false;
    invites?: readonly InviteState[];
    firstCuts?: readonly FirstCut[];
    childrenByName?: Map<string, readonly Child[]>;
  };
  readonly #opsCache: () => { hasCircleNotes?: boolean; acceptedSchema?: number } = versioned(
    () => this.opsVersion(),
    () => ({}),
  );
  /** All keys as they were last read. A change of the table leaves most of their rows as they are. */
  #decoded: ReadonlyMap<string, DecodedKey> | undefined;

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
    this.#cache = versioned(version, () => ({ members: new Map() }));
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
    return (this.#cache().hasLevelOps ??= this.#table.has(LEVEL_OPS_KEY));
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
    return this.devicesOf(key).some((each) => equalBytes(each, key));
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
    // The people come first, because reading them also lists the keys.
    this.hasPeople();
    return (this.#cache().keys ??= this.allKeys().filter((key) => this.isMember(key)));
  }

  /** Every key that was ever admitted, of any kind. */
  allKeys(): readonly PubKey[] {
    return (this.#cache().allKeys ??= Array.from(
      this.#table.range(prefixRange(MEMBER)),
      ([key]) => key.slice(MEMBER.length) as PubKey,
    ));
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
    for (const { id, op, void: reason } of this.ops()) {
      const invite = reason === "" && op.op.oneofKind === "invite" ? op.op.invite : undefined;
      if (invite !== undefined && equalBytes(invite.secretHash, secretHash)) return { ...invite, id };
    }
    return undefined;
  }

  children(): Child[] {
    return this.#rows(CHILD, weaver.ChildRow).map(({ suffix, row }) => ({
      ...row,
      alias: this.openName(row.alias),
      genesisHash: suffix as Hash,
    }));
  }

  /** Like `children`, for those that were created with one name. It is cached, so each write can ask. */
  childrenNamed(name: string): readonly Child[] {
    const byName = (this.#cache().childrenByName ??= new Map());
    const known = byName.get(name);
    if (known !== undefined) return known;
    const rows = this.#rows(CHILD, weaver.ChildRow);
    const named = this.children().filter(({ alias }) => alias === name);
    // An encrypted name is empty until its key arrives, and the table does not change then.
    if (rows.every(({ row }) => row.alias === "" || this.openName(row.alias) !== "")) byName.set(name, named);
    return named;
  }

  child(genesisHash: Hash): weaver.ChildRow | undefined {
    const row = this.#row(concatBytes(CHILD, genesisHash), weaver.ChildRow);
    return row && { ...row, alias: this.openName(row.alias) };
  }

  name(): string {
    return this.openName(this.#text(NAME_KEY) ?? "");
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
    return (this.#opsCache().acceptedSchema ??= Iterator.from(this.ops()).reduce(
      (highest, at) => Math.max(highest, schemaAcceptedBy(at)),
      0,
    ));
  }

  /** Whether any op is the note of a circle. */
  hasCircleNotes(): boolean {
    const rows = (): Iterable<readonly [Uint8Array, Uint8Array]> => this.#read.table("system-ops").range();
    return (this.#opsCache().hasCircleNotes ??= Iterator.from(rows()).some(([, row]) =>
      isCircleNoteRow(row),
    ));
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

  get #people(): People | undefined {
    const cache = this.#cache();
    cache.people ??=
      this.#table.has(PEOPLE_KEY) &&
      new People({
        keys: this.#readAllKeys(),
        ticketsSinceId: this.#table.get(TICKETS_KEY)?.slice(),
        nameOf: (person) => this.#text(concatBytes(PERSON_NAME, person)),
        claimedName: (keys) => this.#claimedName(keys),
        openName: this.openName,
      });
    return cache.people || undefined;
  }

  #claimedName(keys: readonly PubKey[]): string {
    // Only a key that was admitted again has written before its first grant.
    const isAgain = (key: PubKey): boolean => {
      const first = this.standingOf(key)?.terms[0];
      return first !== undefined && !equalBytes(first.id, this.admissionOf(key)!);
    };
    if (!keys.some(isAgain)) return "";
    const names = [...this.ops()].flatMap(({ author, op: { op } }) =>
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
    return (this.#cache().lastRemovalId ??= this.allKeys()
      .flatMap((key) => this.standingOf(key)!.terms.filter(({ kind }) => kind !== KeyKind.INVITE))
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
    const { members } = this.#cache();
    const name = bytesKey(key);
    const cached = members.get(name);
    if (cached !== undefined) return cached;
    const stored = this.#table.get(concatBytes(MEMBER, key));
    if (stored === undefined) return undefined;
    const settled = this.hasLevelOps() ? this.#table.get(concatBytes(STANDING, key)) : undefined;
    const known = decodeKey({ key, stored: stored.slice(), settled: settled?.slice() });
    members.set(name, known);
    return known;
  }

  /** Two scans cost much less than two lookups for each key. */
  #readAllKeys(): KnownKey[] {
    const cache = this.#cache();
    const standings = new Map<string, Uint8Array>();
    for (const [row, value] of this.#table.range(prefixRange(STANDING)))
      standings.set(bytesKey(row).slice(STANDING.length), value);
    const all = Array.from(this.#table.range(prefixRange(MEMBER)), ([row, stored]) => {
      const key = row.slice(MEMBER.length) as PubKey;
      const name = bytesKey(key);
      const last = this.#decoded?.get(name);
      const settled = standings.get(name);
      const isSame =
        last?.settled && settled && equalBytes(last.settled, settled) && equalBytes(last.stored, stored);
      const known = isSame ? last : decodeKey({ key, stored: stored.slice(), settled: settled?.slice() });
      cache.members.set(name, known);
      return known;
    });
    this.#decoded = cache.members;
    cache.allKeys ??= all.map(({ key }) => key);
    return all;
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

function decodeKey({ key, stored, settled }: Pick<DecodedKey, "key" | "stored" | "settled">): DecodedKey {
  const row = parse(weaver.MemberRow, stored);
  const standing = settled ? parse(weaver.Standing, settled) : plainStanding(row.grants);
  return { ...row, key, stored, settled, standing, role: rankOf(standing).role };
}

function toChange({ id, by }: Pick<weaver.Grant, "id" | "by">, kind: RoleChange["kind"]): RoleChange {
  return { id: id as IntentionId, by: by as PubKey, kind };
}
