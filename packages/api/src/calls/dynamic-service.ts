/** Implements `DynamicStoreService`, which calls the methods of any store type by reflection. */
import { ownRole } from "@lattice/kernel";
import type { Node } from "@lattice/node";
import { daemon, DynamicStoreServiceClient } from "@lattice/proto";
import { mayCall, neededRole } from "@lattice/store";
import type { ServiceHandlers } from "@lattice/rpc";
import { describeService, SUMMARY_OPTION } from "@lattice/rpc/describing";
import { implementService } from "@lattice/rpc/serving";
import { call, subscribe } from "./call-handlers.ts";

const { Method_Kind: Kind } = daemon;

const KINDS = { command: Kind.COMMAND, query: Kind.QUERY, stream: Kind.STREAM } as const;

export function dynamicStoreService(node: Node): ServiceHandlers<DynamicStoreServiceClient> {
  return implementService(DynamicStoreServiceClient, {
    describe: async ({ store }) => {
      const opened = node.open(store);
      const { type } = opened;
      return {
        descriptors: describeService(type.service),
        service: type.service.typeName,
        methods: [...type.methods.values()].map((method) => ({
          name: method.info.name,
          kind: KINDS[method.kind],
          summary: (method.info.options[SUMMARY_OPTION] as string | undefined) ?? "",
          role: neededRole(method),
          denied: !mayCall(ownRole(opened), method),
        })),
        explains: type.explain !== undefined,
      };
    },
    call: (request, { signal }) => call(node, request, signal),
    subscribe: (request, { signal }) => subscribe(node, request, signal),
  });
}
