import { checkOptions, kindOf, LatticeError } from "@lattice/model";
import { parseAddresses } from "@lattice/net";
import { isStoreType } from "@lattice/store";
import type { RuntimeOptions } from "./open-runtime.ts";

/** Throws `invalid-argument` before anything is created. The addresses to listen on are checked when they are used. */
export function checkRuntimeOptions(options: RuntimeOptions): void {
  checkOptions("openRuntime", options, {
    dataDirectory: "string",
    listen: "array?",
    announce: "array?",
    discovery: "boolean?",
    portMapping: "boolean?",
    relayQuotaBytes: "number?",
    types: "array?",
    typeModules: "array?",
    opensChildrenLater: "boolean?",
    serve: "boolean?",
    web: "object?",
    log: "function?",
  });
  for (const address of options.listen ?? [])
    if (typeof address?.host !== "string")
      throw new LatticeError(
        "invalid-argument",
        `openRuntime: listen must contain objects such as { host: "127.0.0.1" }, not ${kindOf(address)}`,
      );
  for (const address of options.announce ?? [])
    parseAddresses(typeof address === "string" ? address : kindOf(address), 1);
  if (!((options.relayQuotaBytes ?? 0) >= 0))
    throw new LatticeError("invalid-argument", "openRuntime: relayQuotaBytes must be 0 or more");
  for (const type of options.types ?? [])
    if (!isStoreType(type))
      throw new LatticeError(
        "invalid-argument",
        `openRuntime: types must contain store types, not ${kindOf(type)}; to load modules, use typeModules`,
      );
}
