export { documents } from "./documents.ts";
export { DocumentsClient } from "./gen/lattice/yjs/v1/yjs.client.ts";
export { LatticeProvider, type ProviderEvents, type ProviderOptions, type ProviderStatus } from "./provider/lattice-provider.ts";
