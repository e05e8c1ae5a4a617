/**
 * Applies one system op to the system table, if its author has the role for it. Core.
 *
 * An op that is not allowed is not an error, because any member can sign one. It is *void*: it has no effect, and all
 * nodes record the same reason.
 */
import {
  concatBytes,
  decodeIntention,
  defined,
  equalBytes,
  HASH_BYTES,
  isGenesis,
  isIdentityKey,
  utf8,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { damagedState } from "@lattice/store";
import { agreedNow } from "./agreed.ts";
import { keyInviteId } from "./invite-proof.ts";
import { isNameTooLong } from "./is-name-too-long.ts";
import { markUsed } from "./mark-used.ts";
import { applyInvite } from "./old/invites.ts";
import { isSignedByAuthor } from "./people/is-signed-by.ts";
import { mayAdminister, Role } from "./roles.ts";
import {
  CHILD,
  INVITE,
  LEVEL_OPS_KEY,
  MEMBER,
  NAME_KEY,
  parse,
  PERSON_NAME,
  SCHEMA_KEY,
  STATUS,
  type Rows,
} from "./rows.ts";
import { VoidReason } from "./void-reasons.ts";

export interface SystemOpAt {
  readonly id: IntentionId;
  readonly author: PubKey;
  readonly op: weaver.SystemOp;
}

/** The rights of an op's author when it wrote the op. */
export interface Authority {
  /** The highest role that it was granted before. */
  readonly granted: Role;
  /** The role that remains after revocations. */
  readonly role: Role;
  readonly isInRoot: boolean;
  /** The person of the author, if the rules for people hold for the op. */
  readonly person?: Uint8Array | undefined;
  /** For an admission to a person, which is settled beforehand. */
  readonly affiliation?: Affiliation | undefined;
}

interface Affiliation {
  readonly kind: weaver.KeyKind;
  readonly counts: boolean;
  /** Whether it makes a ticket, or uses one. */
  readonly isTicket: boolean | undefined;
  readonly isUse: boolean | undefined;
  /** Whether it admits an invite that another admission stands for; see `inviteTerm`. */
  readonly isRival: boolean;
}

const NEEDED_ROLES: Readonly<Record<string, Role>> = { setMemberName: Role.READER, redeem: Role.WRITER };

/** Applies an op, or returns why it has no effect. Revocations and cuts are settled beforehand, all at once. */
export function applyOp(table: Rows, at: SystemOpAt, author: Authority): VoidReason | "" {
  const { op } = at.op;
  const { role, granted } = author;
  if (op.oneofKind === undefined) return VoidReason.unknownOp;
  if (op.oneofKind === "admit") return applyAdmit(table, at, op.admit, author);
  const needed = NEEDED_ROLES[op.oneofKind] ?? Role.ADMIN;
  if (role < needed && granted >= needed) return VoidReason.cut;
  const isOfPerson = op.oneofKind === "revoke" || op.oneofKind === "setMemberName";
  if (isOfPerson && author.person !== undefined && role === Role.UNSPECIFIED) return VoidReason.cut;
  switch (op.oneofKind) {
    case "invite":
      return applyInvite(table, at, op.invite, role);
    case "uninvite":
      return applyUninvite(table, at, op.uninvite, role);
    case "childAdd":
      return applyChildAdd(table, at, op.childAdd, role);
    case "setName":
      return applySetName(table, op.setName, role);
    case "setMemberName":
      return op.setMemberName.isOfPerson === true && author.person !== undefined
        ? applySetPersonName(table, author.person, op.setMemberName)
        : applySetMemberName(table, at, op.setMemberName);
    case "setSchema":
      return applySetSchema(table, at, op.setSchema, role);
    case "setStatus":
      return author.isInRoot ? applySetStatus(table, at, op.setStatus, role) : VoidReason.misplaced;
    case "revoke":
    case "cut":
      return mayAdminister(role) ? VoidReason.misplaced : VoidReason.revokeByNonAdmin;
    case "redeem":
      return VoidReason.unproven;
    case "stepDown":
      return VoidReason.misplaced;
  }
}

function applyUninvite(table: Rows, at: SystemOpAt, uninvite: weaver.Uninvite, role: Role): VoidReason | "" {
  const key = concatBytes(INVITE, uninvite.secretHash);
  const stored = table.get(key);
  if (stored === undefined) return VoidReason.uninviteUnknown;
  const row = parse(weaver.InviteRow, stored);
  if (!mayAdminister(role) && !equalBytes(row.inviter, at.author)) return VoidReason.uninviteByNonAdmin;
  if (row.usedBy.length > 0) return VoidReason.uninviteUsed;
  table.put(key, weaver.InviteRow.toBinary({ ...row, revoked: true }));
  return "";
}

/**
 * Records the grant even if it is cut. Release 0.1 knows no cuts and witnesses the new member's writes, so all nodes
 * must.
 */
function applyAdmit(table: Rows, at: SystemOpAt, admit: weaver.Admit, author: Authority): VoidReason | "" {
  const { affiliation } = author;
  const fault = affiliation ? "" : faultOfAdmit(admit, author.granted);
  if (fault !== "") return fault;
  const key = concatBytes(MEMBER, admit.member);
  const stored = table.get(key);
  const first = { grants: [], name: admit.name, ...(affiliation?.kind && { kind: affiliation.kind }) };
  const row = stored === undefined ? first : parse(weaver.MemberRow, stored);
  const before = row.grants.at(-1)?.role ?? 0;
  if (before < admit.role) {
    row.grants.push({ id: at.id, role: admit.role, by: at.author });
    table.put(key, weaver.MemberRow.toBinary(row));
  }
  if (!(affiliation?.counts ?? faultOfAdmit(admit, author.role) === "")) return VoidReason.cut;
  if (affiliation?.kind === weaver.KeyKind.INVITE) putKeyInvite(table, at, admit, affiliation);
  else if (affiliation?.isUse === true) markUsed(table, { ...admit, secretHash: keyInviteId(at.author) });
  // Every member knows the ids of all invites.
  else if (mayAdminister(author.role) || equalBytes(admit.secretHash, keyInviteId(at.author)))
    markUsed(table, admit);
  // After a revocation, the same role can be granted again.
  return before >= admit.role && !table.has(LEVEL_OPS_KEY) ? VoidReason.admitMember : "";
}

function putKeyInvite(
  table: Rows,
  { author }: SystemOpAt,
  admit: weaver.Admit,
  { isTicket, isRival }: Affiliation,
): void {
  const { member, role, expiresMs = 0n } = admit;
  const key = concatBytes(INVITE, keyInviteId(member));
  const row = { role, expiresMs, inviter: author, usedBy: new Uint8Array(), revoked: false, key: member };
  const uses = isTicket === true && { uses: defined(admit.uses, "a ticket has a number of uses") };
  if (!isRival && !table.has(key)) table.put(key, weaver.InviteRow.toBinary({ ...row, ...uses, users: [] }));
}

/** With `isByOwn`, the member joins the person of the author. */
export function faultOfAdmit(admit: weaver.Admit, role: Role, { isByOwn = false } = {}): VoidReason | "" {
  if (!isByOwn && !mayAdminister(role)) return VoidReason.admitByNonAdmin;
  if (admit.role > role || admit.role < Role.READER) return VoidReason.admitAboveOwnRole;
  if (!isIdentityKey(admit.member)) return VoidReason.admitBadKey;
  return isNameTooLong(admit.name) ? VoidReason.nameTooLong : "";
}

function applyChildAdd(table: Rows, at: SystemOpAt, child: weaver.ChildAdd, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.childByNonAdmin;
  if (isNameTooLong(child.alias)) return VoidReason.nameTooLong;
  const genesis = decodeIntention(child.genesisBody);
  if (
    typeof genesis === "string" ||
    !isGenesis(genesis) ||
    !isSignedByAuthor(genesis, child.genesisSignature)
  )
    return VoidReason.childMalformed;
  const key = concatBytes(CHILD, genesis.hash);
  if (table.has(key)) return VoidReason.childExists;
  const { alias, genesisBody, genesisSignature } = child;
  const row = { alias, genesisBody, genesisSignature, addedBy: at.author };
  table.put(key, weaver.ChildRow.toBinary(row));
  return "";
}

function applySetName(table: Rows, { name }: weaver.SetName, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.nameByNonAdmin;
  if (isNameTooLong(name)) return VoidReason.nameTooLong;
  table.put(NAME_KEY, utf8(name));
  return "";
}

function applySetMemberName(table: Rows, at: SystemOpAt, { name }: weaver.SetMemberName): VoidReason | "" {
  const key = concatBytes(MEMBER, at.author);
  const stored = table.get(key);
  if (stored === undefined) return VoidReason.nameByNonMember;
  if (isNameTooLong(name)) return VoidReason.nameTooLong;
  table.put(key, weaver.MemberRow.toBinary({ ...parse(weaver.MemberRow, stored), name }));
  return "";
}

function applySetPersonName(
  table: Rows,
  person: Uint8Array,
  { name }: weaver.SetMemberName,
): VoidReason | "" {
  if (isNameTooLong(name)) return VoidReason.nameTooLong;
  table.put(concatBytes(PERSON_NAME, person), utf8(name));
  return "";
}

function applySetSchema(
  table: Rows,
  at: SystemOpAt,
  { schema }: weaver.SetSchema,
  role: Role,
): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.schemaByNonAdmin;
  const stored = table.get(SCHEMA_KEY);
  if (stored === undefined) throw damagedState("the schema is missing");
  const row = parse(weaver.SchemaRow, stored);
  if (schema <= agreedNow(row.raises, schema)) return VoidReason.schemaNotHigher;
  row.raises.push({ id: at.id, schema });
  table.put(SCHEMA_KEY, weaver.SchemaRow.toBinary(row));
  return "";
}

function applySetStatus(
  table: Rows,
  { id, author }: SystemOpAt,
  { genesisHash, status }: weaver.SetStatus,
  role: Role,
): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.statusByNonAdmin;
  if (genesisHash.length !== HASH_BYTES || !(status in weaver.Status)) return VoidReason.misplaced;
  if (status === weaver.Status.DESTROYED && role < Role.OWNER) return VoidReason.destroyByNonOwner;
  const key = concatBytes(STATUS, genesisHash);
  const stored = table.get(key);
  if (stored !== undefined && parse(weaver.StatusRow, stored).status === weaver.Status.DESTROYED)
    return VoidReason.destroyed;
  table.put(key, weaver.StatusRow.toBinary({ status, id, by: author }));
  return "";
}
