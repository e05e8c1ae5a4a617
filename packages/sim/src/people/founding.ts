/** Creates the store and its first members. Each team is made once, and then copied. */
import { createGenesis } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, sha256 } from "@lattice/model";
import { foundWithPhrase } from "@lattice/node/internal/people";
import { Role } from "@lattice/systemstore";
import { Prng } from "../prng.ts";
import { Cast, type Turn } from "./cast.ts";
import { Chronicle } from "./chronicle.ts";
import { addDevice, addPerson, addRecoveryKey, newcomerOf, phraseOf } from "./joining.ts";
import { isOldTeam, type PeoplePlan } from "./people-plan.ts";

const SITE_NAMES = ["north", "south", "west"];
const teams = new Map<number, Cast>();

export async function teamOf(team: number): Promise<Cast> {
  if (!teams.has(team)) {
    const random = new Prng(BigInt(team));
    const cast = new Cast(random, { keepsTimeline: true });
    await cast.finish(found({ cast, random }, isOldTeam(team)));
    teams.set(team, cast);
  }
  return teams.get(team)!;
}

/** Spreads the team's devices over the sites of a plan. */
export async function copyTeam(
  { cast, random }: Turn,
  team: Cast,
  { siteCount }: Pick<PeoplePlan, "siteCount">,
): Promise<void> {
  cast.geneses = team.geneses;
  cast.serial = team.serial;
  cast.chronicle = new Chronicle(team.chronicle);
  cast.keys = team.keys.map((key) => ({ ...key, site: random.below(siteCount) }));
  cast.pause(team.clock.now() - cast.clock.now() + 1_000);
  for (const { who, text } of team.trace.timeline) cast.tell({ name: who }, text);
  for (const name of SITE_NAMES.slice(0, siteCount)) {
    const site = await cast.newSite(name);
    cast.sites.push(site);
    await site.root.ingest(cast.chronicle.madeFor(site.root).map(({ signed }) => signed));
  }
}

async function found(turn: Turn, isOld: boolean): Promise<void> {
  const { cast, random } = turn;
  const named = cast.newSigner("device");
  const wanted = { type: kvstore, hlc: new HybridClock(cast.clock), random };
  const newcomer = { ...newcomerOf(turn, named), phraseKey: phraseOf("phrase1").keys.publicKey };
  const founding = isOld ? undefined : await foundWithPhrase(wanted, newcomer);
  const root = founding?.genesis ?? createGenesis({ ...wanted, signer: named.signer });
  cast.geneses = {
    root,
    child: createGenesis({ ...wanted, signer: named.signer, parent: sha256(root.body) }),
  };
  const site = await cast.newSite("all");
  cast.sites.push(site);
  await founding?.admit(site.view(site.root, named.signer));
  for (const { op, author } of cast.chronicle.heldBy(site.root))
    if (op?.oneofKind === "admit" && op.admit.box) addRecoveryKey(cast, "phrase1", op.admit, author);
  const [first] = cast.keys;
  cast.add(named, first && { person: first.id, by: first.id });
  const roles = [
    random.pick([Role.ADMIN, Role.ADMIN, Role.WRITER, Role.OWNER]),
    random.pick([Role.READER, Role.WRITER, Role.WRITER, Role.ADMIN]),
  ];
  for (const role of random.shuffled(roles)) {
    cast.pause(1_000);
    await addPerson(turn, { role, hasPhrase: random.chance(0.7) });
  }
  for (let count = random.between(1, 2); count > 0; count--) {
    cast.pause(1_000);
    await addDevice(turn);
  }
}
