/** A part of rule 2: if a node says that a holder has everything, the team can lose every other disk. */
import { REVOCATION_WAIT_MS } from "@lattice/node/internal/people";
import type { daemon } from "@lattice/proto";
import { Violation } from "../../violation.ts";
import { isReadable } from "../cells.ts";
import type { Holder } from "../holder.ts";
import type { SimKeeper } from "../keeper/sim-keeper.ts";
import { labelOf, serves, type Item } from "../data-model.ts";
import type { Person } from "../person.ts";
import { about, allOf, picked, rootOf, storeOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";
import { isClosedStore } from "./backups.ts";

/** A node that returns through a keeper has all stores by then. */
const RETURN_MS = 20_000;

interface Claim {
  readonly holder: Holder;
  readonly items: readonly Item[];
}

/** Looks at the disks of the holders that have the verdict `complete`. Returns what each must have. */
export function checkVerdicts(step: Step, receipts: readonly daemon.MemberReceipt[]): Claim[] {
  const { team, person, store } = step;
  if (team.hasHiddenLoss || team.outsiders.has(person) || person.isLeaving) return [];
  // What the node lacks is missing from its comparison, unless the whole store is: then it must not say so.
  const items = team.dataModel
    .items(store)
    .filter((item) => person.hasWrite(item) || (team.isCalm && storeOn(person, item.store) === undefined));
  return receipts.flatMap(({ peer, verdict }) => {
    const holder = team.holderOf(peer);
    // Members give up copies without telling everybody at once. A keeper never does.
    if (verdict !== "complete" || holder === undefined || !(team.isCalm || holder === team.keeper)) return [];
    const lacked = items.find((item) => !serves(holder, item));
    if (lacked === undefined) return { holder, items };
    throw new Violation("claim", `${holder.name} "has everything", but lacks ${labelOf(lacked)}`);
  });
}

/** One such holder loses power. A copy of its disk then runs in a world in which no other is left. */
export async function readBack(step: Step): Promise<void> {
  const { team, person, store, pick } = step;
  const reply = await team.ask(person, `status ${store.path}`, (client) =>
    client.store.receipts({ ...about(store), refresh: true }),
  );
  const linked = await team.ask(person, "link", (client) => client.store.link(about(rootOf(team))));
  const claims = isDone(reply) ? checkVerdicts(step, reply.members) : [];
  const claim = (pick % 3 > 0 && claims.find(({ holder }) => holder === team.keeper)) || picked(claims, pick);
  if (claim === undefined || claim.items.length === 0 || !isDone(linked)) return;
  const { holder, items } = claim;
  team.tell(holder, "loses power, and a copy of its disk is all that is left");
  const survivor =
    holder === team.keeper
      ? await returnThroughKeeper(team, { person, link: linked.link })
      : await copyOfMember(team, holder as Person);
  let lost = await firstLost(survivor, items);
  // A removal that has failed can leave its cut in a child. The keeper then sends that device nothing for a while.
  if (lost !== undefined && holder === team.keeper && team.suspects.has(person)) {
    await team.pause(REVOCATION_WAIT_MS);
    lost = await firstLost(survivor, items);
  }
  if (lost !== undefined)
    throw new Violation("read-back", `${holder.name} "has everything", but ${labelOf(lost)} is lost`);
  await survivor.end();
  team.trace.count(holder === team.keeper ? "read back from the keeper" : "read back from a member");
}

interface Survivor {
  readonly reader: Person;
  end(): Promise<unknown>;
}

async function firstLost({ reader }: Survivor, items: readonly Item[]): Promise<Item | undefined> {
  for (const item of items) if (!(await isReadable(reader, item).catch(isClosedStore))) return item;
  return undefined;
}

async function copyOfMember(team: Team, member: Person): Promise<Survivor> {
  const reader = await team.double(member);
  await reader.stop();
  member.losePower();
  reader.machine.disk.copyFrom(member.machine.disk);
  reader.blobs.copyFrom(member.blobs);
  await Promise.all([member.start(), reader.start()]);
  return { reader, end: () => reader.stop() };
}

async function returnThroughKeeper(
  team: Team,
  { person, link }: { person: Person; link: string },
): Promise<Survivor> {
  const network = team.otherNetwork();
  const keeper: SimKeeper = team.keeper!.copyAfterPowerFailure(network);
  const reader = await team.double(person, network);
  await team.ask(reader, "return through the copy", (client) => allOf(client.node.join({ token: link })));
  await team.pause(RETURN_MS);
  return { reader, end: () => Promise.all([reader.stop(), keeper.stop()]) };
}
