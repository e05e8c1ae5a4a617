/** What `core:rows` needs to store documents, without Yjs. It is not published and promises nothing. */
export { apply, applyCut } from "./apply.ts";
export type { DocumentOp } from "./gen/lattice/yjs/v1/yjs.ts";
export { holdPresence } from "./hold-presence.ts";
export { CUTS, keyOf, namesFrom, updateIds, UPDATES } from "./rows.ts";
export { PART_BYTES_MAX } from "./limits.ts";
