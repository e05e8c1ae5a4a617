/** For cluster members of release 0.1, which report no release, and of release 0.2, which calls itself 0.1.0. */
import type { etcdserverpb } from "@lattice/etcd-proto";

/** It has no name, because a member of etcd reports no release either. */
const UNREPORTED = { name: "", supportedVersion: 1, clusterVersion: 1 };

export function releaseOf({ release = UNREPORTED }: etcdserverpb.StatusResponse): etcdserverpb.MemberRelease {
  return release.name === "0.1.0" ? { ...release, name: "0.2" } : release;
}
