/** Checks one member against the model, whenever its child has changed. */
import { LOG_TABLES } from "@lattice/kernel";
import type { Span } from "@lattice/kernel/internal/pruning";
import { bytesKey, equalBytes, idTimestamp } from "@lattice/model";
import { naiveHeads } from "../checks/naive-registers.ts";
import type { Prng } from "../prng.ts";
import { Violation } from "../violation.ts";
import { labelsOf, lineOf, type Verdicts, type Write } from "./chronicle.ts";
import type { Crew } from "./crew.ts";
import type { Member } from "./member.ts";
import { tally } from "./tally.ts";
import { valuesIn } from "./writing.ts";

/** `sinceMs` is when the deed began. */
export async function checkMember(crew: Crew, member: Member, sinceMs: number): Promise<void> {
  const { chronicle } = crew;
  const { child, had } = member;
  await child.state!.rebuilt();
  const verdicts = chronicle.verdictsIn(child);
  for (const write of verdicts.keys()) if (!had.has(write)) had.set(write, sinceMs);
  const isUnsound = (write: Write): boolean =>
    crew.unsound.has(write) ||
    (crew.falseCitations.get(write) ?? []).some((tip) => !child.log.coverage!.covers(tip));
  const unsound = chronicle.logOf(child).filter(isUnsound);
  if (unsound.length > 0) throw new Violation("citation", `${member.name} has accepted ${labelsOf(unsound)}`);
  if (crew.hasForgery) return;
  const hidden = chronicle
    .writes()
    .filter((write) => !verdicts.has(write) && child.history.holds(write.intention));
  if (hidden.length > 0 && crew.plan.spansMax >= chronicle.writes().length)
    throw new Violation("hidden", `no spans were joined, but they hide ${labelsOf(hidden)}`);
  crew.hasHiddenFork ||= hidden.length > 0;
  const spans = child.log.coverage?.spans() ?? [];
  crew.hasOverlap ||= spans.some((a, at) => spans.slice(0, at).some((b) => overlap(a, b)));
  await checkLosses(crew, member, { verdicts, hidden });
  if (crew.type === tally) checkCounts(crew, member, verdicts);
  if (!crew.hasHiddenFork) checkCausalOrder(crew, member);
  // Nobody can tell what a removal has seen of a hidden fork, or where two branches overlap.
  if (crew.type !== tally || !(crew.hasLies || crew.hasHiddenFork || crew.hasOverlap))
    checkValues(crew, member, verdicts);
}

/** Rule 3: a member reports each write that it no longer has. */
async function checkLosses(
  crew: Crew,
  member: Member,
  { verdicts, hidden }: { verdicts: Verdicts; hidden: readonly Write[] },
): Promise<void> {
  const archives = await member.archives();
  const hasUnproven = archives.some((archive) => archive.hasUnproven);
  if (hasUnproven && !member.hasLostDisk && !crew.chronicle.hasForked(member.name))
    throw new Violation("false alarm", `${member.name} has never lost a disk, but doubts its own writes`);
  const lacked = archives.flatMap((archive) => archive.lacked);
  for (const write of [...member.had.keys()].filter((each) => !verdicts.has(each))) {
    if (lacked.some(({ author }) => equalBytes(author, write.intention.author))) continue;
    const isHidden = hidden.some((each) => crew.chronicle.chainOf(each).includes(write));
    // Only the author knows which branches it has written.
    if (isHidden && (hasUnproven || write.author !== member.name)) continue;
    throw new Violation("silent loss", `${member.name} has lost ${write.label}, and does not say so`);
  }
}

/** Rule 2: each write is applied once, with the verdict that it had when it was covered. */
function checkCounts({ chronicle }: Crew, { child, name }: Member, verdicts: Verdicts): void {
  const counts = child.replica.projection.app.table("counts");
  for (const write of chronicle.writes().filter(({ change }) => change !== undefined)) {
    const found = counts.get(write.intention.id)?.join();
    const expected = verdicts.has(write) ? `1,${Number(verdicts.get(write))}` : undefined;
    if (found !== expected)
      throw new Violation("count", `${name} has ${write.label} with count and cut ${found}, not ${expected}`);
  }
}

/** Rule 2: it comes after all that its author had. */
function checkCausalOrder({ chronicle }: Crew, { child, name }: Member): void {
  const before = new Set(chronicle.checkpointOf(child)?.covered.keys());
  for (const write of chronicle.logOf(child)) {
    if (!write.seen.isSubsetOf(before))
      throw new Violation(
        "causality",
        `${name} has ${write.label} before ${labelsOf(write.seen.difference(before))}`,
      );
    before.add(write);
  }
}

/** Rule 2: the data follows from those writes. */
function checkValues({ type }: Crew, { child, name }: Member, verdicts: Verdicts): void {
  const changes = [...verdicts.keys()].filter(({ change }) => change !== undefined);
  const counted = new Set(
    changes.filter((write) => !verdicts.get(write)).map(({ intention }) => bytesKey(intention.id)),
  );
  const values = [...Map.groupBy(changes, ({ change }) => bytesKey(change!.key)).values()].flatMap(
    (writes) => {
      if (type !== tally)
        return naiveHeads(
          writes.map(({ intention: { id, author }, change }) => ({
            value: undefined,
            ...change!,
            id,
            author,
          })),
          counted,
        ).map(({ value }) => value);
      const valid = writes.filter((write) => !verdicts.get(write));
      const removals = valid.filter(({ change }) => change!.value === undefined);
      return valid
        .filter((write) => !removals.some(({ seen }) => seen.has(write)))
        .map(({ change }) => change!.value);
    },
  );
  const expected = values.flatMap((value) => (value ? String.fromCharCode(...value) : [])).sort();
  if (valuesIn(child).join() !== expected.join())
    throw new Violation("data", `${name} shows ${valuesIn(child).join()}, not ${expected.join()}`);
}

/** Rule 5: the log, the snapshot and the state have nothing that an erasure before them has erased. */
export function checkErased({ chronicle, type, hasForgery }: Crew, { child, name }: Member): void {
  const erased = lineOf(chronicle.checkpointOf(child)).flatMap((each) => each.erased ?? []);
  if (erased.length === 0 || hasForgery) return;
  const tables = [
    ...LOG_TABLES.map((table) => child.logRows.table(table)),
    ...type.tables.map((table) => child.replica.projection.app.table(table)),
  ];
  const bytes = Buffer.concat(tables.flatMap((table) => [...table.range()].flat()));
  const kept = erased.find((value) => bytes.includes(Buffer.from(value)));
  if (kept !== undefined) throw new Violation("erasure", `${name} still has ${String.fromCharCode(...kept)}`);
}

/** Rule 8: what receipts confirm of a chain. */
export function checkChains(crew: Crew, { child, name }: Member, random: Prng): void {
  const { chronicle } = crew;
  const author = random.pick(crew.members);
  const own = [...chronicle.verdictsIn(child).keys()].filter((write) => write.author === author.name);
  const draw = (): Write[] => Array.from({ length: random.between(1, 2) }, () => random.pick(own));
  if (own.length === 0) return;
  const holders = Array.from({ length: random.between(1, 3) }, draw);
  const tipsOf = (writes: readonly Write[]) => writes.map(({ intention }) => intention);
  const part = child.history.local.commonPart(author.signer.publicKey, holders.map(tipsOf));
  if (crew.hasForgery || crew.hasHiddenFork) return;
  const common = own.filter((write) =>
    holders.every((tips) => tips.some((tip) => chronicle.chainOf(tip).includes(write))),
  );
  const ends = common.filter((write) => !common.some((each) => chronicle.chainOf(each)[1] === write));
  const textOf = (tips: readonly { seq: number }[], restCount: number): string =>
    `ends ${tips
      .map(({ seq }) => seq)
      .toSorted((a, b) => a - b)
      .join()} and ${restCount} more`;
  const [found, expected] = [
    textOf(part.tips, part.restCount),
    textOf(tipsOf(ends), own.length - common.length),
  ];
  // Where the spans of two branches overlap, a receipt may confirm too little, but never too much.
  const isExact = !crew.hasOverlap;
  const isTooMuch = part.tips.some(({ seq }) => !common.some(({ intention }) => intention.seq === seq));
  if (isExact ? found !== expected : isTooMuch)
    throw new Violation(
      "receipts",
      `for ${holders.map(labelsOf).join(" / ")}, ${name} finds ${found}, not ${expected}`,
    );
  for (const tip of holders.flat())
    for (const earlier of own) {
      const follows = child.history.local.descendsFrom(tip.intention, earlier.intention);
      if (follows !== chronicle.chainOf(tip).includes(earlier) && (follows || isExact))
        throw new Violation(
          "receipts",
          `${name} is wrong about whether ${tip.label} follows ${earlier.label}`,
        );
    }
}

function overlap(a: Span, b: Span): boolean {
  const reaches = ({ last }: Span, { firstSeq, firstTime }: Span): boolean =>
    last.seq >= firstSeq && idTimestamp(last.id) >= firstTime;
  return equalBytes(a.last.author, b.last.author) && reaches(a, b) && reaches(b, a);
}
