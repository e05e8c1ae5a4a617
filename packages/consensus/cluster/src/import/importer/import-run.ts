/** One attempt at an import that has begun: copy if necessary, follow, and switch. */
import { setTimeout as delay } from "node:timers/promises";
import { LatticeError, u64be } from "@lattice/model";
import { Phase, StagedRow_Kind as Kind, type Auth } from "../../gen/lattice/cluster/v1/import.ts";
import { encodeLease } from "../../restore/etcd-buckets.ts";
import { portions } from "../../restore/portions.ts";
import { CAUGHT_UP_MS, HASH_TRIES, QUICK_HASH_MS, ROUND_MS, STEP_BYTES_MAX } from "../limits.ts";
import { Follower } from "./follower.ts";
import type { ImportOptions } from "./import-options.ts";
import type { ImportParts } from "./import-parts.ts";

export class ImportRun {
  /** From then on the cluster may be serving, so etcd must not take writes again. */
  hasSentFinish = false;
  readonly #parts: ImportParts;
  readonly #options: Pick<ImportOptions, "switches" | "skipsHashCheck">;
  #sourceRevision = 0;

  constructor(parts: ImportParts, options: ImportOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  /** Resolves when the cluster has taken over. */
  async complete(): Promise<void> {
    const { source, target, tell, signal } = this.#parts;
    this.#sourceRevision = (await source.header()).revision;
    if (!(await this.#canContinue())) await this.#copy();
    await using follower = new Follower({
      source,
      target,
      signal,
      onStep: () => this.#tellProgress("following"),
    });
    await this.#catchUp(follower);
    tell({ kind: "caught-up", revision: target.revision });
    while (this.#options.switches !== true) {
      await delay(ROUND_MS, undefined, { signal });
      await target.requireOwn();
      await this.#round(follower);
    }
    await this.#switch(follower);
  }

  async #canContinue(): Promise<boolean> {
    const { source, target, tell } = this.#parts;
    if (target.state.phase !== Phase.FOLLOWING) return false;
    const { revision } = target;
    // The cluster may now have the only copy, so it is not erased without being asked.
    if (this.#sourceRevision < revision) {
      const text = `etcd has gone back to revision ${this.#sourceRevision}, and the cluster has ${revision}`;
      throw new LatticeError("failed-precondition", `${text}: to copy it again, end the import with --abort`);
    }
    if (!(await source.isCompacted(revision))) return true;
    tell({
      kind: "warning",
      text: `etcd has compacted what came after revision ${revision}, so the copy starts again`,
    });
    return false;
  }

  async #copy(): Promise<void> {
    const { source, target, users, tell } = this.#parts;
    await target.erase();
    using database = await source.download((bytes) => tell({ kind: "downloading", bytes }));
    users.takeFrom(database);
    for (const changes of portions(database.changes(), ({ keyValue }) => keyValue.length, STEP_BYTES_MAX)) {
      await target.replay(changes, { endsRevision: false });
      this.#tellProgress("copying");
    }
    await target.step({ oneofKind: "copied", copied: database.revision });
    await target.compact(database.compactRevision);
    tell({ kind: "copied", revision: database.revision });
  }

  async #catchUp(follower: Follower): Promise<void> {
    while ((await durationOf(() => this.#round(follower))) > CAUGHT_UP_MS);
  }

  /** Brings the cluster to where etcd is now. */
  async #round(follower: Follower): Promise<void> {
    const { source, target } = this.#parts;
    const { revision } = await source.header();
    this.#sourceRevision = revision;
    await follower.reach(revision);
    await target.compact(await source.compactRevision(target.state.compactRevision, revision));
    this.#tellProgress("following");
  }

  /** Everything slow happens before the fence. */
  async #switch(follower: Follower): Promise<void> {
    const { source, target, fence, users, tell } = this.#parts;
    const verifiedRevision = target.revision;
    const hashMs = await durationOf(() => this.#verify(follower));
    await users.prepare();
    await this.#catchUp(follower);
    await fence.raise();
    await this.#round(follower);
    const revision = this.#sourceRevision;
    tell({ kind: "fenced", revision });
    // A compaction can make a watch of etcd 3.4 lose deletes.
    if (hashMs < QUICK_HASH_MS || target.state.compactRevision > verifiedRevision)
      await this.#verify(follower);
    await this.#stageLeases();
    // The fence does not stop changes of users and roles.
    const fingerprint = await source.authFingerprint();
    const auth = await this.#stageUsers();
    if (!(await fence.isRaised()) || (await source.header()).revision !== revision)
      throw new LatticeError("unavailable", "the alarm that stops writes to etcd was disarmed");
    if ((await source.authFingerprint()) !== fingerprint)
      throw new LatticeError("unavailable", "the users or roles of etcd changed during the switch");
    this.hasSentFinish = true;
    await target.step({ oneofKind: "finish", finish: { revision, ...(auth && { auth }) } });
    await this.#warnOfLateUsers(fingerprint);
  }

  /** The cluster serves now, so a failure to ask must not fail the import. */
  async #warnOfLateUsers(fingerprint: string): Promise<void> {
    const { source, tell } = this.#parts;
    if ((await source.authFingerprint().catch(() => fingerprint)) === fingerprint) return;
    const text =
      "the users or roles of etcd changed after they were copied: repeat that change in the cluster";
    tell({ kind: "warning", text });
  }

  async #verify(follower: Follower): Promise<void> {
    if (this.#options.skipsHashCheck === true) return;
    for (let tries = 0; tries < HASH_TRIES; tries++) if (await this.#areHashesEqual(follower)) return;
    throw new LatticeError(
      "corrupt",
      "the hashes of etcd and the cluster differ: end the import with --abort and run it again; if etcd was ever " +
        "restored with --bump-revision they always differ, so add --skip-hash-check",
    );
  }

  async #areHashesEqual(follower: Follower): Promise<boolean> {
    const { source, target, tell } = this.#parts;
    const { hash, revision, compactRevision } = await source.hash();
    await follower.reach(revision);
    await target.compact(compactRevision);
    // A member of etcd that is behind may have answered.
    if (compactRevision < target.state.compactRevision || (await target.hash(revision)) !== hash)
      return false;
    tell({ kind: "verified", revision });
    return true;
  }

  async #stageLeases(): Promise<void> {
    const { source, target } = this.#parts;
    const rows = (await source.leases()).map((lease) => {
      return { kind: Kind.LEASE, key: u64be(BigInt.asUintN(64, lease.id)), value: encodeLease(lease) };
    });
    await target.stage(rows);
  }

  /** Returns undefined if the cluster keeps its own users. An import never turns its authentication off. */
  async #stageUsers(): Promise<Auth | undefined> {
    const { target, tell } = this.#parts;
    const users = await this.#parts.users.current();
    if (users === undefined) return undefined;
    if (!users.isEnabled && (await target.isAuthEnabled())) {
      tell({
        kind: "warning",
        text: "the cluster keeps its own users and roles, because etcd does not use its own",
      });
      return undefined;
    }
    await target.stage(users.rows);
    return { isEnabled: users.isEnabled, revision: users.revision };
  }

  #tellProgress(kind: "copying" | "following"): void {
    const { revision } = this.#parts.target;
    this.#parts.tell({ kind, revision, sourceRevision: Math.max(revision, this.#sourceRevision) });
  }
}

async function durationOf(work: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}
