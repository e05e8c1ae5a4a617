/** Recognizes messages that carry either a value or a file: `bytes value` beside `file { size, hash }` (docs/use/files.md). */
import { isBytes, isRepeated } from "@lattice/rpc/reflecting";
import { sizeText, type FileRef } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { FieldInfo } from "@protobuf-ts/runtime";
import type { MessageType } from "./message.ts";

export interface FileFields {
  readonly value: FieldInfo;
  readonly file: FieldInfo;
}

export function fileFieldsOf({ fields }: Pick<MessageType, "fields">): FileFields | undefined {
  const file = fileFieldOf(fields);
  const value = fields.find((field) => field.name === "value" && isBytes(field) && !isRepeated(field));
  return file && value && { value, file };
}

/** Returns the file of a message that has no `value` beside it. Even small content must then be a file. */
export function soleFileFieldOf({ fields }: Pick<MessageType, "fields">): FieldInfo | undefined {
  return fields.some(({ name }) => name === "value") ? undefined : fileFieldOf(fields);
}

/** Whether a query's reply is content that can be saved. */
export function isContent(reply: Pick<MessageType, "fields">): boolean {
  return (
    fileFieldsOf(reply) !== undefined || (reply.fields.length === 1 && soleFileFieldOf(reply) !== undefined)
  );
}

function fileFieldOf(fields: readonly FieldInfo[]): FieldInfo | undefined {
  const file = fields.find((field) => field.name === "file" && !isRepeated(field));
  const names = file?.kind === "message" ? file.T().fields.map(({ name }) => name) : [];
  return names.includes("size") && names.includes("hash") ? file : undefined;
}

/** Undefined if the message has an ordinary value. */
export function fileOf(type: Pick<MessageType, "fields">, message: object): FileRef | undefined {
  const { file } = isContent(type) ? (message as { file?: FileRef }) : {};
  return file && { size: BigInt(file.size), hash: file.hash };
}

export function fileText({ size, hash }: FileRef): string {
  return `(file ${shortForm(hash)}, ${sizeText(size)})`;
}
