/** The one check of a peer's release, for sessions and joins. */
import { isTooOld, PREVIOUS_RELEASE } from "@lattice/model/internal/version";

const VERSION_FORM = /^\d[\w.+-]{0,31}$/;
/** Pages of release 0.6 name no version, and neither do its joins. Their level is all that shows their age. */
const PREVIOUS_LEVEL = 4;

/** What a peer says about itself in its hello, or in its request to join. */
interface Introduction {
  readonly software?: string | undefined;
  readonly level: number;
}

/** Returns why the peer must be updated first, or undefined if it may talk to this node. */
export function mustUpdate(peer: Introduction): string | undefined {
  const version = versionOf(peer);
  if (version === undefined ? peer.level >= PREVIOUS_LEVEL : !isTooOld(version)) return undefined;
  const software = version === undefined ? "an old Lattice" : `Lattice ${version}`;
  return `it runs ${software}, and syncs again after an update to ${PREVIOUS_RELEASE} or later`;
}

/** People read this text, so anything but a version is dropped. */
export function versionOf({ software = "" }: Introduction): string | undefined {
  return VERSION_FORM.test(software) ? software : undefined;
}
