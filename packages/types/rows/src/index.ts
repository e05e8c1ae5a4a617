/** The main entry of `@lattice/rows`: the store type `core:rows` for programs that run a node, and all that the client entry has. */
export * from "./client.ts";
export { rows } from "./rows.ts";
