/** Converts intentions to messages. */
import {
  durationText,
  equalBytes,
  ID_BYTES,
  idHash,
  toHex,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { decodeOps, describePoison, type Store } from "@lattice/kernel";
import {
  checkpointIn,
  decodePayload,
  openPayload,
  isMerge,
  type HistoryRecord,
} from "@lattice/kernel/internal";
import { shortForm } from "@lattice/model/internal/short-form";
import { moveNoteIn, type Node } from "@lattice/node";
import { binaryExcess, type daemon, type weaver } from "@lattice/proto";
import { describeVoid, isLevel, KeyKind, roleName, VoidReason } from "@lattice/systemstore";
import { describeWrite, isCut, writeText } from "../activity/describe-write.ts";
import { isCircleOp, isKeeperChange, isKeyOp, keeperChangeIn } from "../keepers/keeper-ops.ts";
import { signerOf } from "../members/enrolment.ts";
import { inviteesText } from "../members/invitees-text.ts";
import { isNotice } from "../notices/is-notice.ts";

const NONE = new Uint8Array(0);

/** Describes an intention for people. `witnessed` is its record in the log, if any. */
export function toIntentionInfo(
  node: Node,
  store: Store,
  intention: Intention,
  witnessed?: HistoryRecord,
): daemon.IntentionInfo {
  const ops = decodeOps(intention)?.op;
  const members = node.membersOf(store);
  const described = describeWrite(node, store, intention);
  const actor = described?.actor ?? signerOf(members, intention.author);
  return {
    id: intention.id,
    storeId: store.id,
    author: intention.author,
    authorName: members.memberName(intention.author),
    person: members.personOf(actor),
    personName: members.personName(actor),
    seq: BigInt(intention.seq),
    timestamp: intention.timestamp,
    storePrev: intention.storePrev,
    condition: [...intention.condition],
    kind: isMerge(intention, store.history) ? "merge" : (ops?.oneofKind ?? "undecodable"),
    summary: summaryOf(store, intention, ops),
    text: writeText(store, described),
    witnessSeq: BigInt(witnessed?.ordinal ?? 0),
    witnessedMs: BigInt(witnessed?.wallMs ?? 0),
    note: noteOf(store, intention.id) || waitOf(store, intention),
    cut: isCut(store, intention.id),
    bodyBytes: intention.body.length,
    payload: ops?.oneofKind === "app" ? ops.app.payload : NONE,
  };
}

/** Returns why the intention has no effect; empty if it has one. */
function noteOf(store: Store, id: IntentionId): string {
  const reason = store.system.voidReason(id);
  if (reason === VoidReason.unknownOp) {
    // The table of members ignores these operations, and other parts of the node act on them.
    const op = store.system.op(id)!.op!;
    if (checkpointIn(op) !== undefined || isKeyOp(op) || isCircleOp(op) || moveNoteIn(op)) return "";
    if (keeperChangeIn(op) !== undefined)
      return isKeeperChange(store, id) ? "" : "only an admin of an encrypted root store can change keepers";
  }
  if (store.state?.isRefusedNow(id)) return "its type refuses it at its place in the order";
  return reason ? describeVoid(reason) : describePoison(store.state?.poisonReason(id) ?? "");
}

/**
 * Returns how long other nodes will hold back an intention of this node because its timestamp is in the
 * future.
 */
function waitOf({ history, author: self }: Store, { author, timestamp }: Intention): string {
  const waitMs = equalBytes(author, self) ? history.unsent.waitMs(timestamp) : 0;
  return waitMs > 0 ? `others accept it in ${durationText(waitMs)}` : "";
}

const STATUS_VERBS = ["unarchive", "archive", "destroy"];
const SUMMARY_CHARS_MAX = 120;
/** Maximum length of binary data in a summary. */
const SUMMARY_BYTES_MAX = 8;

function summaryOf(store: Store, intention: Intention, ops: weaver.Ops["op"] | undefined): string {
  switch (ops?.oneofKind) {
    case "genesis":
      return ops.genesis.storeType;
    case "system":
      return systemSummary(store, ops.system);
    case "app":
      if (isLevel(ops.app.schema)) return "pause nodes with older software";
      return isNotice(store, ops.app)
        ? "a notice"
        : payloadSummary(store, openPayload(store.type, ops.app, intention));
    default:
      return "";
  }
}

function systemSummary(store: Store, system: weaver.SystemOp): string {
  const { op } = system;
  const { openName } = store.system;
  switch (op.oneofKind) {
    case "admit":
      if (op.admit.consent?.kind === KeyKind.INVITE) return `invite for ${inviteesText(op.admit)}`;
      if (op.admit.consent?.kind === KeyKind.RECOVERY)
        return `admit a recovery key as ${roleName(op.admit.role)}`;
      return `admit ${openName(op.admit.name) || shortForm(op.admit.member)} as ${roleName(op.admit.role)}`;
    case "invite":
      return `invite for a new ${roleName(op.invite.role)}`;
    case "uninvite":
      return "withdraw an invite";
    case "childAdd":
      return `add child ${openName(op.childAdd.alias)}`;
    case "setName":
      return `rename the store to "${openName(op.setName.name)}"`;
    case "setMemberName":
      return `rename ${op.setMemberName.isOfPerson === true ? "its person" : "itself"} to "${openName(op.setMemberName.name)}"`;
    case "setSchema":
      return isLevel(op.setSchema.schema)
        ? "set the format of the store"
        : `raise the schema to ${op.setSchema.schema}`;
    case "revoke":
      if (store.system.kindOf(op.revoke.member as PubKey) === KeyKind.INVITE) return "close an invite";
      return op.revoke.role > 0
        ? `lower ${shortForm(op.revoke.member)} to ${roleName(op.revoke.role)}`
        : `remove ${shortForm(op.revoke.member)}`;
    case "stepDown":
      return `${shortForm(op.stepDown.member)} ${op.stepDown.role > 0 ? `steps down to ${roleName(op.stepDown.role)}` : "leaves"}`;
    case "redeem":
      return `admit ${openName(op.redeem.name) || shortForm(op.redeem.member)} as reader, with an invite`;
    case "cut":
      return "cut off a revoked member";
    case "setStatus":
      return `${STATUS_VERBS[op.setStatus.status] ?? "change"} store ${shortForm(op.setStatus.genesisHash)}`;
    case undefined:
      if (moveNoteIn(system)) return "note the data that has moved here from the root";
      return checkpointSummary(system) ?? encryptionSummary(system) ?? "unknown system operation";
  }
}

function checkpointSummary(system: weaver.SystemOp): string | undefined {
  const checkpoint = checkpointIn(system);
  return (
    checkpoint &&
    `${checkpoint.isErasure ? "erase the past of" : "prune"} store ${shortForm(checkpoint.store)}`
  );
}

function encryptionSummary(system: weaver.SystemOp): string | undefined {
  if (isKeyOp(system)) return "share a new key";
  if (isCircleOp(system)) return "change the keys or people of a circle";
  const change = keeperChangeIn(system);
  return change && `${change.isPresent ? "add" : "remove"} keeper ${shortForm(change.identity)}`;
}

function payloadSummary({ type }: Store, app: weaver.AppOp | undefined): string {
  if (app === undefined) return "encrypted";
  const excess = binaryExcess(type.payload, app.payload);
  if (excess !== undefined) return `an operation with ${excess}`;
  // The latest schema shows every field that the author has set.
  const payload = decodePayload(type, { ...app, schema: type.schema });
  if (payload === undefined) return "undecodable";
  const text = JSON.stringify(payload, readable);
  return text.length <= SUMMARY_CHARS_MAX ? text : `${text.slice(0, SUMMARY_CHARS_MAX - 1)}…`;
}

/** Shows bytes as text if they are UTF-8, otherwise as a hash or hex. Omits empty lists. */
function readable(_key: string, value: unknown): unknown {
  if (Array.isArray(value) && value.length === 0) return undefined;
  if (typeof value === "bigint") return value.toString();
  if (!(value instanceof Uint8Array)) return value;
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(value);
  } catch {
    // The bytes are not text.
    if (value.length === ID_BYTES) return shortForm(idHash(value as IntentionId));
    return `0x${toHex(value.subarray(0, SUMMARY_BYTES_MAX))}${value.length > SUMMARY_BYTES_MAX ? "…" : ""}`;
  }
}
