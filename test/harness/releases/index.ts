/**
 * The programs and the data of earlier releases.
 *
 *     const old = await startNode({ release: "0.4" });
 *     unpackReleasedData("0.4", temporaryDirectory());
 */
export { releasedCommand, releasedPackages, releasedPages } from "./installed.ts";
export { RELEASES, unpackReleasedData, type Release } from "./releases.ts";
