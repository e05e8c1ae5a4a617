import { system } from "@lattice/system";
import { defaultDataDirectory } from "./data-directory.ts";

/** The command that prints a link to a node's page. It is for another shell, which may lack the node's `LATTICE_DATA`. */
export function linkCommand(dataDirectory: string): string {
  const isDefault = dataDirectory === defaultDataDirectory({ ...process.env, LATTICE_DATA: "" });
  return `lattice node link${isDefault ? "" : ` --data ${system.quote(dataDirectory)}`}`;
}
