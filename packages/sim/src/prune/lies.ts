/** The writes of a member that lies about what it builds on. */
import type { Offered, Tip } from "@lattice/kernel";
import { kvstoreV1 } from "@lattice/kvstore";
import {
  bytesKey,
  compareBytes,
  concatBytes,
  encodeIntention,
  equalBytes,
  hlcFromMs,
  idTimestamp,
  u64be,
  type Hlc,
  type IntentionId,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { Write } from "./chronicle.ts";
import { LIAR, signerOf, type Turn } from "./crew.ts";
import { signed } from "./exchange.ts";
import { KEYS } from "./writing.ts";

const FLOOD_COUNT = 70;

interface Claims {
  readonly prev: Tip;
  readonly cited: readonly Tip[];
  readonly condition: readonly IntentionId[];
}

/** Gives one or two members a few writes, each of which may have a false predecessor or false citations. */
export async function lie(turn: Turn): Promise<void> {
  const { crew, member, other, random } = turn;
  const batch: Offered[] = [];
  let last: Write | undefined;
  for (let count = random.between(1, 3); count > 0; count--) {
    const prev = last !== undefined && random.chance(0.6) ? last.intention : choosePrev(turn);
    const cited = Array.from({ length: random.pick([0, 0, 1, 1, 2, 3]) }, () => chooseCitation(turn));
    const condition = cited.filter(() => random.chance(0.7)).map(({ id }) => id);
    if (random.chance(0.1)) cited.pop();
    const previous = batch.at(-1);
    // The next write may seem to vouch for this one.
    if (previous && prev === last?.intention && random.chance(0.5))
      batch[batch.length - 1] = { ...previous, signature: undefined };
    const claimed = random.chance(0.3) ? (disguised(turn, LIAR) ?? renumbered(turn, prev)) : prev;
    last = makeUp(turn, { prev: claimed, cited, condition });
    batch.push(signed(last));
  }
  for (const each of random.chance(0.3) ? [member, other] : [member]) {
    const { witnessed } = await each.child.ingest(batch);
    crew.tell(each, `takes ${witnessed.length} of ${batch.length} lies`);
    crew.trace.count("lies taken", witnessed.length);
  }
}

/** Forks the liar's chain until the member has more heads than one write can cite. */
export async function flood(turn: Turn): Promise<void> {
  const claims = { prev: choosePrev(turn), cited: [], condition: [] };
  await turn.member.child.ingest(Array.from({ length: FLOOD_COUNT }, () => signed(makeUp(turn, claims))));
}

function choosePrev({ crew, member, random }: Turn): Tip {
  const { child } = member;
  const all = crew.chronicle.writes().map(({ intention }) => intention);
  const own = crew.chronicle.writes().flatMap(({ author, intention }) => (author === LIAR ? intention : []));
  const tips = child.log.tipsOf(signerOf(LIAR).publicKey);
  return random.pick(random.pick([tips, tips, tips, tips, own, all])) ?? child.history.genesis.intention;
}

function chooseCitation(turn: Turn): Tip {
  const { crew, member, random } = turn;
  const all = crew.chronicle.writes().map(({ intention }) => intention);
  const tips = member.child.log.tips();
  const real = random.pick(random.pick([tips, tips, all])) ?? tips[0]!;
  if (random.chance(0.6)) return real;
  const disguise = random.chance(0.8) ? disguised(turn) : undefined;
  if (disguise !== undefined) return disguise;
  const author = random.chance(0.5) ? real.author : random.pick(tips).author;
  return renumbered(turn, { author, seq: real.seq, id: real.id }, author);
}

/** A real write that the member's snapshot does not cover, with a number that it does cover. */
function disguised({ crew, member, random }: Turn, author?: string): Tip | undefined {
  const coverage = member.child.log.coverage!;
  const spans = coverage.spans(author === undefined ? undefined : signerOf(author).publicKey);
  const uncovered = crew.chronicle.writes().filter(({ intention }) => !coverage.covers(intention));
  const claims = uncovered.flatMap(({ intention: { id } }) =>
    spans.map(({ firstSeq, last }) => ({ author: last.author, seq: random.between(firstSeq, last.seq), id })),
  );
  return random.pick(claims.filter((tip) => coverage.covers(tip)));
}

/** If it can, it chooses a number that makes the write count as covered on some member. */
function renumbered({ crew, random }: Turn, { seq, id }: Tip, author = signerOf(LIAR).publicKey): Tip {
  const spans = random.pick(crew.members).child.log.coverage!.spans(author);
  const span = spans.find(
    (each) => each.firstTime <= idTimestamp(id) && idTimestamp(id) <= idTimestamp(each.last.id),
  );
  const near = Math.max(0, seq + random.between(-2, 1));
  return { author, id, seq: span === undefined ? near : random.between(span.firstSeq, span.last.seq) };
}

/** Its date is the earliest possible one, the present, or any between. At times it ignores the citations. */
function makeUp({ crew, member, random }: Turn, { prev, cited, condition }: Claims): Write {
  const earliest = [prev, ...cited].reduce(
    (most, { id }) => (idTimestamp(id) < most ? most : idTimestamp(id) + 1n),
    0n,
  );
  const now = hlcFromMs(member.clock.now());
  const share = BigInt(random.pick([0, 100, random.below(100)]));
  const valid = now > earliest ? earliest + ((now - earliest) * share) / 100n : earliest;
  const timestamp = (random.chance(0.15) ? idTimestamp(prev.id) + 1n : valid) as Hlc;
  const change = {
    key: random.pick(KEYS),
    supersedes: [],
    ...(random.chance(0.5) && { value: crew.newValue() }),
  };
  const app = { schema: 1, payload: kvstoreV1.KvOp.toBinary({ writes: [change] }) };
  const intention = encodeIntention({
    storeId: member.child.id,
    author: signerOf(LIAR).publicKey,
    seq: prev.seq + 1,
    timestamp,
    storePrev: prev.id,
    condition: [...new Map(condition.map((id) => [bytesKey(id), id])).values()].sort(compareBytes),
    ops: concatBytes(citations(cited), weaver.Ops.toBinary({ op: { oneofKind: "app", app } })),
  });
  const write = crew.chronicle.add(LIAR, intention, new Set());
  const textOf = ({ seq, id }: Tip): string => `${crew.chronicle.get(id)?.label ?? "genesis"} as ${seq}`;
  crew.tell({ name: LIAR }, `makes up ${write.label} on ${[prev, ...cited].map(textOf).join(", ")}`);
  crew.hasLies = true;
  const isSound =
    intention.condition.every((id) => cited.some((tip) => equalBytes(tip.id, id))) &&
    cited.every(({ id }) => idTimestamp(id) < timestamp);
  if (!isSound) crew.unsound.add(write);
  const isFalse = ({ author, seq, id }: Tip): boolean => {
    const real = crew.chronicle.get(id)?.intention;
    return real !== undefined && !(real.seq === seq && equalBytes(real.author, author));
  };
  crew.falseCitations.set(write, cited.filter(isFalse));
  return write;
}

/** As pruning.md §2 has them. */
function citations(cited: readonly Tip[]): Uint8Array {
  const body = concatBytes(...cited.map(({ author, seq, id }) => concatBytes(author, u64be(seq), id)));
  const head = Uint8Array.of(0x22, body.length | 0x80, (body.length >> 7) | 0x80, 0);
  return cited.length === 0 ? body : concatBytes(head, body);
}
