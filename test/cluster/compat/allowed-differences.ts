/** Answers that may differ from those of etcd 3.4. */
import type { AllowedDifference } from "./compare.ts";

const HEADER = /"header":\{[^{}]*\}[,}]|^\{\}$|^\{|\}$/gm;
const NO_HEADER = "etcd omits the header here; Lattice always sends it";
const NEWER = "like etcd 3.5 and later";

export const allowedDifferences: readonly AllowedDifference[] = [
  {
    script: "maintenance",
    asked: /^etcdctl snapshot status/,
    reason: "the count of keys includes etcd's rows about members, which Lattice leaves out",
  },
  { script: "maintenance", asked: /^etcdctl alarm list -w json/, reason: NO_HEADER, except: HEADER },
  {
    script: "probe-keys",
    asked: /"sortOrder":9/,
    reason: `an invalid sort order is rejected, ${NEWER}`,
  },
  {
    script: "probe-watch",
    asked: /"startRevision":"5".*message 2/,
    reason:
      "a watch from the compacted revision still gets a deletion at that revision; etcd loses it (etcd issue 19179)",
  },
  {
    script: "probe-cluster",
    asked: /Maintenance\/(Alarm|MoveLeader|Defragment)/,
    reason: NO_HEADER,
    except: HEADER,
  },
  {
    script: "probe-cluster",
    asked: /HashKV/,
    reason: `the answer includes the revision of the hash, ${NEWER}`,
    except: /,"hashRevision":"\d+"/g,
  },
  {
    script: "probe-cluster",
    asked: /^nonsense/,
    reason: "a path without a method returns `unimplemented`, like newer versions of gRPC",
    except: /error \d+/g,
  },
  { script: "probe-auth", asked: /Maintenance\/Alarm/, reason: NO_HEADER, except: HEADER },
  {
    script: "probe-auth",
    asked: /Maintenance\/Status/,
    reason: "a member also reports its release and the cluster version",
    except: /,"release":\{[^{}]*\}/g,
  },
  {
    script: "probe-auth",
    asked: /MemberAdd/,
    reason: "permissions are checked before the arguments",
  },
];
