/** The deeds that write checkpoints and delete archives, by the rules of a node (pruning.md §4, §6). A thief can do them too. */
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
import { Violation } from "../../violation.ts";
import { archivesAt, checkpointsAt } from "../archives.ts";
import { forgedSnapshot } from "../attacks/forged-snapshot.ts";
import { anyOf, type Turn } from "../cast.ts";
import { checkVerdicts } from "../checks/members.ts";
import { checkSnapshotSecret } from "../checks/secrets.ts";
import { checkCoveredEnd, checkSpans } from "../checks/snapshots.ts";
import type { KnownCheckpoint, Write } from "../chronicle.ts";
import { WINDOW_MS } from "../kernel-plan.ts";
import { namesOf, type Key } from "../key.ts";
import { disturb } from "./exchange.ts";
import { runSwitch } from "./switching.ts";
import { adminsAt, KEYS, put, seatOneOf, valuesIn, writeCuts } from "./writing.ts";

type Content = Pick<KnownCheckpoint, "basis" | "covered" | "erased">;
type Put = Parameters<SnapshotSource>[0];

export const CHECKPOINTING = {
  goBack,
  usurp,
  expire,
  prune: (turn: Turn) => prune(turn, "prune"),
  erase: (turn: Turn) => prune(turn, "erase"),
  forgeSnapshot: (turn: Turn) => prune(turn, "forge"),
};

async function prune(turn: Turn, kind: "prune" | "erase" | "forge"): Promise<void> {
  const { cast, site, random } = turn;
  const { chronicle, plan } = cast;
  const basis = chronicle.checkpointOf(site.child);
  if (kind !== "erase" && undoesErasure(turn, basis)) return;
  if (!(await seatOneOf(turn, adminsAt(cast, site))) || !(await writeCuts(turn, { isUrgent: true }))) return;
  const { child, clock } = site;
  await checkVerdicts(cast, site);
  if (kind === "erase" && child.gate.find("locked")) return cast.count("erasures that wait for a key");
  if (kind === "erase") await put(turn, { key: random.pick(KEYS), isRemoval: true });
  const untilMs = kind === "erase" ? Infinity : clock.now() - WINDOW_MS;
  const { lastWseq } = await coveredEnd(child, { untilMs });
  const before = chronicle.verdictsIn(child);
  const covered = chronicle.verdictsIn(child, lastWseq - 1);
  if (kind !== "erase") checkCoveredEnd(cast, site, { lastWseq, untilMs });
  const shown = valuesIn(child);
  const isGone = ({ change }: Write): boolean =>
    !!change?.value && !shown.includes(String.fromCharCode(...change.value));
  const erased = kind === "erase" ? [...covered.keys()].filter(isGone) : undefined;
  const honest = (to: Put): Promise<Hash> =>
    writeSnapshot(child, { lastWseq, put: to, spansMax: plan.spansMax });
  chronicle.hasForgery ||= kind === "forge";
  await switchTo(turn, { basis, covered, erased }, (to) =>
    kind === "forge" ? forgedSnapshot(turn, honest, to) : honest(to),
  );
  if (chronicle.hasForgery || chronicle.checkpointOf(site.child) === basis) return;
  checkSpans(cast, site);
  if (plan.isEncrypted) checkSnapshotSecret(cast, site);
  const after = chronicle.verdictsIn(site.child);
  const lost = [...before.keys()].filter((write) => !after.has(write));
  if (lost.length > 0 && !chronicle.hasLies)
    throw new Violation("known fork", `${site.name} loses ${namesOf(lost)} by its own checkpoint`);
}

/** Repeats the snapshot of an archive. */
async function goBack(turn: Turn): Promise<void> {
  const { cast, site, random } = turn;
  const archives = await archivesAt(site);
  if (archives.length === 0 || !(await seatOneOf(turn, adminsAt(cast, site)))) return;
  const { name, checkpoint } = random.pick(archives);
  const basis = checkpoint && cast.chronicle.checkpoints.get(bytesKey(checkpoint.name));
  if (undoesErasure(turn, basis)) return;
  cast.count("returns to an archive");
  await switchTo(turn, { basis, covered: basis?.covered ?? new Map(), erased: undefined }, (to) =>
    copyArchivedSnapshot(archivesOf(site.child.place!), name, { put: to, type: cast.type }),
  );
}

/** A member that is not an admin signs an erasure all the same. */
async function usurp(turn: Turn): Promise<void> {
  const { cast, site, random } = turn;
  const author = anyOf(
    random,
    cast.members(site).filter((key) => !adminsAt(cast, site).includes(key)),
  );
  const snapshot = random.bytes(HASH_BYTES) as Hash;
  if (author !== undefined)
    await announce(turn, { author, snapshot, basis: undefined, covered: new Map(), erased: [] });
}

/** It does not wait for other sites, so that some rivals cannot be followed. */
async function expire({ cast, site }: Turn): Promise<void> {
  const own = cast.chronicle.checkpointOf(site.child);
  if (own === undefined || !cast.rolesAt(site).isByAdmin(own.write.intention)) return;
  for (const { name, lacked, hasUnproven } of await archivesAt(site)) {
    if (lacked.length > 0 || hasUnproven) return;
    cast.tell(site, "deletes its oldest archive");
    archivesOf(site.child.place!).remove(name);
  }
}

function undoesErasure({ site }: Turn, basis: KnownCheckpoint | undefined): boolean {
  const known = checkpointsAt(site);
  const own = known.get(basis?.name);
  return known.erasuresMissedBy(own).some(({ position }) => position > (own?.erasure ?? 0));
}

async function switchTo(turn: Turn, content: Content, make: (put: Put) => Promise<Hash>): Promise<void> {
  // A delivery could bring a cut, and the model could not tell whether the snapshot has heeded it.
  const upset = turn.upset === "delivery" ? "write" : turn.upset;
  await runSwitch(turn, {
    source: async (to) => {
      const snapshot = await make(to);
      return { name: await announce(turn, { ...content, snapshot, author: turn.site.device }), snapshot };
    },
    codes: turn.cast.chronicle.hasForgery ? ["failed-precondition", "invalid-argument"] : [],
    meanwhile: () => disturb({ ...turn, ...(upset && { upset }) }),
  });
}

/** Writes the checkpoint into the root, and resolves with its name. */
async function announce(
  { cast, site, random }: Turn,
  { author, snapshot, ...content }: Content & { author: Key; snapshot: Hash },
): Promise<Hash> {
  const { checkpoints } = cast.chronicle;
  const { basis, covered, erased } = content;
  const given = {
    store: site.child.genesisHash,
    snapshot,
    basis: basis?.name ?? new Uint8Array(0),
    isErasure: erased !== undefined,
    repeats: [],
    replaces: [],
    isReturn: false,
    nonce: random.bytes(16),
  };
  const name = checkpointName(author.publicKey, given);
  const label = `C${checkpoints.size + 1}`;
  const [write] = site.sign(author.signer, [
    { op: { oneofKind: "system", system: checkpointOp(given) } },
  ]) as [Write];
  checkpoints.set(bytesKey(name), { ...content, write, name, label });
  const kind = erased ? "erasure" : "checkpoint";
  cast.tell(author, `writes ${kind} ${label} on ${basis?.label ?? "start"}: ${namesOf(covered.keys())}`);
  cast.count(`${kind}s`);
  if (author.isHostile) cast.count("checkpoints of attackers");
  await site.root.ingest([write.signed]);
  return name;
}
