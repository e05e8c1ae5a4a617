/** A device is stolen. The thief attacks the account and its teams, and the person removes it with the phrase. */
import { toHex } from "@lattice/model";
import { AccountNotes } from "@lattice/node/internal/people";
import type { Person } from "../life/person.ts";
import { picked } from "../life/step.ts";
import { isDone } from "../life/team.ts";
import { Violation } from "../violation.ts";
import { calm, linkFrom } from "./daily-life.ts";
import type { Household, Turn } from "./household.ts";

const ACCOUNT = { store: "my-account" };
const REMOVALS_MAX = 3;

/** Each returns the devices that the thief has gained. */
const ATTACKS: readonly ((turn: Turn) => Promise<Person[] | void>)[] = [
  async ({ household, device }) => [await linkFrom(household, device)].filter((each) => each !== undefined),
  async ({ household: { world }, device }) =>
    void (await world.ask(device, "destroyAccount", ({ store }) => store.destroy(ACCOUNT))),
  async ({ household: { world, teams }, device, pick }) => {
    const { store: team } = picked(teams, pick)!;
    await world.ask(device, "destroyTeam", ({ node }) => node.destroyTeam({ team }));
  },
  async ({ household: { world, teams }, device, pick }) => {
    const { dataId } = picked(teams, pick)!;
    await world.ask(device, "erase", ({ store }) => store.erase({ store: toHex(dataId), force: true }));
  },
  async ({ household: { world, devices }, device, pick }) => {
    const victim = toHex((picked(devices, pick) ?? device).machine.key);
    await world.ask(device, "strike", ({ node }) => node.removeFromAccount({ device: victim, force: true }));
  },
  // It lists a team of its own, and says that she has left one of hers.
  async ({ household, device, pick }) => {
    const { store } = picked(household.teams, pick)!;
    await household.createTeam(device);
    await household.world.ask(device, "forgeParting", async () => {
      const { node } = device.machine;
      const parting = node!.open(store).genesisHash;
      await new AccountNotes((await node!.account()).open()).write({ oneofKind: "parting", parting });
      return true;
    });
  },
];

export async function steal(turn: Turn): Promise<void> {
  const { household, device: stolen, pick } = turn;
  const { world } = household;
  if (household.teams.length === 0) return;
  // Nothing can bring back what only the thief has, or what only it knows the way to.
  if (household.isUnsettled || !(await household.accountOn(stolen)).saved) await calm(household);
  await world.pause(10);
  const sinceMs = BigInt(Math.floor(stolen.machine.clock!.now()));
  await world.pause(10);
  world.tell(stolen, "is stolen");
  household.devices = household.devices.filter((each) => each !== stolen);
  const thieves = [stolen];
  const team = picked(household.teams, pick)!;
  const loot = await household.put(stolen, team);
  if (loot !== undefined) team.loot.push(loot);
  for (const attack of new Set([picked(ATTACKS, pick)!, picked(ATTACKS, Math.floor(pick / 7))!]))
    thieves.push(...((await attack(turn)) ?? []));
  await world.pause(pick % 2 === 0 ? 1_500 : 20);
  await remove(household, stolen, sinceMs);
  household.thieves.push(...thieves);
  world.trace.count("thefts");
}

/** She recovers on a new device, and repeats the command until it names no failure. */
async function remove(household: Household, stolen: Person, sinceMs: bigint): Promise<void> {
  const { world, phrase, teams } = household;
  world.network.healAll();
  const remover = await household.newDevice();
  const keep = household.devices.map(({ machine }) => toHex(machine.key));
  household.devices.push(remover);
  for (let count = 1; ; count++) {
    await household.recover(remover, teams[0]!.keeper);
    const known = new Set(remover.machine.node!.hasAccount ? await keysIn(remover) : []);
    const request = { device: toHex(stolen.machine.key), sinceMs, phrase, force: true };
    const reply = await world.ask(remover, `removeFromAccount ${stolen.name}`, ({ node }) =>
      node.removeFromAccount({ ...request, keep: keep.filter((key) => known.has(key)) }),
    );
    if (isDone(reply) && reply.failures.length === 0) return;
    if (count === REMOVALS_MAX)
      throw new Violation(
        "removal",
        `the removal does not finish: ${isDone(reply) ? reply.failures.join() : reply}`,
      );
    await world.pause(60_000);
  }
}

async function keysIn({ machine }: Person): Promise<string[]> {
  return (await machine.node!.account()).root?.system.allKeys().map(toHex) ?? [];
}
