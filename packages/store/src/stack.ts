/** Lets our store types that depend only on this package tell a full stack from a bad write. */
export { assertStackFor, isStackOverflow } from "@lattice/model/errors";
