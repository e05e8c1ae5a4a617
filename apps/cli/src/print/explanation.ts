/** Formats the reply of `explain`: the concurrent writes and how to resolve them. */
import type { daemon } from "@lattice/proto";
import { hlcToMs } from "@lattice/model";
import { shortHex } from "@lattice/model/internal/short-form";
import { plainPaint, type Paint } from "./paint.ts";
import { alignRows } from "./table.ts";
import { oneLine } from "./text.ts";
import { bytesText, peerName, type BytesForm } from "./value.ts";

export interface ExplanationOptions {
  readonly bytes?: BytesForm;
  readonly paint?: Paint;
  /** See `ValueOptions`. */
  readonly onShortened?: (() => void) | undefined;
  /** Returns the command that resolves the conflict this way, ready to paste. */
  readonly command: (resolution: daemon.Resolution) => string;
}

export function explanationLines(reply: daemon.ExplainReply, options: ExplanationOptions): string[] {
  const { heads, rule, resolutions } = reply;
  const { paint = plainPaint } = options;
  const rows = alignRows(heads.map((head, index) => [...rowOf(head, index, options)]));
  const lines = heads.flatMap((head, index) => [
    rows[index]!,
    `    ${paint("faint", seenText(head, heads))}`,
  ]);
  if (heads.length < 2) return [...lines, "No conflict: this is the only current version."];
  return [
    `${heads.length} concurrent writes:`,
    ...lines,
    `${paint("title", "Why the first is shown:")} ${oneLine(rule)}.`,
    ...(resolutions.length === 0 ? [] : [paint("title", "To end the conflict, type one of these lines:")]),
    ...resolutions.flatMap((each) => [
      `  ${oneLine(each.text)}:`,
      `    ${paint("shown", options.command(each))}`,
    ]),
  ];
}

function rowOf(head: daemon.ExplainedHead, index: number, options: ExplanationOptions): readonly string[] {
  const { paint = plainPaint, bytes = "text", onShortened } = options;
  const value =
    head.value === undefined ? "(removed)" : bytesText(head.value, { inline: true, bytes, onShortened });
  return [
    `${index === 0 ? "*" : " "} ${paint("id", shortHex(head.hash))}`,
    writerText({ ...head, name: head.authorName }),
    new Date(hlcToMs(head.timestamp)).toISOString(),
    index === 0 ? paint("shown", value) : value,
  ];
}

function seenText(head: daemon.ExplainedHead, heads: readonly daemon.ExplainedHead[]): string {
  const seen = head.seen.length === 0 ? "nothing" : head.seen.map(writerText).join(", ");
  const named = (hashes: readonly Uint8Array[]) =>
    hashes.map((hash) =>
      shortHex(heads.find((other) => Buffer.compare(other.hash, hash) === 0)?.hash ?? hash),
    );
  const had = head.seenHashes.length === 0 ? "" : `, which includes ${named(head.seenHashes).join(", ")}`;
  const not = head.unseenHashes.length === 0 ? "" : `; not ${named(head.unseenHashes).join(", ")}`;
  return `had seen ${seen}${had}${not}`;
}

function writerText({ author, name, seq }: { author: Uint8Array; name: string; seq: bigint }): string {
  return `${peerName({ name, peer: author })}:${seq}`;
}
