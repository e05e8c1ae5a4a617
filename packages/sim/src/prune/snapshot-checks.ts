/** Rule 7: checks what a new checkpoint covers, and how its spans say so. */
import { decodeOps } from "@lattice/kernel";
import { archivesOf, auditSnapshot, withArchive } from "@lattice/kernel/internal/pruning";
import { equalBytes, idTimestamp } from "@lattice/model";
import { Violation } from "../violation.ts";
import type { Write } from "./chronicle.ts";
import type { Crew } from "./crew.ts";
import type { Member } from "./member.ts";

/** No write becomes final within a window of its arrival, or of that of the cuts that have judged it. */
export function checkCoveredEnd(
  { chronicle, hasForgery }: Crew,
  { child, had, name }: Member,
  { lastWseq, untilMs }: { lastWseq: number; untilMs: number },
): void {
  const verdicts = chronicle.verdictsIn(child);
  // A covered cut has had its window on the author of the snapshot.
  const isYoung = (write: Write): boolean =>
    child.log.has(write.intention.id) && (had.get(write) ?? Infinity) > untilMs;
  for (const write of chronicle.logOf(child).slice(0, lastWseq - 1)) {
    const cuts = [...verdicts.keys()].filter((each) => isCutOf(each, write));
    const isCut = write.change !== undefined && verdicts.get(write) === true && !hasForgery;
    if (isYoung(write) || (isCut && cuts.length > 0 && cuts.every(isYoung)))
      throw new Violation("window", `${name} covers ${write.label} too early`);
  }
}

/** The spans of an author that has never forked end at its longest pauses. */
export function checkSpans({ chronicle, plan, members }: Crew, { child }: Member): void {
  const covered = [...chronicle.checkpointOf(child)!.covered.keys()];
  for (const { name, signer } of members.filter((each) => !chronicle.hasForked(each.name))) {
    const expected = covered
      .filter(({ author, intention }) => author === name && intention.seq > 1)
      .map(({ intention }) => Number(intention.timestamp - idTimestamp(intention.storePrev)))
      .sort((a, b) => b - a)
      .slice(0, plan.spansMax - 1);
    const found = child.log
      .coverage!.spans(signer.publicKey)
      .slice(1)
      .map(({ firstTime, prevTime }) => Number(firstTime - prevTime))
      .sort((a, b) => b - a);
    if (found.join() !== expected.join())
      throw new Violation("spans", `the pauses of ${name} are ${found.join()}, not ${expected.join()}`);
  }
}

/** Rule 9: an audit accuses no honest admin. */
export async function checkAudit(crew: Crew, member: Member): Promise<void> {
  const own = crew.chronicle.checkpointOf(member.child);
  const archive = (await member.archives()).findLast(
    ({ checkpoint }) => checkpoint?.name.join() === own?.basis?.name.join(),
  );
  if (own === undefined || archive === undefined) return;
  const verdict = await withArchive(archivesOf(member.place), archive.name, (old) =>
    auditSnapshot(member.child, old),
  );
  crew.trace.count(`audits that end as ${verdict}`);
  if (verdict === "different" && !crew.hasForgery)
    throw new Violation("audit", `${member.name} takes ${own.label} for a forgery`);
}

function isCutOf(cut: Write, { intention }: Write): boolean {
  const ops = cut.change === undefined ? decodeOps(cut.intention)?.op : undefined;
  const op = ops?.oneofKind === "system" ? ops.system.op : undefined;
  return op?.oneofKind === "cut" && equalBytes(op.cut.member!, intention.author);
}
