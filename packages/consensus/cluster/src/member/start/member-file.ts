/**
 * `cluster.json`: the member and cluster that a data directory belongs to. It is the first file of a new
 * member. It also names the other members, in case the state is damaged.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { logIndex, memberId, type LogIndex, type MemberId } from "@lattice/raft";
import { replaceFile } from "@lattice/storage";
import type { MemberRow } from "../../machine/member-rows.ts";
import { idText } from "./identity.ts";

/** The members that a member can contact while its own state does not list them. */
export interface KnownMembers {
  /** From this log index on, the state is at least as recent. */
  readonly asOf: LogIndex;
  readonly rows: readonly MemberRow[];
}

/** How far a member is with founding its cluster. A *nonce* is the random id of an initial member's directory. */
export interface Standing {
  readonly isFounded: boolean;
  /** Its own nonce while it waits, and then those of all founders. Empty if it has never waited. */
  readonly nonces: readonly number[];
}

export interface MemberFile {
  readonly clusterId: number;
  readonly memberId: MemberId;
  readonly name: string;
  /** Whether it is one of the cluster's initial members. */
  readonly isFirst: boolean;
  readonly known: KnownMembers;
  /** Undefined for a member that has never waited for other initial members. */
  readonly standing?: Standing | undefined;
  /** Set once the member has a log, so that a missing one does not pass for a new one. */
  readonly hasLog?: boolean | undefined;
  /** Set if the log is damaged or went backwards, and the cluster has been asked to replace this member with a new one. */
  readonly replacedBy?: MemberId | undefined;
}

const FORMAT = 1;
/** Release 0.6 refuses this format. It would take part at once, and a later start would not know that. */
const WAITING_FORMAT = 2;
const NAME = "cluster.json";

/** Returns undefined for a new directory. Throws `corrupt`. */
export function readMemberFile(directory: string): MemberFile | undefined {
  const path = join(directory, NAME);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw LatticeError.from(error);
  }
  return parse(path, text);
}

export function writeMemberFile(directory: string, file: MemberFile): void {
  const path = join(directory, NAME);
  const { clusterId, memberId: id, name, isFirst, known, standing, hasLog, replacedBy } = file;
  const members = known.rows.map((row) => ({
    id: idText(row.id),
    isLearner: row.isLearner,
    name: row.name,
    peerUrls: row.peerUrls,
  }));
  const content = {
    format: standing?.isFounded === false ? WAITING_FORMAT : FORMAT,
    cluster: idText(clusterId),
    member: idText(id),
    name,
    isFirst,
    known: { asOf: known.asOf, members },
    nonces: standing?.nonces.map(idText),
    hasLog,
    replacedBy: replacedBy && idText(replacedBy),
  };
  replaceFile(path, `${JSON.stringify(content, undefined, 2)}\n`);
}

function parse(path: string, text: string): MemberFile {
  try {
    const { format, cluster, member, name, isFirst, known, nonces, hasLog, replacedBy } = JSON.parse(
      text,
    ) as MemberJson;
    const isWaiting = format === WAITING_FORMAT && nonces?.length === 1;
    if (format !== FORMAT && !isWaiting) throw new Error(`its format is ${String(format)}, not ${FORMAT}`);
    if (typeof name !== "string") throw new Error("it has no name");
    return {
      clusterId: readId(cluster),
      memberId: memberId(readId(member)),
      name,
      isFirst: isFirst === true,
      known: { asOf: logIndex(known.asOf), rows: known.members.map(readRow) },
      standing: nonces && { isFounded: !isWaiting, nonces: nonces.map(readId) },
      hasLog: hasLog === true,
      replacedBy: replacedBy === undefined ? undefined : memberId(readId(replacedBy)),
    };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new LatticeError("corrupt", `${path} is damaged: ${why}`, { cause: error });
  }
}

interface MemberJson {
  readonly format: unknown;
  readonly cluster: unknown;
  readonly member: unknown;
  readonly name: unknown;
  readonly isFirst: unknown;
  readonly known: { readonly asOf: number; readonly members: readonly KnownJson[] };
  readonly nonces?: readonly unknown[];
  readonly hasLog?: unknown;
  readonly replacedBy?: unknown;
}

interface KnownJson {
  readonly id: string;
  readonly isLearner: boolean;
  readonly name: string;
  readonly peerUrls: readonly string[];
}

function readRow({ id, isLearner, name, peerUrls }: KnownJson): MemberRow {
  return { id: memberId(readId(id)), isLearner, name, peerUrls, clientUrls: [] };
}

function readId(value: unknown): number {
  if (typeof value !== "string" || !/^[0-9a-f]{1,12}$/.test(value)) throw new Error("it has no ids");
  return Number.parseInt(value, 16);
}
