/** What a page needs to edit the documents of a node, without the store type. */
export { DocumentsClient } from "../gen/lattice/yjs/v1/yjs.client.ts";
export {
  LatticeProvider,
  type ProviderEvents,
  type ProviderOptions,
  type ProviderStatus,
} from "./lattice-provider.ts";
