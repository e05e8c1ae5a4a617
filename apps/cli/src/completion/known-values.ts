/** Completes values that exist in a store. An option of the field says which method lists them. */
import { isRepeated, valueOf } from "@lattice/rpc/reflecting";
import type { daemon } from "@lattice/proto";
import type { Candidate } from "./candidate.ts";
import { bytesOfWord } from "../fields/bytes.ts";
import { parseValue } from "../fields/value.ts";
import { type MessageType } from "../fields/message.ts";
import { wordOfBytes } from "../fields/words.ts";
import { escapeText } from "../print/text.ts";
import type { Session } from "../session/session.ts";
import { storeKey } from "../session/store-key.ts";
import { ScalarType } from "@protobuf-ts/runtime";

const COUNT_MAX = 200;
const WITHIN_MS = 2_000;

interface Wanted {
  readonly store: daemon.Store;
  /** "METHOD REQUEST_FIELD REPLY_FIELD.FIELD…"; see options.proto. */
  readonly option: string;
  readonly typed: string;
  /** The fields of the request that are already typed, by name. */
  readonly given?: ReadonlyMap<string, string> | undefined;
}

/** Returns nothing on errors, because completion must not disturb the user. */
export async function knownValues(session: Session, wanted: Wanted): Promise<readonly Candidate[]> {
  try {
    return await askForValues(session, wanted);
  } catch {
    return [];
  }
}

async function askForValues(
  session: Session,
  { store, option, typed, given }: Wanted,
): Promise<readonly Candidate[]> {
  const [rpc, prefixField, path = ""] = option.split(" ");
  const signal = AbortSignal.timeout(WITHIN_MS);
  const methods = await session.methodsOf(store, signal);
  const method = [...methods.values()].find((each) => each.rpc === rpc && each.kind === "query");
  const field = method?.request.fields.find(({ name }) => name === prefixField);
  if (method === undefined || (field?.kind !== "scalar" && prefixField !== "-")) return [];
  const message = method.request.create();
  for (const each of method.request.fields)
    if (given?.has(each.name) === true && !isRepeated(each))
      message[each.localName] = parseValue(each, given.get(each.name)!);
  if (field?.kind === "scalar")
    message[field.localName] = field.T === ScalarType.BYTES ? bytesOfWord(typed, field.name) : typed;
  if (method.request.fields.some(({ name }) => name === "limit")) message["limit"] = COUNT_MAX;
  const call = { store: storeKey(store), method: method.rpc, message: method.request.toBinary(message) };
  const reply = await (await session.client()).dynamic.call(call, { signal });
  const values = follow(method.reply, [method.reply.fromBinary(reply.message)], path.split("."));
  return values.flatMap((value) => {
    if (typeof value === "string") return escapeText(value) === value ? [{ word: value, help: "" }] : [];
    return value instanceof Uint8Array ? [{ word: wordOfBytes(value), help: "" }] : [];
  });
}

function follow(
  type: MessageType,
  messages: readonly object[],
  [name, ...rest]: readonly string[],
): unknown[] {
  const field = type.fields.find((each) => each.name === name);
  if (field === undefined) return [];
  const values = messages.map((message) => valueOf(message, field)).flat();
  if (rest.length === 0) return values;
  return field.kind === "message" ? follow(field.T(), values as object[], rest) : [];
}
