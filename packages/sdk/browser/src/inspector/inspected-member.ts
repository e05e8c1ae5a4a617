/** Replaces member.ts under the condition `@lattice/inspector`. This member also answers the calls of a node's page. */
import { nodeHandlers } from "@lattice/api/internal/node-handlers";
import { Node } from "@lattice/node";
import { callStream, callUnary, type AnyServiceHandlers } from "@lattice/rpc/serving";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";
import { startMember as startPlain, type Member, type MemberOptions } from "../member/member.ts";

export interface InspectorCall {
  readonly service: string;
  readonly method: string;
  readonly request: Uint8Array;
}

export async function startMember(options: MemberOptions): Promise<Member> {
  const member = await startPlain(options, Node);
  const { node, store, dynamic } = nodeHandlers(member.node as Node, {
    dataDirectory: "",
    version: "",
    pid: 0,
  });
  const decode = (call: InspectorCall): [AnyServiceHandlers, MethodInfo, object] => {
    const handlers = [node, store, dynamic].find(({ service }) => service.typeName === call.service)!;
    const method = handlers.service.methods.find(({ name }) => name === call.method)!;
    return [handlers, method, method.I.fromBinary(call.request) as object];
  };
  const more = {
    async inspect(call: InspectorCall, signal: AbortSignal): Promise<Uint8Array> {
      const [handlers, method, request] = decode(call);
      return method.O.toBinary(await callUnary(handlers, method, request, { signal }));
    },
    async *inspectStream(call: InspectorCall, signal: AbortSignal): AsyncIterable<Uint8Array> {
      const [handlers, method, request] = decode(call);
      for await (const reply of callStream(handlers, method, request, { signal }))
        yield method.O.toBinary(reply);
    },
  };
  return { ...member, handlers: { ...member.handlers, ...more } };
}
