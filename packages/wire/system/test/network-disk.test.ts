import { readFileSync, statSync } from "node:fs";
import { expect, it } from "vitest";
import { bsdNetworkDisk } from "../src/posix/bsd-mounts.ts";
import { mountType } from "../src/linux/network-disk.ts";

const MOUNTS = `22 1 254:0 / / rw,relatime - ext4 /dev/vda rw,discard
64 22 0:52 / /mnt/with\\040-\\040dash rw,nosuid,nodev shared:31 - fuse.sshfs ada@server:/home rw,user_id=0
65 22 0:308 / /mnt/far rw - fuse.rclone far: rw,user_id=0
`;

it("the type of a mount is found by its device number", () => {
  expect(mountType(MOUNTS, 254 << 8)).toBe("ext4");
  expect(mountType(MOUNTS, 52)).toBe("fuse.sshfs");
  expect(mountType(MOUNTS, (1 << 20) | 52)).toBe("fuse.rclone");
  expect(mountType(MOUNTS, 53)).toBeUndefined();
});

if (process.platform === "linux")
  it("device numbers are decoded as Linux encodes them", () => {
    const mounts = readFileSync("/proc/self/mountinfo", "utf8");
    expect(mountType(mounts, statSync("/proc").dev)).toBe("proc");
  });

const MACOS = `/dev/disk3s1s1 on / (apfs, sealed, local, read-only, journaled)
/dev/disk3s5 on /System/Volumes/Data (apfs, local, journaled, nobrowse, protect)
map auto_home on /System/Volumes/Data/home (autofs, automounted, nobrowse)
server:/export/ada on /System/Volumes/Data/home/ada (nfs, nodev, nosuid, automounted, nobrowse)
//ada@nas._smb._tcp.local/Team%20files on /Volumes/Work on files (old) (smbfs, nodev, nosuid, mounted by ada)
//ada@nas/Time on /Volumes/Time (afpfs, nodev, nosuid, mounted by ada)
/dev/disk5s1 on /Volumes/Time/image (hfs, local, nodev, nosuid, journaled)
/dev/disk6s1 on /Volumes/Timeline (exfat, local, nodev, nosuid, noowners)
https://example.org/dav/ on /Volumes/dav (webdav, nodev, noexec, nosuid, mounted by ada)
ada@server:/home/ada on /Users/ada/far (macfuse, nodev, nosuid, synchronous, mounted by ada)
gocryptfs@macfuse0 on /Users/ada/secret (macfuse, nodev, nosuid, synchronous, mounted by ada)
`;

it.each([
  ["/Users/ada/Library/Application Support/lattice", undefined],
  ["/System/Volumes/Data/home/ada/lattice", "NFS"],
  ["/home/ada", "NFS"],
  ["/Volumes/Work on files (old)/lattice", "SMB"],
  ["/Volumes/Time", "AFP"],
  ["/Volumes/Time/image/lattice", undefined],
  ["/Volumes/Timeline/lattice", undefined],
  ["/Volumes/dav/lattice", "WebDAV"],
  ["/System/Volumes/Data/Users/ada/far/lattice", "remote FUSE"],
  ["/Users/ada/secret/lattice", undefined],
])("on macOS, %s is on the network disk %s", (path, name) => {
  expect(bsdNetworkDisk(MACOS, path)).toBe(name);
});

const FREEBSD = `zroot/ROOT/default on / (zfs, local, noatime, nfsv4acls)
/dev/ada1p1 on /srv (ufs, NFS exported, local, soft-updates)
/dev/ada2p1 on /data (ufs, local)
server:/data on /data (nfs)
/dev/fuse on /mnt/far (fusefs.sshfs)
/dev/fuse on /mnt/ntfs (fusefs)
`;

it.each([
  ["/var/db/lattice", undefined],
  ["/srv/lattice", undefined],
  ["/data/lattice", "NFS"],
  ["/mnt/far", "remote FUSE"],
  ["/mnt/ntfs/lattice", undefined],
])("on FreeBSD, %s is on the network disk %s", (path, name) => {
  expect(bsdNetworkDisk(FREEBSD, path)).toBe(name);
});

it("a list of mounts that cannot be read refuses nothing", () => {
  for (const mounts of ["", "mount: permission denied\n"])
    expect(bsdNetworkDisk(mounts, "/data")).toBeUndefined();
});
