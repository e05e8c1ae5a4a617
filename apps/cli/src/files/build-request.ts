/** Builds the request of a method. If it can carry a file, `@FILE` and `-` for its value are streamed. */
import type { FileRef } from "@lattice/model";
import { elementOf, isBytes } from "@lattice/rpc/reflecting";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { matchWords, messageOf, type ArgumentWords, type FieldWord } from "../fields/arguments.ts";
import { fileFieldsOf, fileOf, soleFileFieldOf } from "../fields/file-field.ts";
import { decodeResume, type Resumable } from "../fields/resume-word.ts";
import { jsonFieldsOf, needsJsonFields } from "../session/json-fields.ts";
import { isResumable, type StoreMethod } from "../session/store-methods.ts";
import { readInput } from "./read-input.ts";

export interface BuiltRequest {
  readonly message: Uint8Array;
  /** The files that it names. */
  readonly files: readonly FileRef[];
}

export async function buildRequest(
  context: Context,
  method: StoreMethod,
  given: ArgumentWords,
): Promise<BuiltRequest> {
  const { request: type, kind } = method;
  const words = await fieldWords(context, method, given);
  const sole = kind === "command" ? soleFileFieldOf(type) : undefined;
  const streamed = streamedWord(method, words);
  const others = words.filter((each) => each !== streamed);
  const mayBeEmpty = kind !== "command";
  const input = others.some(readsInput) ? await readInput(context) : undefined;
  const request: { file?: FileRef } = withUsage(method, () => messageOf(type, others, { input, mayBeEmpty }));
  if (isResumable(method)) decodeResume(request as Resumable, words);
  if (streamed !== undefined) {
    const { readContent, readFile } = await import("./read-content.ts");
    if (sole?.kind === "message") request.file = sole.T().create(await readFile(context, streamed.word));
    else Object.assign(request, await readContent(context, streamed.word));
  }
  const file = sole === undefined ? fileOf(type, request) : request.file;
  const files = file === undefined ? [] : [{ size: BigInt(file.size), hash: file.hash }];
  return { message: type.toBinary(request), files };
}

async function fieldWords(
  context: Context,
  method: StoreMethod,
  given: ArgumentWords,
): Promise<readonly FieldWord[]> {
  const isComplete = method.kind === "command";
  const words = withUsage(method, () => matchWords(method.request, given, { isComplete }));
  if (!needsJsonFields(method, given)) return words;
  const jsonFields = await jsonFieldsOf(context, words);
  return withUsage(method, () => matchWords(method.request, given, { isComplete, jsonFields }));
}

/** Standard input can be read only once, so it is streamed only if no other field needs it. */
function streamedWord({ kind, request }: StoreMethod, words: readonly FieldWord[]): FieldWord | undefined {
  const content = kind === "command" ? (soleFileFieldOf(request) ?? fileFieldsOf(request)?.value) : undefined;
  const isInputFree = !words.some((each) => each.field !== content && readsInput(each));
  return words.find(
    ({ field, word }) => field === content && (word === "-" ? isInputFree : word.startsWith("@")),
  );
}

function readsInput({ field, word }: FieldWord): boolean {
  const value = field.kind === "map" ? word.slice(word.indexOf("=") + 1) : word;
  return value === "-" && isBytes(elementOf(field));
}

function withUsage<T>({ usage }: StoreMethod, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(error.message, usage) : error;
  }
}
