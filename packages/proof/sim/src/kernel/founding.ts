/** Creates the root and its first members. Each team is made once, and then copied to the sites of a plan. */
import { createGenesis } from "@lattice/kernel";
import { RootCipher } from "@lattice/keyring";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, sha256 } from "@lattice/model";
import { Prng } from "../prng.ts";
import { Cast } from "./cast.ts";
import { addRecoveryKey, admit, newcomerOf, phraseOf } from "./deeds/joining.ts";
import { WINDOW_MS, type KernelPlan } from "./kernel-plan.ts";
import { isDevice, newKey, type Key } from "./key.ts";
import { recipientFor } from "./keyrings.ts";
import { foundAtLevel3 } from "./level-3.ts";
import { Site } from "./site.ts";

const SITE_NAMES = ["north", "south", "west", "east"];
const teams = new Map<string, Cast>();

export async function teamOf(plan: KernelPlan): Promise<Cast> {
  const name = JSON.stringify(plan.team);
  if (!teams.has(name)) {
    const cast = new Cast({ ...plan, isEncrypted: false }, { random: new Prng(0n), keepsTimeline: true });
    await cast.finish(found(cast));
    teams.set(name, cast);
  }
  return teams.get(name)!;
}

export async function copyTeam(cast: Cast, team: Cast): Promise<void> {
  const { homes, siteCount } = cast.plan;
  const devices = team.keys.filter(isDevice);
  await cast.pause(team.queue.nowMs + 1_000);
  for (const { who, text } of team.trace.timeline) cast.tell({ name: who }, text);
  cast.keys.push(...team.keys.map((key) => ({ ...key, site: homes[devices.indexOf(key)] ?? 0 })));
  cast.serial = team.serial;
  setGeneses(cast, team.geneses.root, devices[0]!);
  cast.founding = team.chronicle.all.map(({ signed }) => cast.chronicle.add(signed).signed);
  for (const [at, name] of SITE_NAMES.slice(0, siteCount).entries()) {
    const device = cast.keys.find((key) => isDevice(key) && key.site === at) ?? newKey(name, { site: at });
    cast.sites.push(new Site(cast, { name, device }));
  }
  for (const site of cast.sites) {
    await site.start();
    await site.root.ingest(cast.founding);
    await site.settle();
  }
}

async function found(cast: Cast): Promise<void> {
  const { random, plan } = cast;
  const device = newKey(`device${++cast.serial}`);
  const wanted = { type: kvstore, hlc: new HybridClock(cast.clock), random };
  const newcomer = {
    ...newcomerOf(random, device),
    phraseKey: phraseOf("phrase1").keys.publicKey,
  };
  const founding = plan.team.hasPeople ? foundAtLevel3(wanted, newcomer) : undefined;
  setGeneses(cast, founding?.genesis ?? createGenesis({ ...wanted, signer: device.signer }), device);
  const site = new Site(cast, { name: "all", device });
  cast.sites.push(site);
  await site.start();
  await founding?.admit(site.view(device.signer));
  for (const { op, author } of cast.chronicle.all)
    if (op?.oneofKind === "admit" && op.admit.box) addRecoveryKey(cast, "phrase1", op.admit, author);
  const [first] = cast.keys;
  cast.add(device.name, first && { person: first.id, by: first.id });
  for (const { by, ...newcomer } of plan.team.newcomers) {
    await cast.pause(1_000);
    await admit({ cast, random, site, other: site }, cast.keys.filter(isDevice)[by]!, newcomer);
  }
}

function setGeneses(cast: Cast, root: Cast["geneses"]["root"], creator: Key): void {
  const { plan } = cast;
  // The team is the same whatever child the plan has that first needs it.
  const random = cast.random.fork("child");
  const cipher =
    plan.isEncrypted && new RootCipher({ self: recipientFor(creator), random, write: async () => {} });
  const child = createGenesis({
    type: cipher ? cipher.typeOf(cast.type) : cast.type,
    signer: creator.signer,
    hlc: new HybridClock(cast.clock),
    parent: sha256(root.body),
    windowMs: plan.hasWindow ? WINDOW_MS : undefined,
    random,
  });
  cast.geneses = { root, child };
}
