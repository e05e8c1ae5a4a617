import { LatticeError } from "@lattice/model";
import type * as code from "./files/index.ts";

export function loadFiles(): Promise<typeof code> {
  return import("./files/index.ts").catch((cause: unknown) => {
    throw new LatticeError(
      "unavailable",
      "cannot load the code for files: reload the page when it is online",
      { cause },
    );
  });
}
