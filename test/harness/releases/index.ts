/**
 * The programs and the data of earlier releases.
 *
 *     const old = await startNode({ release: "0.4" });
 *     unpackReleasedData("0.4", temporaryDirectory());
 *     it.each(sampleOf(releasesFrom("0.2"), ["0.2"]))("syncs with release %s", syncsWith);
 */
export { releasedCommand, releasedPackages, releasedPages } from "./installed.ts";
export {
  isBefore,
  LATEST_RELEASE,
  RELEASES,
  releasesFrom,
  sampleOf,
  unpackReleasedData,
  type Release,
} from "./releases.ts";
