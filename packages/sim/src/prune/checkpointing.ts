/** The deeds that write checkpoints and delete archives, by the rules of a node (pruning.md §4, §6). */
import {
  archivesOf,
  checkpointName,
  checkpointOp,
  copyArchivedSnapshot,
  coveredEnd,
  writeSnapshot,
  type SnapshotSource,
} from "@lattice/kernel/internal/pruning";
import { bytesKey, HASH_BYTES, type Hash } from "@lattice/model";
import { Violation } from "../violation.ts";
import { labelsOf, type KnownCheckpoint } from "./chronicle.ts";
import type { Turn } from "./crew.ts";
import { disturb } from "./exchange.ts";
import { forgedSnapshot } from "./forged-snapshot.ts";
import { WINDOW_MS } from "./prune-plan.ts";
import { checkCoveredEnd, checkSpans } from "./snapshot-checks.ts";
import { runSwitch } from "./switching.ts";
import { isAdmin, KEYS, put, valuesIn, writeCuts } from "./writing.ts";

type Content = Pick<KnownCheckpoint, "basis" | "covered" | "erased">;
type Put = Parameters<SnapshotSource>[0];

export async function prune(turn: Turn, kind: "prune" | "erase" | "forge"): Promise<void> {
  const { crew, member, random } = turn;
  const { chronicle, plan } = crew;
  const { child, clock } = member;
  const basis = chronicle.checkpointOf(child);
  if (!isAdmin(member) || (kind !== "erase" && undoesErasure(turn, basis))) return;
  await writeCuts(crew, member);
  await child.state!.rebuilt();
  if (kind === "erase") await put(crew, member, { key: random.pick(KEYS), isRemoval: true });
  const untilMs = clock.now() - WINDOW_MS;
  const lastWseq = kind === "erase" ? child.durableWseq : (await coveredEnd(child, { untilMs })).lastWseq;
  const [before, covered] = [chronicle.verdictsIn(child), chronicle.verdictsIn(child, lastWseq - 1)];
  if (kind !== "erase") checkCoveredEnd(crew, member, { lastWseq, untilMs });
  const shown = valuesIn(child);
  const erased = [...covered.keys()]
    .flatMap(({ change }) => (change?.value ? [change.value] : []))
    .filter((value) => !shown.includes(String.fromCharCode(...value)));
  const honest = (to: Put): Promise<Hash> =>
    writeSnapshot(child, { lastWseq, put: to, spansMax: plan.spansMax });
  crew.hasForgery ||= kind === "forge";
  await switchTo(turn, { basis, covered, erased: kind === "erase" ? erased : undefined }, (to) =>
    kind === "forge" ? forgedSnapshot(turn, honest, to) : honest(to),
  );
  if (crew.hasForgery || chronicle.checkpointOf(member.child) === basis) return;
  checkSpans(crew, member);
  const after = chronicle.verdictsIn(member.child);
  const lost = [...before.keys()].filter((write) => !after.has(write));
  if (lost.length > 0 && !crew.hasLies)
    throw new Violation("known fork", `${member.name} loses ${labelsOf(lost)} by its own checkpoint`);
}

/** Repeats the snapshot of an archive. */
export async function goBack(turn: Turn): Promise<void> {
  const { crew, member, random } = turn;
  const archives = await member.archives();
  if (!isAdmin(member) || archives.length === 0) return;
  const { name, checkpoint } = random.pick(archives);
  const basis = checkpoint && crew.chronicle.checkpoints.get(bytesKey(checkpoint.name));
  if (undoesErasure(turn, basis)) return;
  await switchTo(turn, { basis, covered: basis?.covered ?? new Map(), erased: undefined }, (to) =>
    copyArchivedSnapshot(archivesOf(member.place), name, { put: to, type: crew.type }),
  );
}

/** A member that is no admin signs an erasure all the same. */
export async function usurp(turn: Turn): Promise<void> {
  const { member, random } = turn;
  if (isAdmin(member) || member.root.gate.check("system-write") !== undefined) return;
  await announce(
    turn,
    { basis: undefined, covered: new Map(), erased: [] },
    random.bytes(HASH_BYTES) as Hash,
  );
}

/** It does not wait for other members, so that some rivals cannot be followed. */
export async function expire({ crew, member }: Turn): Promise<void> {
  const own = crew.chronicle.checkpointOf(member.child);
  if (own === undefined || !crew.chronicle.counts(own, member.root)) return;
  for (const { name, lacked, hasUnproven } of await member.archives()) {
    if (lacked.length > 0 || hasUnproven) return;
    crew.tell(member, "deletes its oldest archive");
    archivesOf(member.place).remove(name);
  }
}

function undoesErasure({ member }: Turn, basis: KnownCheckpoint | undefined): boolean {
  const known = member.checkpoints();
  const own = known.get(basis?.name);
  return known.erasuresMissedBy(own).some(({ position }) => position > (own?.erasure ?? 0));
}

async function switchTo(turn: Turn, content: Content, make: (put: Put) => Promise<Hash>): Promise<void> {
  // A delivery could bring a cut, and the model could not tell whether the snapshot has heeded it.
  const upset = turn.upset === "delivery" ? "write" : turn.upset;
  await runSwitch(turn, {
    source: async (to) => {
      const snapshot = await make(to);
      return { name: await announce(turn, content, snapshot), snapshot };
    },
    codes: turn.crew.hasForgery ? ["failed-precondition", "invalid-argument"] : [],
    meanwhile: () => disturb({ ...turn, ...(upset && { upset }) }),
  });
}

/** Writes the checkpoint into the root, and resolves with its name. */
async function announce({ crew, member, random }: Turn, content: Content, snapshot: Hash): Promise<Hash> {
  const { root, child } = member;
  const { basis, covered, erased } = content;
  const given = {
    store: child.genesisHash,
    snapshot,
    basis: basis?.name ?? new Uint8Array(0),
    isErasure: erased !== undefined,
    repeats: [],
    nonce: random.bytes(16),
  };
  const [name, label] = [checkpointName(root.author, given), `C${crew.chronicle.checkpoints.size + 1}`];
  const submitting = root.submitNote(checkpointOp(given));
  const op = { id: root.ownChain.tip().id, author: member.name, byAdmin: isAdmin(member) };
  crew.chronicle.checkpoints.set(bytesKey(name), { ...content, ...op, name, label });
  const kind = erased ? "erasure" : "checkpoint";
  crew.tell(member, `writes ${kind} ${label} on ${basis?.label ?? "start"}: ${labelsOf(covered.keys())}`);
  crew.trace.count(`${kind}s`);
  await submitting;
  return name;
}
