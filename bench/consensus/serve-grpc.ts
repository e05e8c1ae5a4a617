/**
 * A gRPC server for benchmarks: `serve-grpc.ts own|native|grpc-js`. It answers every call with a response as
 * small as etcd's for a put. It reports its port and, on request, its CPU time in microseconds.
 */
import grpc from "@grpc/grpc-js";
import { openFront, openNativeFront, type Method } from "@lattice/grpc-front";

const PATH = "/etcdserverpb.KV/Put";
const LATER = "/etcdserverpb.KV/PutLater";
const response = Buffer.alloc(28, 1);
const host = "127.0.0.1";

process.send!(await open(process.argv[2]));
process.on("message", () => {
  const { user, system } = process.cpuUsage();
  process.send!(user + system);
});

async function open(kind: string | undefined): Promise<number> {
  if (kind === "grpc-js") return openGrpcJs();
  const methods = new Map<string, Method>([
    [PATH, { kind: "unary", handle: () => response }],
    // Answers later, like a call that waits for a disk or another member.
    [LATER, { kind: "unary", handle: () => new Promise((resolve) => setImmediate(resolve, response)) }],
  ]);
  const front = await (kind === "own" ? openFront : openNativeFront)({ methods, host, port: 0 });
  return front.port;
}

function openGrpcJs(): Promise<number> {
  const method = (path: string) => ({
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: (bytes: Buffer) => bytes,
    requestDeserialize: (bytes: Buffer) => bytes,
    responseSerialize: (bytes: Buffer) => bytes,
    responseDeserialize: (bytes: Buffer) => bytes,
  });
  const server = new grpc.Server();
  const put: grpc.handleUnaryCall<Buffer, Buffer> = (_, answer) => answer(null, response);
  const putLater: grpc.handleUnaryCall<Buffer, Buffer> = (_, answer) => setImmediate(answer, null, response);
  server.addService({ put: method(PATH), putLater: method(LATER) }, { put, putLater });
  return new Promise((resolve, reject) => {
    server.bindAsync(`${host}:0`, grpc.ServerCredentials.createInsecure(), (error, port) => {
      if (error) reject(error);
      else resolve(port);
    });
  });
}
