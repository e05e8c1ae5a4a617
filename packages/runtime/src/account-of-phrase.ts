/** Lets the command find the account of a phrase in a backup without loading a node. This entry is not published. */
export { isAccountOfPhrase } from "@lattice/node/internal/account";
