/** Recognizes messages that carry either a value or a file: `bytes value` beside `file { size, hash }` (docs/files.md). */
import { isBytes, isRepeated } from "@lattice/api/reflecting";
import { sizeText, toHex, type FileRef } from "@lattice/model";
import type { FieldInfo } from "@protobuf-ts/runtime";
import type { MessageType } from "./message.ts";

const SHORT_HEX_DIGITS = 8;

export interface FileFields {
  readonly value: FieldInfo;
  readonly file: FieldInfo;
}

export function fileFieldsOf({ fields }: Pick<MessageType, "fields">): FileFields | undefined {
  const file = fields.find((field) => field.name === "file" && !isRepeated(field));
  const value = fields.find((field) => field.name === "value" && isBytes(field) && !isRepeated(field));
  if (file?.kind !== "message" || value === undefined) return undefined;
  const names = file.T().fields.map(({ name }) => name);
  return names.includes("size") && names.includes("hash") ? { value, file } : undefined;
}

/** Undefined if the message has an ordinary value. */
export function fileOf(type: Pick<MessageType, "fields">, message: object): FileRef | undefined {
  const { file } = fileFieldsOf(type) === undefined ? {} : (message as { file?: FileRef });
  return file && { size: BigInt(file.size), hash: file.hash };
}

export function fileText({ size, hash }: FileRef): string {
  return `(file ${toHex(hash).slice(0, SHORT_HEX_DIGITS)}, ${sizeText(size)})`;
}
