/** Says in words what a write does. The store's type describes its own operations. */
import { decodeOps, PoisonReason, type Store } from "@lattice/kernel";
import { checkpointIn, cipherOf, decodePayload, openPayload } from "@lattice/kernel/internal";
import {
  compareBytes,
  cutText,
  equalBytes,
  storeIdOf,
  toHex,
  utf8,
  type Hash,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { loadedCirclesOf, type Node } from "@lattice/node";
import { binaryExcess, type weaver } from "@lattice/proto";
import type { Effect } from "@lattice/store";
import {
  isLevel,
  keyInviteId,
  KeyKind,
  Role,
  roleName,
  VoidReason,
  type SystemState,
} from "@lattice/systemstore";
import { isKeeperChange, keeperChangeIn } from "../keepers/keeper-ops.ts";
import { isEnrolment } from "../members/enrolment.ts";
import { inviteesText } from "../members/invitees-text.ts";
import { memberLabel } from "../members/find-member.ts";
import { isNotice } from "../notices/is-notice.ts";

export interface Description {
  readonly kind: "data" | "members" | "store";
  /** At least one. */
  readonly effects: readonly Effect[];
  /** The whole sentence without its author, if the one effect has no subject. */
  readonly text?: string;
  /** A key of the person has signed it that the person does not know of, so only the person is named. */
  readonly isOfPerson?: boolean;
  /** The key whose name is shown, if that is not the author. */
  readonly actor?: PubKey;
}

const TEXT_CHARS_MAX = 200;
/** The creator of a root writes its level before the names, and in an encrypted one also keys and a recovery key. */
const CREATION_SEQ_MAX = 8;
const STATUS_VERBS = ["unarchived", "archived", "destroyed"];
/** The parts of a subject that a text names. */
const PART_COUNT_MAX = 4;

const UNKNOWN_CHANGE = sentence("data", "made", "a change");
const DECODER = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns undefined for a write that only the engine needs, such as a merge, and for a notice. */
export function describeWrite(node: Node, store: Store, intention: Intention): Description | undefined {
  const op = decodeOps(intention)?.op;
  switch (op?.oneofKind) {
    case "genesis":
      // The key of the phrase signs the first write of a team, but nobody has typed the phrase for that.
      return {
        ...sentence("store", "created", wholeText(node, store)),
        isOfPerson: store.parent === undefined,
      };
    case "system":
      return describeSystemOp(op.system, { node, store, id: intention.id, author: intention.author });
    case "app":
      return isLevel(op.app.schema) || isNotice(store, op.app)
        ? undefined
        : describeAppOp(store, openPayload(store.type, op.app, intention));
    default:
      return undefined;
  }
}

/** Whether the write names a new root store or its creator, or adds its first device or its data store. To people, that is part of creating it. */
export function isPartOfCreation(node: Node, store: Store, intention: Intention): boolean {
  const { seq, author } = intention;
  const op = decodeOps(intention)?.op;
  if (op?.oneofKind === "genesis") return store === dataOf(node, store);
  if (op?.oneofKind === "system" && op.system.op.oneofKind === "childAdd") {
    const data = dataOf(node, store);
    return (
      data !== undefined && equalBytes(op.system.op.childAdd.genesisBody, data.history.genesis.intention.body)
    );
  }
  if (seq > CREATION_SEQ_MAX || store.parent !== undefined) return false;
  const { system } = store;
  const creator = store.history.genesis.intention.author;
  const kind = kindOf(intention);
  // A phrase creates a team, and admits the device that does the rest.
  const isByPhrase = system.kindOf(creator) === KeyKind.RECOVERY;
  const device = isByPhrase
    ? system.keysOf(creator).find((key) => system.kindOf(key) === KeyKind.UNSPECIFIED)
    : creator;
  if (device === undefined) return false;
  if (isByPhrase && op?.oneofKind === "system" && op.system.op.oneofKind === "admit")
    return (
      equalBytes(author, creator) &&
      equalBytes(intention.id, system.standingOf(device)?.terms[0]?.id ?? new Uint8Array(0))
    );
  if (!equalBytes(author, device) && !equalBytes(author, creator)) return false;
  return (kind === "setName" || kind === "setMemberName") && isFirstOfItsKind(store, intention);
}

/** Whether its author has written no data before, and no other system op of this kind. */
function isFirstOfItsKind({ history }: Store, intention: Intention): boolean {
  for (let at = intention; at.seq > 1;) {
    const previous = history.local.get(at.storePrev)?.intention;
    if (previous === undefined || ["app", kindOf(intention)].includes(kindOf(previous))) return false;
    at = previous;
  }
  return true;
}

function kindOf(intention: Intention): string | undefined {
  const op = decodeOps(intention)?.op;
  if (op?.oneofKind === "app" && isLevel(op.app.schema)) return "level";
  return op?.oneofKind === "system" ? op.system.op.oneofKind : op?.oneofKind;
}

/** Such as "deleted customers/1003". */
export function effectText({ action, subject, parts = [] }: Effect): string {
  const others = parts.length > PART_COUNT_MAX ? `, ${parts.length - PART_COUNT_MAX} more` : "";
  const named =
    parts.length === 0 ? "" : ` (${parts.slice(0, PART_COUNT_MAX).map(subjectText).join(", ")}${others})`;
  const text = `${action} ${subjectText(subject)}${named}`.trimEnd();
  return cutText(text, TEXT_CHARS_MAX, () => 1);
}

/** One sentence for a whole write, such as "deleted a, and 2 more". Empty for a write of the engine. */
export function writeText(store: Store, described: Description | undefined): string {
  if (described === undefined) return "";
  const { kind, effects, text = effectText(effects[0]!) } = described;
  if (kind === "data" && store.gate.find("archived") !== undefined) return UNKNOWN_CHANGE.text!;
  return effects.length > 1 ? `${text}, and ${(effects.length - 1).toLocaleString("en")} more` : text;
}

export function subjectBytes({ subject }: Effect): Uint8Array {
  return typeof subject === "string" ? utf8(subject) : subject;
}

export function isCut({ system, state }: Store, id: IntentionId): boolean {
  return system.voidReason(id) === VoidReason.cut || state?.poisonReason(id) === PoisonReason.cut;
}

function describeAppOp({ type }: Store, app: weaver.AppOp | undefined): Description | undefined {
  // This is the fence of a version, and the raise before it has its own line.
  if (type.oldestSchema !== undefined && app?.payload.length === 0) return undefined;
  if (type.describe === undefined || app === undefined || app.schema > type.schema) return UNKNOWN_CHANGE;
  if (binaryExcess(type.payload, app.payload) !== undefined) return UNKNOWN_CHANGE;
  const payload = decodePayload(type, app);
  try {
    const result: unknown = payload === undefined ? [] : type.describe(payload, app.schema);
    // Nobody waits for an async hook, so its rejection would end the process.
    if (result instanceof Promise) result.catch(() => undefined);
    const effects: unknown[] = Array.isArray(result) ? [...result] : [];
    return effects.length > 0 && effects.every(isEffect) ? { kind: "data", effects } : UNKNOWN_CHANGE;
  } catch {
    // Nothing has checked a cut operation, and one that the type cannot describe must not hide all others.
    return UNKNOWN_CHANGE;
  }
}

function isEffect(value: unknown): value is Effect {
  const { action, subject, parts = [] } = (value ?? {}) as Partial<Effect>;
  const hasParts = Array.isArray(parts) && parts.every((part) => typeof part === "string");
  return (
    typeof action === "string" && (typeof subject === "string" || subject instanceof Uint8Array) && hasParts
  );
}

function describeSystemOp(
  system: weaver.SystemOp,
  { node, store, id, author }: { node: Node; store: Store; id: IntentionId; author: PubKey },
): Description | undefined {
  const { op } = system;
  const checkpoint = checkpointIn(system);
  if (checkpoint?.isErasure === true && store.roster.can(author, "admin"))
    return sentence("store", "erased", `the past of ${storeText(node, store, checkpoint.store)}`);
  const members = node.membersOf(store);
  const { openName } = store.system;
  const nameOf = (member: Uint8Array, given = ""): string => {
    const key = member as PubKey;
    return memberLabel({ key, name: members.memberName(key) || openName(given) });
  };
  switch (op.oneofKind) {
    case "invite":
      return sentence("members", "invited", `a new ${roleName(op.invite.role)}`);
    case "uninvite":
      return sentence("members", "withdrew", "an invite");
    case "admit": {
      const { member, name, role, secretHash, consent } = op.admit;
      const kind = members.kindOf(member as PubKey);
      const isOwn = consent !== undefined && equalBytes(consent.person, members.personOf(author));
      if (kind === KeyKind.RECOVERY) return undefined;
      if (kind === KeyKind.INVITE)
        return sentence("members", "invited", isOwn ? "a new device" : inviteesText(op.admit));
      if (isEnrolment(members, member as PubKey, id))
        return {
          ...sentence("members", "joined", `as ${roleName(role)}`),
          isOfPerson: true,
          actor: member as PubKey,
        };
      const device = cipherOf(store) ? admittedDevice(members, member as PubKey, id) : name;
      if (isOwn && device !== "") return sentence("members", "added", `the device "${device}"`);
      return secretHash.length > 0
        ? sentence("members", "admitted", `${nameOf(member, name)} as ${roleName(role)}`)
        : sentence("members", "gave", `${nameOf(member, name)} the role ${roleName(role)}`);
    }
    case "redeem":
      return sentence("members", "admitted", `${nameOf(op.redeem.member, op.redeem.name)} as reader`);
    case "revoke":
      if (members.kindOf(op.revoke.member as PubKey) !== KeyKind.UNSPECIFIED)
        return op.revoke.tips.length === 0 && members.invite(keyInviteId(op.revoke.member))
          ? sentence("members", "withdrew", "an invite")
          : undefined;
      if (op.revoke.role > 0)
        return sentence("members", "lowered", `${nameOf(op.revoke.member)} to ${roleName(op.revoke.role)}`);
      if (op.revoke.isOfDevice === true) return sentence("members", "removed", nameOf(op.revoke.member));
      return describeRemoval(members, op.revoke.member as PubKey, id);
    case "stepDown":
      if (members.kindOf(author) === KeyKind.INVITE) return undefined;
      if (!equalBytes(op.stepDown.member, author))
        return sentence("members", "noted", `that ${nameOf(op.stepDown.member)} has left`);
      return op.stepDown.role > 0
        ? sentence("members", "stepped down", `to ${roleName(op.stepDown.role)}`)
        : sentence("members", "left", wholeText(node, store));
    case "setMemberName": {
      const isOfDevice = op.setMemberName.isOfPerson !== true && members.isPersonNamed(author);
      return sentence(
        "members",
        "took",
        `the ${isOfDevice ? "device name" : "name"} "${openName(op.setMemberName.name)}"`,
      );
    }
    case "setName":
      return sentence("store", "named", `${wholeText(node, store)} "${openName(op.setName.name)}"`);
    case "childAdd":
      return sentence("store", "added", `the child store "${openName(op.childAdd.alias)}"`);
    case "setStatus": {
      const { status, genesisHash } = op.setStatus;
      return sentence("store", STATUS_VERBS[status] ?? "changed", storeText(node, store, genesisHash));
    }
    case "setSchema":
    case "cut":
      return undefined;
    case undefined: {
      const choice = loadedCirclesOf(store)?.changeWithId(id);
      if (choice !== undefined) {
        const person = memberLabel({ key: choice.person, name: members.personName(choice.person) });
        const [verb, place] = choice.isIn ? ["added", "to"] : ["removed", "from"];
        return sentence("members", verb, `${person} ${place} the circle "${choice.name}"`);
      }
      const change = isKeeperChange(store, id) ? keeperChangeIn(system) : undefined;
      if (change === undefined) return undefined;
      return sentence(
        "members",
        change.isPresent ? "added" : "removed",
        `keeper ${shortForm(change.identity)}`,
      );
    }
  }
}

/** In an encrypted store, a device names itself after its admission. Empty if the op only changes its role. */
function admittedDevice(members: SystemState, key: PubKey, id: IntentionId): string {
  const isFirst = members.standingOf(key)?.terms.every((term) => compareBytes(term.id, id) >= 0) === true;
  return isFirst ? memberLabel({ key, name: members.deviceName(key) }) : "";
}

/**
 * The removal of a person revokes its former devices too. They get no line, except that the last one to go stands for a
 * person that had no device left.
 */
function describeRemoval(members: SystemState, device: PubKey, id: IntentionId): Description | undefined {
  const removed = (name: string) => sentence("members", "removed", memberLabel({ key: device, name }));
  const { terms = [], revocations = [] } = members.standingOf(device) ?? {};
  // A cut has taken its admission, so nothing links it to its person any more.
  if (terms.length === 0 && revocations.length > 1 && wasRemovedBefore(members, device, id)) return undefined;
  const endId = endOfRole(members, device, id);
  if (compareBytes(endId, id) >= 0) return removed(members.memberName(device));
  const hasStayedLonger = (key: PubKey): boolean =>
    members.kindOf(key) === KeyKind.UNSPECIFIED && compareBytes(endOfRole(members, key, id), endId) > 0;
  return members.keysOf(device).some(hasStayedLonger) ? undefined : removed(members.personName(device));
}

function wasRemovedBefore(members: SystemState, key: PubKey, id: IntentionId): boolean {
  for (const each of members.ops()) {
    const { op } = each.op;
    if (op.oneofKind !== "revoke" || op.revoke.role > 0 || !equalBytes(op.revoke.member, key)) continue;
    if (compareBytes(each.id, id) < 0 && !members.voidReason(each.id)) return true;
  }
  return false;
}

/** The id of the op with which a key had lost its last role before `id`; `id` if it still had one, and empty if it never had. */
function endOfRole(members: SystemState, key: PubKey, id: IntentionId): Uint8Array {
  const terms = members.standingOf(key)?.terms.filter((term) => compareBytes(term.id, id) < 0) ?? [];
  const ends = terms.map(({ revocations }) => {
    const ids = revocations.filter(({ role }) => role === Role.UNSPECIFIED).map((each) => each.id);
    return [id, ...ids].sort(compareBytes)[0]!;
  });
  return ends.sort(compareBytes).at(-1) ?? new Uint8Array(0);
}

function wholeText(node: Node, store: Store): string {
  return store.parent === undefined && dataOf(node, store) ? "the team" : "the store";
}

/** The child with the data of the team that a store belongs to. */
function dataOf(node: Node, store: Store): Store | undefined {
  return node.dataChildOf(node.entryOf(node.rootOf(store)))?.store;
}

function storeText(node: Node, store: Store, genesisHash: Uint8Array): string {
  if (equalBytes(storeIdOf(genesisHash as Hash), store.id)) return wholeText(node, store);
  const entry = node.entries().find(({ row }) => equalBytes(row.genesisHash, genesisHash));
  if (entry?.store && entry.store === dataOf(node, store)) return "the team's data";
  const name = entry ? node.storeName(entry) : store.system.child(genesisHash as Hash)?.alias;
  return name ? `the child store "${name}"` : "a child store";
}

function sentence(kind: Description["kind"], action: string, rest: string): Description {
  return { kind, effects: [{ action, subject: "" }], text: effectText({ action, subject: rest }) };
}

function subjectText(subject: Uint8Array | string): string {
  if (typeof subject === "string") return subject;
  try {
    return DECODER.decode(subject);
  } catch {
    // The bytes are not text.
    return `0x${toHex(subject.subarray(0, TEXT_CHARS_MAX))}`;
  }
}
