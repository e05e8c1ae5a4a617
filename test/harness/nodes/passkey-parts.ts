/** Parts of a node that the tests of apps need, to search for a secret and to act as a thief. */
export {
  passkeyBoxes,
  writeBox,
} from "../../../packages/node/src/features/membership/passkeys/stored-boxes.ts";
export { entropyOfPhrase } from "../../../packages/node/src/features/membership/people/phrase/phrase.ts";
