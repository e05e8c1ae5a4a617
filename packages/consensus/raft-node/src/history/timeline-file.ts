/**
 * The timelines that a member knows, its own included. A message has one copy. The file has two, because a member
 * that forgets its own timeline looks rolled back.
 *
 *   copy      CRC-32 of the content, content
 *   content   [format, [[member, index, [[number, id, from], …]], …]]
 */
import { concatBytes, crc32 } from "@lattice/model";
import { logIndex, memberId, PackReader, PackWriter, type MemberId } from "@lattice/raft";
import type { Incarnation, Timeline } from "./timeline.ts";

/** It belongs to the log: whatever copies, moves or deletes one must do the same to the other. */
export interface TimelineFile {
  /** Returns undefined if there is no file yet. */
  read(): Promise<Uint8Array | undefined>;
  /** Replaces the file durably, or leaves it as it was. */
  write(bytes: Uint8Array): Promise<void>;
}

export type Timelines = Map<MemberId, Timeline>;

export interface SavedTimelines {
  readonly timelines: Timelines;
  /** Which copies in the file are damaged. */
  readonly damage: "one" | "both" | undefined;
}

const FORMAT = 1;

export function encodeTimelineFile(timelines: Timelines): Uint8Array {
  const copy = encodeTimelines(timelines);
  return concatBytes(copy, copy);
}

export function decodeTimelineFile(bytes: Uint8Array | undefined): SavedTimelines {
  if (bytes === undefined) return { timelines: new Map(), damage: undefined };
  // The first copy ends by itself, so it also counts if the file is cut off.
  const sound = [bytes, bytes.subarray(bytes.length >> 1)].filter(checkedContent);
  return { timelines: decodeTimelines(sound[0]), damage: (["both", "one"] as const)[sound.length] };
}

export function encodeTimelines(timelines: Timelines): Uint8Array {
  const content = new PackWriter();
  content.array(2);
  content.uint(FORMAT);
  content.array(timelines.size);
  for (const [member, timeline] of timelines) writeTimeline(content, member, timeline);
  const to = new PackWriter();
  to.uint(crc32(content.written));
  to.bin(content.written);
  return to.written;
}

/** Damaged bytes count as none, because they must not accuse another member. */
export function decodeTimelines(bytes: Uint8Array | undefined): Timelines {
  const content = bytes && checkedContent(bytes);
  if (content === undefined) return new Map();
  const from = new PackReader(content);
  from.array(2);
  if (from.uint() !== FORMAT) return new Map();
  return new Map(Array.from({ length: from.array() }, () => readTimeline(from)));
}

function checkedContent(bytes: Uint8Array): Uint8Array | undefined {
  try {
    const from = new PackReader(bytes);
    const checksum = from.uint();
    const content = from.bin();
    return content.length > 0 && crc32(content) === checksum ? content : undefined;
  } catch {
    // The damage is in the bytes around the content.
    return undefined;
  }
}

function writeTimeline(to: PackWriter, member: MemberId, { index, incarnations }: Timeline): void {
  to.array(3);
  to.uint(member);
  to.uint(index);
  to.array(incarnations.length);
  for (const { number, id, from } of incarnations) {
    to.array(3);
    for (const each of [number, id, from]) to.uint(each);
  }
}

function readTimeline(from: PackReader): [MemberId, Timeline] {
  from.array(3);
  const member = memberId(from.uint());
  const index = logIndex(from.uint());
  const incarnations = Array.from({ length: from.array() }, (): Incarnation => {
    from.array(3);
    return { number: from.uint(), id: from.uint(), from: logIndex(from.uint()) };
  });
  return [member, { incarnations, index }];
}
