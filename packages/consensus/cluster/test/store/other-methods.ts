import { NodeService } from "@lattice/proto";

/** Empty handlers for the methods that a test type has borrowed with the service of a node, but does not use. */
export const otherQueries: Record<string, () => object> = Object.fromEntries(
  NodeService.methods
    .filter(
      ({ serverStreaming, localName }) => !serverStreaming && !["setName", "getStatus"].includes(localName),
    )
    .map(({ localName }) => [localName, () => ({})]),
);
