import { utf8 } from "@lattice/model";
import { NAME_BYTES_MAX } from "./limits.ts";

export function isNameTooLong(name: string): boolean {
  return utf8(name).length > NAME_BYTES_MAX;
}
