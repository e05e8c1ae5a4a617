/**
 * The end of a plan. All sites sync, and admins repair what keeps them apart. Then all devices move to one site, and remove every
 * attacker that they can see. The attackers try again, and a new site that never prunes gets all writes.
 */
import { verifyStore } from "@lattice/kernel";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import { Role } from "@lattice/systemstore";
import { Violation } from "../violation.ts";
import { KEY_ATTACKS } from "./attacks/keys.ts";
import { MEMBER_ATTACKS } from "./attacks/members.ts";
import { anyOf, type Turn } from "./cast.ts";
import { checked } from "./checked.ts";
import { areTogether, checkSame, checkSameRoot } from "./checks/agreement.ts";
import { checkVerdicts } from "./checks/members.ts";
import { checkKeysInTheEnd } from "./checks/secrets.ts";
import { checkAudit, isCutOf } from "./checks/snapshots.ts";
import type { Write } from "./chronicle.ts";
import { CHECKPOINTING } from "./deeds/checkpointing.ts";
import { offer, sync } from "./deeds/exchange.ts";
import { KEY_DEEDS } from "./deeds/keys.ts";
import { valuesIn, write } from "./deeds/writing.ts";
import { namesOf } from "./key.ts";
import { purge } from "./purge.ts";
import { tally } from "./tally.ts";

const { scribble, addKey, reconsent, strike, stepDown, lift, reuse, raiseEarly } = MEMBER_ATTACKS;
const LAST_ATTACKS = [
  scribble,
  scribble,
  addKey,
  addKey,
  reconsent,
  strike,
  stepDown,
  lift,
  reuse,
  raiseEarly,
];
const LAST_KEY_ATTACKS = [
  KEY_ATTACKS.exactKey,
  KEY_ATTACKS.exactKey,
  KEY_ATTACKS.wrongKey,
  KEY_ATTACKS.privateKey,
];
const OWN_WRITES_WAIT_MS = HOUR_MS;
const SHUFFLE_CHANCE = 0.15;
const SHUFFLED_PARTS = 4;
const VERIFY_ROOT_CHANCE = 0.05;

export async function finale(turn: Turn): Promise<void> {
  const { cast, site, random } = turn;
  const { plan, sites } = cast;
  await reunite({ ...turn, random: random.fork("reunion") });
  for (const each of sites) await checkAudit(cast, each);
  await verify({ ...turn, site: random.pick(sites) });
  cast.tell(undefined, `move to ${site.name}`);
  sites.length = 1;
  if (plan.isEncrypted) await checked(turn, KEY_DEEDS.settleKeys);
  const isOut = cast.hostile().length > 0 && (await purge(turn));
  if (isOut) await attackAgain(turn);
  if (plan.isEncrypted) {
    if (!isOut && cast.hostile().length > 0) await checked(turn, random.pick(LAST_KEY_ATTACKS));
    for (const deed of [write, KEY_DEEDS.settleKeys]) await checked(turn, deed);
    checkKeysInTheEnd(cast, site);
  }
  await checkVerdicts(cast, site);
  await compareWithNewSite(turn);
}

async function reunite(turn: Turn): Promise<void> {
  const { cast, site: hub } = turn;
  const { chronicle, sites } = cast;
  const isUnited = (): boolean => sites.every((site) => areTogether(cast, hub, site));
  // Devices stop waiting for earlier writes of their own.
  if (sites.some(({ hasLostDisk }) => hasLostDisk)) await cast.pause(OWN_WRITES_WAIT_MS);
  cast.tell(undefined, "sync until nothing changes");
  if (cast.plan.isEncrypted) {
    KEY_DEEDS.raiseQuota(turn);
    await checked(turn, () => offer(turn, [...cast.landlord.held]));
  }
  await syncAll(turn);
  for (const site of sites) {
    if (isUnited()) break;
    await checked({ ...turn, site }, CHECKPOINTING.prune);
    await syncAll(turn);
  }
  if (chronicle.hasHiddenFork) cast.count("plans with a hidden fork");
  if (!isUnited()) return cast.count("plans that end apart");
  const verdicts = chronicle.verdictsIn(hub.child);
  const lost = new Set(sites.flatMap(({ had }) => [...had.keys()]).filter((each) => !verdicts.has(each)));
  // The only archive with a write may have been on a lost disk.
  if (lost.size > 0 && isHistoryKnown(turn) && !sites.some(({ hasLostDisk }) => hasLostDisk))
    throw new Violation("loss", `all are on one checkpoint, but lack ${namesOf(lost)}`);
}

async function syncAll(turn: Turn): Promise<void> {
  const { cast } = turn;
  const version = (): string =>
    cast.sites
      .flatMap(({ root, child }) => [
        root.log.head.wseq,
        child.log.head.wseq,
        cast.chronicle.checkpointOf(child)?.label,
      ])
      .join();
  for (let before = ""; before !== version();) {
    before = version();
    for (const other of cast.sites.slice(1)) await checked({ ...turn, other }, sync);
    if (cast.plan.isEncrypted) await checked(turn, KEY_DEEDS.settleKeys);
  }
}

/** Rule 4. */
async function verify({ cast, site, random }: Turn): Promise<void> {
  for (const store of random.chance(VERIFY_ROOT_CHANCE) ? [site.root, site.child] : [site.child]) {
    // A forged span can end in the id of a write that it does not cover, which `verify` rightly reports.
    const isForged = (problem: string): boolean =>
      cast.chronicle.hasForgery && /^(heads|tips|forks):/.test(problem);
    const problems = (await verifyStore(store)).problems.filter((problem) => !isForged(problem));
    if (problems.length > 0) throw new Violation("verify", `${site.name}: ${problems.join("; ")}`);
  }
}

/** Rule 11. */
async function attackAgain(turn: Turn): Promise<void> {
  const { cast, site, random } = turn;
  const { system } = site.root;
  const verdictsNow = () =>
    new Map([site.root, site.child].flatMap((store) => [...cast.chronicle.verdictsIn(store)]));
  if (cast.plan.isEncrypted) await checked(turn, KEY_DEEDS.settleKeys);
  const roles = new Map(cast.keys.map((key) => [key, system.roleNow(key.publicKey)]));
  const verdicts = verdictsNow();
  const rounds = [LAST_ATTACKS, LAST_ATTACKS];
  const hadPeople = system.hasPeople();
  // A raise that is dated back can give an effect to old ops.
  if (!hadPeople) rounds.push([raiseEarly]);
  if (cast.plan.isEncrypted) rounds.push(LAST_KEY_ATTACKS);
  for (const attacks of rounds) {
    await cast.pause(1_000);
    await checked(turn, random.pick(attacks));
  }
  const changed = cast.keys.filter(
    (key) => system.roleNow(key.publicKey) !== (roles.get(key) ?? Role.UNSPECIFIED),
  );
  if (changed.length > 0)
    throw new Violation("comeback", `removed keys have changed the role of ${namesOf(changed)}`);
  for (const [each, verdict] of verdictsNow()) {
    if (each.payload === undefined || (verdict === "counts") === (verdicts.get(each) === "counts")) continue;
    const wasLocked = verdicts.get(each) === "unread";
    const [check, message] = wasLocked
      ? ["late key", `a removed member has published the key of ${each.name}, which changes a value`]
      : ["late write", `removed keys have ${verdict === "counts" ? "made a write count" : "cut a write"}`];
    const { isHostile, publicKey } = cast.key(each.author);
    const terms = system.standingOf(publicKey)?.terms ?? [];
    const isNoLongerDevice = !hadPeople && isHostile && terms.some(({ kind }) => kind !== undefined);
    const isCutBlindly = cast.chronicle.blindCuts.some((cut) => isCutOf(cut, each));
    // The limits of encryption.md and people.md name both.
    const isKnown = wasLocked ? isCutBlindly : verdict === "cut" && isNoLongerDevice;
    if (!isKnown) throw new Violation(check, message);
    cast.trace.meetKnownFault(check, message);
  }
}

/** Rules 1 and 14. */
async function compareWithNewSite(turn: Turn): Promise<void> {
  const { cast, site, random } = turn;
  const { chronicle, plan } = cast;
  const covered = chronicle.checkpointOf(site.child)?.covered;
  const partCount = random.chance(SHUFFLE_CHANCE) ? SHUFFLED_PARTS : 1;
  if (covered ? !isHistoryKnown(turn) : partCount === 1 && !plan.hasWindow && !plan.isEncrypted) return;
  const late = await cast.visitor("newcomer", anyOf(random, cast.users(), [site.device])!);
  const verdicts = chronicle.verdictsIn(site.child);
  const partsOf = (writes: Write[]): Write[][] =>
    partCount === 1
      ? [writes]
      : [...Map.groupBy(random.shuffled(writes), () => random.below(partCount)).values()];
  const parts = [
    ...partsOf(chronicle.logOf(site.root)).map((part) => ({ store: late.root, part })),
    ...partsOf([...verdicts.keys()]).map((part) => ({ store: late.child, part })),
  ];
  for (const { store, part } of random.shuffled(parts)) await store.ingest(part.map(({ signed }) => signed));
  await late.settle();
  checkSameRoot(site, late);
  if (partCount > 1) cast.count("replays in another order");
  if (covered === undefined) return await checkSame(cast, site, late);
  await checkVerdicts(cast, late);
  const full = chronicle.verdictsIn(late.child);
  const differing = [...verdicts.keys()].filter((each) => full.get(each) !== verdicts.get(each));
  // The verdict on a covered cut is final, and so it can judge later writes differently.
  if (differing.some((each) => covered.has(each) && each.payload === undefined)) return;
  // It also comes first, so it can cancel a cut that has come to outrank it: by a readmission, or by its own author's removal.
  const { system, roster } = site.root;
  const mayOutrank = (later: Write, cut: Write): boolean =>
    system.standingOf(later.intention.author)!.terms.some(({ isReturn }) => isReturn) ||
    !roster.can(cut.intention.author, "admin");
  const cancelled = differing.filter(
    (each) =>
      each.op?.oneofKind === "cut" &&
      covered
        .entries()
        .some(([cut, verdict]) => verdict === "counts" && isCutOf(cut, each) && mayOutrank(each, cut)),
  );
  const wrong = differing.filter(
    (each) => !covered.has(each) && !cancelled.some((cut) => cut === each || isCutOf(cut, each)),
  );
  if (wrong.length > 0)
    throw new Violation("verdict", `a site that never prunes has another verdict on ${namesOf(wrong)}`);
  if (differing.length > 0) return cast.count("plans with a cut below the checkpoint");
  if (valuesIn(late.child).join() !== valuesIn(site.child).join())
    throw new Violation("data", "a site that never prunes shows other values");
  cast.count("plans that equal the full history");
}

/** Whether the model can tell which writes each snapshot stands for, and what each of them had seen. */
function isHistoryKnown({ cast: { chronicle, type } }: Turn): boolean {
  const { hasLies, hasForgery, hasHiddenFork, hasOverlap } = chronicle;
  return !hasLies && !hasForgery && !hasHiddenFork && !(hasOverlap && type === tally);
}
