/** Rule 16: checks what a new checkpoint covers, and how its spans say so. */
import { archivesOf, auditSnapshot, withArchive } from "@lattice/kernel/internal/pruning";
import { equalBytes, idTimestamp } from "@lattice/model";
import { Violation } from "../../violation.ts";
import { archivesAt } from "../archives.ts";
import type { Cast } from "../cast.ts";
import type { Write } from "../chronicle.ts";
import type { Site } from "../site.ts";

/** No write becomes final within a window of its arrival, or of that of the cuts that have judged it, or while its key may come. */
export function checkCoveredEnd(
  { chronicle }: Cast,
  { child, had, name }: Site,
  { lastWseq, untilMs }: { lastWseq: number; untilMs: number },
): void {
  const verdicts = chronicle.verdictsIn(child);
  // A covered cut has had its window on the author of the snapshot.
  const isYoung = (write: Write): boolean =>
    child.log.has(write.intention.id) && (had.get(write) ?? Infinity) > untilMs;
  for (const write of chronicle.logOf(child).slice(0, lastWseq - 1)) {
    const cuts = [...verdicts.keys()].filter((each) => isCutOf(each, write));
    const isCut = write.payload !== undefined && verdicts.get(write) === "cut" && !chronicle.hasForgery;
    const isAwaited =
      write.change && verdicts.get(write) === "unread" && child.roster.can(write.intention.author, "write");
    if (isYoung(write) || isAwaited || (isCut && cuts.length > 0 && cuts.every(isYoung)))
      throw new Violation("window", `${name} covers ${write.name} too early`);
  }
}

/** The spans of an author that has never forked end at its longest pauses. */
export function checkSpans({ chronicle, plan, keys }: Cast, { child }: Site): void {
  const covered = [...chronicle.checkpointOf(child)!.covered.keys()];
  for (const { id, name, publicKey } of keys.filter((each) => !chronicle.hasForked(each.id))) {
    const expected = covered
      .filter(({ author, intention }) => author === id && intention.seq > 1)
      .map(({ intention }) => Number(intention.timestamp - idTimestamp(intention.storePrev)))
      .sort((a, b) => b - a)
      .slice(0, plan.spansMax - 1);
    const found = child.log
      .coverage!.spans(publicKey)
      .slice(1)
      .map(({ firstTime, prevTime }) => Number(firstTime - prevTime))
      .sort((a, b) => b - a);
    if (found.join() !== expected.join())
      throw new Violation("spans", `the pauses of ${name} are ${found.join()}, not ${expected.join()}`);
  }
}

/** Rule 4: an audit accuses no honest admin. */
export async function checkAudit(cast: Cast, site: Site): Promise<void> {
  const own = cast.chronicle.checkpointOf(site.child);
  const archive = (await archivesAt(site)).findLast(
    ({ checkpoint }) => checkpoint?.name.join() === own?.basis?.name.join(),
  );
  if (own === undefined || archive === undefined) return;
  const verdict = await withArchive(archivesOf(site.child.place!), archive.name, (old) =>
    auditSnapshot(site.child, old),
  );
  cast.count(`audits that end as ${verdict}`);
  if (verdict === "different" && !cast.chronicle.hasForgery)
    throw new Violation("audit", `${site.name} takes ${own.label} for a forgery`);
}

export function isCutOf({ op }: Write, { intention }: Write): boolean {
  return op?.oneofKind === "cut" && equalBytes(op.cut.member!, intention.author);
}
