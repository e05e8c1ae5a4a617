/** Translates a request from JSON to protobuf. As in etcd, unknown fields are ignored. */
import { GrpcCode, GrpcError } from "@lattice/grpc-front";
import { jsonExcess, messageFromJson } from "@lattice/proto";
import type { IMessageType, JsonValue } from "@protobuf-ts/runtime";
import { elementsMaxOf, refuseExcess } from "../../wire/request-bounds.ts";

/** Throws `GrpcError`. */
export function requestFromJson(type: IMessageType<object>, text: string, txnOpsMax?: number): Uint8Array {
  refuseExcess(type, jsonExcess(text, elementsMaxOf(type, txnOpsMax)));
  try {
    const json = JSON.parse(text, /\d{16}/.test(text) ? keepDigits : undefined) as JsonValue;
    return type.toBinary(messageFromJson(type, json, { ignoreUnknownFields: true }));
  } catch (error) {
    throw new GrpcError(GrpcCode.INVALID_ARGUMENT, `invalid request: ${(error as Error).message}`);
  }
}

/** Clients send ids of leases and members as numbers, which a double would round. */
function keepDigits(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === "number" && !Number.isSafeInteger(value) ? context?.source : value;
}
