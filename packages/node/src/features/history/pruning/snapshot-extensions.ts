/** Adds the frames for snapshots to a session, and finds that extension again when a switch needs to fetch one. */
import {
  SnapshotExtension,
  type ArchiveServer,
  type SessionExtension,
  type SessionPort,
} from "@lattice/sync";

const extensions = new WeakMap<SessionPort, SnapshotExtension>();

/** Lets a session of a store with a window send and fetch snapshots. */
export function extendWithSnapshots(session: SessionPort, serveArchive: ArchiveServer): SessionExtension[] {
  if (session.store.history.windowMs === undefined) return [];
  const extension = new SnapshotExtension(session, serveArchive);
  extensions.set(session, extension);
  return [extension];
}

export function snapshotsOf(session: SessionPort): SnapshotExtension {
  return extensions.get(session)!;
}
