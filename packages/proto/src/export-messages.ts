/** The messages in the frames of an export file, which may come from anywhere. */
import type { IMessageType } from "@protobuf-ts/runtime";
import { binaryExcess } from "./bounds/binary-excess.ts";
import { ExportBatch, ExportHeader } from "./gen/lattice/daemon/v1/daemon.ts";

interface Codec<Message> {
  encode(message: Message): Uint8Array;
  decode(payload: Uint8Array): Message;
}

export const EXPORT_MESSAGES: { readonly header: Codec<ExportHeader>; readonly batch: Codec<ExportBatch> } = {
  header: /* @__PURE__ */ codecOf(ExportHeader),
  batch: /* @__PURE__ */ codecOf(ExportBatch),
};

function codecOf<Message extends object>(type: IMessageType<Message>): Codec<Message> {
  return {
    encode: (message) => type.toBinary(message),
    decode(payload) {
      const excess = binaryExcess(type, payload);
      if (excess !== undefined) throw new RangeError(excess);
      return type.fromBinary(payload, { readUnknownField: false });
    },
  };
}
