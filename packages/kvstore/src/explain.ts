import { readChoices } from "./registers/read-registers.ts";
import { readRegisters } from "./registers/register-tables.ts";
import type { Head } from "./registers/head.ts";
import { idHash, sizeText, toHex, utf8, type FileRef } from "@lattice/model";
import { SHORT_FORM_DIGITS, shortForm } from "@lattice/model/internal/short-form";
import type { Contest, ContestResolution, QueryContext } from "@lattice/store";
import { checkKey } from "./check-request.ts";
import type { KvOp } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "./kv-op.ts";
import { formatBytes } from "./format-bytes.ts";

const RULE =
  "a value wins over a delete that had not seen it. Among several values, the latest wins; if the times are " +
  "equal, the one with the greater author key";

export function explain(context: QueryContext<KvOp>, key: Uint8Array): Contest {
  checkKey(key);
  const heads = readChoices(readRegisters(context.read, KEYS), key);
  return {
    heads: heads.map(({ id, author, value, file }) => ({
      id,
      author,
      value: file === undefined ? value : utf8(`(${fileText(file)})`),
    })),
    rule: RULE,
    resolutions: heads.length < 2 ? [] : heads.map((head) => keep(key, head, heads)),
  };
}

function keep(key: Uint8Array, head: Head, heads: readonly Head[]): ContestResolution {
  const kept = head.file === undefined ? head.value && formatBytes(head.value) : `the ${fileText(head.file)}`;
  const text = `keep ${kept ?? "it deleted"}`;
  return { method: "resolve", request: { key, head: distinctPrefix(head, heads) }, text };
}

function fileText({ size, hash }: FileRef): string {
  return `file ${shortForm(hash)}, ${sizeText(size)}`;
}

/** The short form of a head's hash, with more digits if another head starts with the same ones. */
function distinctPrefix(head: Head, heads: readonly Head[]): string {
  const own = toHex(idHash(head.id));
  const others = heads.filter((each) => each !== head).map(({ id }) => toHex(idHash(id)));
  let digits = SHORT_FORM_DIGITS;
  while (others.some((other) => other.startsWith(own.slice(0, digits)))) digits++;
  return own.slice(0, digits);
}
