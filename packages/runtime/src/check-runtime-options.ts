import { checkOptions, kindOf, LatticeError } from "@lattice/model";
import { BROWSER_CARRIERS, isForBrowsers, parseAnnounced } from "@lattice/net";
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
  checkBrowsers(options);
  if (!((options.relayQuotaBytes ?? 0) >= 0))
    throw new LatticeError("invalid-argument", "openRuntime: relayQuotaBytes must be 0 or more");
  for (const type of options.types ?? [])
    if (!isStoreType(type))
      throw new LatticeError(
        "invalid-argument",
        `openRuntime: types must contain store types, not ${kindOf(type)}; to load modules, use typeModules`,
      );
}

function checkBrowsers({ announce = [], browsers = false }: RuntimeOptions): void {
  const announced = announce.flatMap((address) =>
    parseAnnounced(typeof address === "string" ? address : kindOf(address), 1),
  );
  if (browsers === false && announced.some(isForBrowsers))
    throw new LatticeError(
      "invalid-argument",
      "the node announces an address for pages, but does not listen for them; add --browsers",
    );
  if (typeof browsers === "boolean") return;
  checkOptions("openRuntime: browsers", browsers, { port: "number?", carriers: "array?" });
  const { port = 1, carriers = [] } = browsers;
  if (!Number.isInteger(port) || port < 1 || port > 65_534)
    throw new LatticeError("invalid-argument", "openRuntime: browsers.port must be from 1 to 65534");
  if (!carriers.every((carrier) => BROWSER_CARRIERS.includes(carrier)))
    throw new LatticeError(
      "invalid-argument",
      `openRuntime: browsers.carriers may contain ${BROWSER_CARRIERS.join(", ")}`,
    );
}
