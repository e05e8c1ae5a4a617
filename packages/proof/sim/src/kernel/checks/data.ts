/** Checks the child of one site against the model, whenever it may have changed. */
import { LOG_TABLES } from "@lattice/kernel";
import type { Span } from "@lattice/kernel/internal/pruning";
import { bytesKey, equalBytes, idTimestamp } from "@lattice/model";
import { naiveHeads } from "../../checks/naive-registers.ts";
import type { Prng } from "../../prng.ts";
import { Violation } from "../../violation.ts";
import { archivesAt } from "../archives.ts";
import type { Cast } from "../cast.ts";
import { chainOf, lineOf, type Verdicts, type Write } from "../chronicle.ts";
import { valuesIn } from "../deeds/writing.ts";
import { namesOf } from "../key.ts";
import type { Site } from "../site.ts";
import { tally } from "../tally.ts";

/** `sinceMs` is when the deed began. */
export async function checkChild(cast: Cast, site: Site, sinceMs: number): Promise<void> {
  const { chronicle } = cast;
  const { child, had, cipher } = site;
  await site.settle();
  const verdicts = chronicle.verdictsIn(child);
  for (const write of verdicts.keys()) if (!had.has(write)) had.set(write, sinceMs);
  for (const write of chronicle.logOf(child)) {
    const { name, lie, payload, change } = write;
    if (lie?.isUnsound || lie?.falseCitations.some((tip) => !child.log.coverage!.covers(tip)))
      throw new Violation("citation", `${site.name} has accepted ${name}`);
    // Rule 21.
    const isUnread = payload !== undefined && (change === undefined || cipher?.isLocked(payload) === true);
    if (isUnread !== (verdicts.get(write) === "unread"))
      throw new Violation(
        isUnread ? "forgery" : "locked",
        `at ${site.name}, ${name} is ${verdicts.get(write)}`,
      );
  }
  if (chronicle.hasForgery) return;
  const hidden = chronicle.inChild.filter(
    (write) => !verdicts.has(write) && child.history.holds(write.intention),
  );
  if (hidden.length > 0 && cast.plan.spansMax >= chronicle.inChild.length)
    throw new Violation("hidden", `no spans were joined, but they hide ${namesOf(hidden)}`);
  chronicle.hasHiddenFork ||= hidden.length > 0;
  const spans = child.log.coverage?.spans() ?? [];
  chronicle.hasOverlap ||= spans.some((a, at) => spans.slice(0, at).some((b) => overlap(a, b)));
  await checkLosses(cast, site, { verdicts, hidden });
  if (cast.type === tally) checkCounts(cast, site, verdicts);
  if (!cast.chronicle.hasHiddenFork) checkCausalOrder(cast, site);
  // Nobody can tell what a removal has seen of a hidden fork, or where two branches overlap.
  if (cast.type !== tally || !(chronicle.hasLies || chronicle.hasHiddenFork || chronicle.hasOverlap))
    checkValues(cast, site, verdicts);
}

/** Rule 12: a site reports each write that it no longer has. */
async function checkLosses(
  cast: Cast,
  site: Site,
  { verdicts, hidden }: { verdicts: Verdicts; hidden: readonly Write[] },
): Promise<void> {
  const archives = await archivesAt(site);
  const hasUnproven = archives.some((archive) => archive.hasUnproven);
  const switchers = [...site.switchers];
  // A thief can continue the chain of a device elsewhere.
  const isInDoubt = switchers.some(({ id, isHostile }) => isHostile || cast.chronicle.hasForked(id));
  if (hasUnproven && !site.hasLostDisk && !isInDoubt)
    throw new Violation("false alarm", `${site.name} has never lost a disk, but doubts its own writes`);
  const lacked = archives.flatMap((archive) => archive.lacked);
  for (const write of [...site.had.keys()].filter((each) => !verdicts.has(each))) {
    if (lacked.some(({ author }) => equalBytes(author, write.intention.author))) continue;
    const isHidden = hidden.some((each) => chainOf(each).includes(write));
    // Only the author knows which branches it has written.
    if (isHidden && (hasUnproven || switchers.some(({ id }) => id !== write.author))) continue;
    throw new Violation("silent loss", `${site.name} has lost ${write.name}, and does not say so`);
  }
}

/** Rule 2: each write is applied once, with the verdict that it had when it was covered. */
function checkCounts({ chronicle }: Cast, { child, name }: Site, verdicts: Verdicts): void {
  const counts = child.replica.projection.app.table("counts");
  for (const write of chronicle.inChild.filter(({ payload }) => payload !== undefined)) {
    const found = counts.get(write.intention.id)?.join();
    const expected = { counts: "1,0", cut: "1,1", unread: undefined }[verdicts.get(write) ?? "unread"];
    if (found !== expected)
      throw new Violation("count", `${name} has ${write.name} with count and cut ${found}, not ${expected}`);
  }
}

/** Rule 2: it comes after all that its author had. */
function checkCausalOrder({ chronicle }: Cast, { child, name }: Site): void {
  const before = new Set(chronicle.checkpointOf(child)?.covered.keys());
  for (const write of chronicle.logOf(child)) {
    if (!write.seen.isSubsetOf(before))
      throw new Violation(
        "causality",
        `${name} has ${write.name} before ${namesOf(write.seen.difference(before))}`,
      );
    before.add(write);
  }
}

/** Rule 2: the data follows from those writes. */
function checkValues({ type }: Cast, { child, name }: Site, verdicts: Verdicts): void {
  const changes = [...verdicts.keys()].filter((write) => write.change && verdicts.get(write) !== "unread");
  const counted = new Set(changes.filter((write) => verdicts.get(write) === "counts").map(({ id }) => id));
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
      const valid = writes.filter(({ id }) => counted.has(id));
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

/** Rule 13: the log, the snapshot and the state have nothing that an erasure before them has erased. */
export function checkErased({ chronicle, type }: Cast, { child, name }: Site): void {
  const erased = lineOf(chronicle.checkpointOf(child)).flatMap((each) => each.erased ?? []);
  if (erased.length === 0 || chronicle.hasForgery) return;
  const tables = [
    ...LOG_TABLES.map((table) => child.logRows.table(table)),
    ...type.tables.map((table) => child.replica.projection.app.table(table)),
  ];
  const bytes = Buffer.concat(tables.flatMap((table) => [...table.range()].flat()));
  // An attacker can write an encrypted payload again, and no erasure reaches a write that it does not cover.
  const copies = chronicle
    .logOf(child)
    .flatMap(({ change, payload }) => (!change && payload ? [Buffer.from(payload)] : []));
  const has = (part: Uint8Array): boolean => bytes.includes(Buffer.from(part));
  const kept = erased.filter(
    ({ change, payload }) =>
      has(change!.value!) || (has(payload!) && !copies.some((copy) => copy.equals(payload!))),
  );
  if (kept.length > 0) throw new Violation("erasure", `${name} still has the value of ${namesOf(kept)}`);
}

/** Rule 3: what receipts confirm of a chain. */
export function checkChains(cast: Cast, { child, name }: Site, random: Prng): void {
  const { chronicle } = cast;
  const author = random.pick(cast.sites).device;
  const own = [...chronicle.verdictsIn(child).keys()].filter((write) => write.author === author.id);
  const draw = (): Write[] => Array.from({ length: random.between(1, 2) }, () => random.pick(own));
  if (own.length === 0 || own.some(({ lie }) => lie)) return;
  const holders = Array.from({ length: random.between(1, 3) }, draw);
  const tipsOf = (writes: readonly Write[]) => writes.map(({ intention }) => intention);
  const part = child.history.local.commonPart(author.publicKey, holders.map(tipsOf));
  if (cast.chronicle.hasForgery || cast.chronicle.hasHiddenFork) return;
  const common = own.filter((write) =>
    holders.every((tips) => tips.some((tip) => chainOf(tip).includes(write))),
  );
  const ends = common.filter((write) => !common.some((each) => each.prev === write));
  const textOf = (tips: readonly { seq: number }[], restCount: number): string =>
    `ends ${tips
      .map(({ seq }) => seq)
      .toSorted((a, b) => a - b)
      .join()} and ${restCount} more`;
  const found = textOf(part.tips, part.restCount);
  const expected = textOf(tipsOf(ends), own.length - common.length);
  // Where the spans of two branches overlap, a receipt may confirm too little, but never too much.
  const isExact = !cast.chronicle.hasOverlap;
  const isTooMuch = part.tips.some(({ seq }) => !common.some(({ intention }) => intention.seq === seq));
  if (isExact ? found !== expected : isTooMuch)
    throw new Violation(
      "receipts",
      `for ${holders.map(namesOf).join(" / ")}, ${name} finds ${found}, not ${expected}`,
    );
  for (const tip of holders.flat())
    for (const earlier of own) {
      const follows = child.history.local.descendsFrom(tip.intention, earlier.intention);
      if (follows !== chainOf(tip).includes(earlier) && (follows || isExact))
        throw new Violation("receipts", `${name} is wrong about whether ${tip.name} follows ${earlier.name}`);
    }
}

function overlap(a: Span, b: Span): boolean {
  const reaches = ({ last }: Span, { firstSeq, firstTime }: Span): boolean =>
    last.seq >= firstSeq && idTimestamp(last.id) >= firstTime;
  return equalBytes(a.last.author, b.last.author) && reaches(a, b) && reaches(b, a);
}
