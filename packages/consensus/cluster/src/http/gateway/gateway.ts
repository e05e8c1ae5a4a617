/** etcd's JSON gateway: a POST below `/v3/` calls a gRPC method of this member, with the same checks. */
import { GrpcCode, parseGrpcTimeout, type HttpExchange, type Method } from "@lattice/grpc-front";
import { reply } from "../reply.ts";
import { errorReply } from "./error-reply.ts";
import { GatewayCall } from "./gateway-call.ts";
import { RequestReader } from "./request-reader.ts";
import { methodInfoOf, ROUTES } from "./routes.ts";

export interface GatewayOptions {
  readonly methods: ReadonlyMap<string, Method>;
  /** The limit of a request in protobuf. */
  readonly requestBytesMax: number;
  readonly txnOpsMax?: number | undefined;
  /** A request was refused because too many large ones are arriving. */
  readonly onFull: () => void;
}

export class Gateway {
  readonly #methods: ReadonlyMap<string, Method>;
  readonly #reader: RequestReader;

  constructor({ methods, requestBytesMax, txnOpsMax, onFull }: GatewayOptions) {
    this.#methods = methods;
    this.#reader = new RequestReader({ requestBytesMax, txnOpsMax, onFull });
  }

  /** `route` is the path after `/v3/`. */
  async serve(exchange: HttpExchange, route: string): Promise<void> {
    const refuse = (code: GrpcCode, message: string): void => reply(exchange, errorReply({ code, message }));
    const path = ROUTES.get(route);
    if (path === undefined) return refuse(GrpcCode.NOT_FOUND, "Not Found");
    if (exchange.method !== "POST") return refuse(GrpcCode.UNIMPLEMENTED, "Method Not Allowed");
    const method = this.#methods.get(path);
    if (method === undefined) return refuse(GrpcCode.UNIMPLEMENTED, `unknown method ${path}`);
    const timeout = exchange.headers.get("grpc-timeout");
    const timeoutMs = timeout === undefined ? undefined : parseGrpcTimeout(timeout);
    if (typeof timeoutMs === "string")
      return refuse(GrpcCode.INVALID_ARGUMENT, `invalid grpc-timeout: ${timeout}`);
    const info = methodInfoOf(path)!;
    return new GatewayCall({ exchange, path, method, info, timeoutMs, reader: this.#reader }).run();
  }
}
