/**
 * The programs of the previous release, and the data of all releases.
 *
 *     const old = await startNode({ isPrevious: true });
 *     unpackReleasedData("0.4", temporaryDirectory());
 */
export { previousCommand, previousPackages } from "./installed.ts";
export { PREVIOUS_RELEASE } from "./previous-release.ts";
export { RELEASES, releasesFrom, unpackReleasedData, type Release } from "./released-data.ts";
