/** A three-way merge of texts by line. */
import { diff } from "@codemirror/merge";

/** Each distinct line becomes one character for the diff, below the surrogates. */
const LINE_COUNT_MAX = 0xd800;

interface MergedLines {
  readonly text: string;
  /** Whether the same lines changed in different ways. The text then has each version of them, in order. */
  readonly hasClash: boolean;
}

/** Replaces the common lines from `from` up to `to`. */
interface Edit {
  readonly side: number;
  readonly from: number;
  readonly to: number;
  readonly lines: readonly string[];
}

export function mergeLines(common: string, versions: readonly string[]): MergedLines {
  // With a line end after each text, a last line equals the same line in the middle.
  const lineEnd = [common, ...versions].some((text) => text.includes("\r\n")) ? "\r\n" : "\n";
  const linesOf = (text: string): string[] => (text === "" ? [] : (text + lineEnd).split(/(?<=\n)/));
  const base = linesOf(common);
  const edits = versions.flatMap((text, side) => editsOf(base, linesOf(text), side));
  let text = "";
  let done = 0;
  let hasClash = false;
  for (const group of overlapping(edits)) {
    const from = group[0]!.from;
    const to = group.reduce((end, edit) => Math.max(end, edit.to), 0);
    const results = new Set<string>();
    for (const side of versions.keys()) {
      let result = "";
      let at = from;
      const own = group.filter((edit) => edit.side === side);
      for (const edit of own) {
        result = result + base.slice(at, edit.from).join("") + edit.lines.join("");
        at = edit.to;
      }
      if (own.length > 0) results.add(result + base.slice(at, to).join(""));
    }
    hasClash ||= results.size > 1;
    text += base.slice(done, from).join("") + [...results].join("");
    done = to;
  }
  text += base.slice(done).join("");
  return { text: text.endsWith(lineEnd) ? text.slice(0, -lineEnd.length) : text, hasClash };
}

function editsOf(base: readonly string[], lines: readonly string[], side: number): Edit[] {
  const codes = new Map(
    [...new Set([...base, ...lines])].map((line, code) => [line, String.fromCharCode(code)]),
  );
  if (codes.size > LINE_COUNT_MAX) return [{ side, from: 0, to: base.length, lines }];
  const encode = (text: readonly string[]): string => text.map((line) => codes.get(line)).join("");
  return diff(encode(base), encode(lines), { timeout: 500 }).map(({ fromA, toA, fromB, toB }) => ({
    side,
    from: fromA,
    to: toA,
    lines: lines.slice(fromB, toB),
  }));
}

/** Edits that start at the same line overlap too, because the order of their new lines is unknown. */
function overlapping(edits: readonly Edit[]): Edit[][] {
  const groups: Edit[][] = [];
  let end = 0;
  for (const edit of edits.toSorted((a, b) => a.from - b.from)) {
    const last = groups.at(-1);
    if (last !== undefined && (edit.from < end || edit.from === last.at(-1)!.from)) last.push(edit);
    else groups.push([edit]);
    end = Math.max(end, edit.to);
  }
  return groups;
}
