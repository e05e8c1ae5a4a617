/** Translates a request from JSON to protobuf. As in etcd, unknown fields are ignored. */
import { GrpcCode, GrpcError } from "@lattice/grpc-front";
import type { IMessageType, JsonValue } from "@protobuf-ts/runtime";

/** Throws `GrpcError`. */
export function requestFromJson(type: IMessageType<object>, text: string): Uint8Array {
  try {
    const json = JSON.parse(text, /\d{16}/.test(text) ? keepDigits : undefined) as JsonValue;
    return type.toBinary(type.fromJson(json, { ignoreUnknownFields: true }));
  } catch (error) {
    throw new GrpcError(GrpcCode.INVALID_ARGUMENT, `invalid request: ${(error as Error).message}`);
  }
}

/** Clients send ids of leases and members as numbers, which a double would round. */
function keepDigits(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === "number" && !Number.isSafeInteger(value) ? context?.source : value;
}
