export { openClusterClient, type ClusterClient, type ClusterClientOptions } from "./cluster-client.ts";
export { openClusterView } from "./cluster-view.ts";
export type { ClientTls } from "./connection.ts";
export { openLatticeClient } from "./lattice-client.ts";
export { mayLogInAt } from "./share-token.ts";
export { TrailingChecksum } from "./trailing-checksum.ts";
