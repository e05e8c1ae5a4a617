/** Builds the request of a method. If it can carry a file, `@FILE` and `-` for its value are streamed. */
import type { FileRef } from "@lattice/model";
import type { FieldInfo } from "@protobuf-ts/runtime";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import type { ArgumentWords } from "../fields/arguments.ts";
import { fileFieldsOf, fileOf, soleFileFieldOf } from "../fields/file-field.ts";
import { parseRequest, type StoreMethod } from "../session/store-methods.ts";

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
  const sole = method.kind === "command" ? soleFileFieldOf(method.request) : undefined;
  if (sole !== undefined) return await buildWithFile(context, { method, given, field: sole });
  const fields = method.kind === "command" ? fileFieldsOf(method.request) : undefined;
  const words = [...given.words, ...(given.literal ?? [])];
  let deferred: string | undefined;
  const defers = (field: FieldInfo, word: string): boolean => {
    if (field !== fields?.value || (word !== "-" && !word.startsWith("@"))) return false;
    deferred = word;
    return true;
  };
  // Standard input can be read only once, so it is streamed only if no other field needs it.
  const streamsInput = fields !== undefined && isOnlyFor(fields.value, { method, given });
  const input = streamsInput ? undefined : await context.input(words);
  const request = parseRequest(method, given, {
    input,
    defers: (field, word) => (word !== "-" || streamsInput) && defers(field, word),
  });
  if (deferred !== undefined) {
    const { readContent } = await import("./read-content.ts");
    const content = await readContent(context, deferred).catch((error: unknown) => {
      throw error instanceof UsageError ? new UsageError(error.message, method.usage) : error;
    });
    Object.assign(request, content);
  }
  const file = fileOf(method.request, request);
  return { message: method.request.toBinary(request), files: file === undefined ? [] : [file] };
}

async function buildWithFile(
  context: Context,
  { method, given, field }: { method: StoreMethod; given: ArgumentWords; field: FieldInfo },
): Promise<BuiltRequest> {
  let source: string | undefined;
  const request = parseRequest(method, given, {
    defers: (each, word) => each === field && /^(@|-$)/.test(word) && Boolean((source = word)),
  });
  if (source !== undefined) {
    const { readFile } = await import("./read-content.ts");
    Object.assign(request["file"] as object, await readFile(context, source));
  }
  const file = request["file"] as FileRef | undefined;
  const files = file === undefined ? [] : [{ size: BigInt(file.size), hash: file.hash }];
  return { message: method.request.toBinary(request), files };
}

/** Whether `-` is the word of this field and of no other. It reads no file. */
function isOnlyFor(
  value: FieldInfo,
  { method, given }: { method: StoreMethod; given: ArgumentWords },
): boolean {
  const dashCount = [...given.words, ...(given.literal ?? [])].filter((word) =>
    /^(.*=)?-$/s.test(word),
  ).length;
  if (dashCount !== 1) return false;
  let isDash = false;
  const defers = (field: FieldInfo, word: string): boolean => {
    isDash ||= field === value && word === "-";
    return true;
  };
  parseRequest(method, given, { input: new Uint8Array(), defers });
  return isDash;
}
