import { isBytes, isRepeated } from "@lattice/rpc/reflecting";
import { isContent } from "../fields/file-field.ts";
import type { Flag } from "../line/flags.ts";
import type { StoreMethod } from "../session/store-methods.ts";

const OUTPUT_FLAGS: readonly Flag[] = [
  { name: "output", value: "FILE", help: "save the value to this file" },
  { name: "force", help: "replace the file if it exists" },
];

const LINES_FLAG: Flag = {
  name: "lines",
  help: "write each line of standard input, or of @FILE, by itself and as it arrives",
};

/** The flags of a command that takes nothing but `bytes content`. */
export function inputFlagsOf({ kind, request }: StoreMethod): readonly Flag[] {
  const [field, ...others] = request.fields;
  const isContentOnly =
    field?.name === "content" && isBytes(field) && !isRepeated(field) && others.length === 0;
  return kind === "command" && isContentOnly ? [LINES_FLAG] : [];
}

/** The flags of a query whose answer can be a file. Fields of the method keep their names. */
export function outputFlagsOf({ kind, request, reply }: StoreMethod): readonly Flag[] {
  const isTaken = request.fields.some((field) => OUTPUT_FLAGS.some(({ name }) => name === field.name));
  return kind === "query" && !isTaken && isContent(reply) ? OUTPUT_FLAGS : [];
}
