/**
 * Errors of the gateway. etcd 3.6 has dropped fields that older clients read, patroni among them, so these bodies have
 * the fields of all versions.
 */
import { GrpcCode, type Status } from "@lattice/grpc-front";
import { JSON_HEADERS, type Reply } from "../reply.ts";

type HttpStatus = readonly [code: number, text: string];

const BAD_REQUEST: HttpStatus = [400, "Bad Request"];
const CONFLICT: HttpStatus = [409, "Conflict"];
const INTERNAL: HttpStatus = [500, "Internal Server Error"];

const HTTP_STATUSES: Readonly<Partial<Record<GrpcCode, HttpStatus>>> = {
  [GrpcCode.CANCELLED]: [499, ""],
  [GrpcCode.INVALID_ARGUMENT]: BAD_REQUEST,
  [GrpcCode.DEADLINE_EXCEEDED]: [504, "Gateway Timeout"],
  [GrpcCode.NOT_FOUND]: [404, "Not Found"],
  [GrpcCode.ALREADY_EXISTS]: CONFLICT,
  [GrpcCode.PERMISSION_DENIED]: [403, "Forbidden"],
  [GrpcCode.RESOURCE_EXHAUSTED]: [429, "Too Many Requests"],
  [GrpcCode.FAILED_PRECONDITION]: BAD_REQUEST,
  [GrpcCode.ABORTED]: CONFLICT,
  [GrpcCode.OUT_OF_RANGE]: BAD_REQUEST,
  [GrpcCode.UNIMPLEMENTED]: [501, "Not Implemented"],
  [GrpcCode.UNAVAILABLE]: [503, "Service Unavailable"],
  [GrpcCode.UNAUTHENTICATED]: [401, "Unauthorized"],
};

export function errorReply({ code, message }: Status): Reply {
  const [status] = HTTP_STATUSES[code] ?? INTERNAL;
  return { status, headers: JSON_HEADERS, body: JSON.stringify({ error: message, code, message }) };
}

/** The last line of a stream. Its HTTP status applies only if it is also the first. */
export function streamErrorReply({ code, message }: Status): Reply {
  const [status, text] = HTTP_STATUSES[code] ?? INTERNAL;
  const error = { grpc_code: code, http_code: status, message, http_status: text, code };
  return { status, headers: JSON_HEADERS, body: `${JSON.stringify({ error })}\n` };
}
