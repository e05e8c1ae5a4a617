/** What the command needs to find an account in a backup. This entry is not published and promises nothing. */
export { isAccountOfPhrase } from "./features/membership/account/account-genesis.ts";
