/** The flag `--encrypt` of the commands that make a store. */
import type { Flag } from "../line/flags.ts";

export const ENCRYPT_FLAG: Flag = {
  name: "encrypt",
  help: "encrypt the new root store and its children, so that a keeper can hold them",
};
