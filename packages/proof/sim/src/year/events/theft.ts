/**
 * A device is stolen. The thief writes a row with it, and attacks the account and its teams through the node's API.
 * The victim recovers on a new device, and removes the stolen one with their phrase and the time of the theft.
 * The checks in end-of-crisis.ts then show that the thief is out, and that all its changes are undone.
 */
import { toHex } from "@lattice/model";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import { AccountNotes } from "@lattice/node/internal/people";
import { isDone } from "../../life/team.ts";
import { FORCE, look, pursue } from "../advice.ts";
import type { Club, Device, Human } from "../model.ts";
import type { Town, Turn } from "../town.ts";
import { linkDevice } from "./devices.ts";
import { calmDown } from "./keepers.ts";
import { insert } from "./teams.ts";

/** After a cut that has turned out void, a keeper withholds a team's tables for five minutes. */
const WITHHOLDING_MS = 6 * MINUTE_MS;
/** Long enough for a device to sync with its keeper. */
const SYNC_MS = 1_500;

interface Theft extends Turn {
  readonly victim: Human;
  /** The stolen device, which now belongs to the thief. */
  readonly thief: Device;
  /** The victim's team that the thief attacks. */
  readonly club: Club;
}

const ATTACKS: readonly ((theft: Theft) => Promise<unknown>)[] = [
  linkOwnDevice,
  destroyAccount,
  destroyTeam,
  eraseTables,
  removeHonestDevice,
  forgeDeparture,
];

export async function steal(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const stolen = random.pick(town.devices.filter((device) => isRemovable(town, device)));
  if (stolen === undefined) return;
  const victim = stolen.human;
  const club = random.pick(town.clubsOf(victim));
  if (victim.devices.length === 1 && random.chance(0.5)) await linkDevice(turn, victim);
  await calmDown(turn);
  await town.goOnline(stolen);
  const others = victim.devices.filter((device) => device !== stolen);
  if (random.fork("offline").chance(0.5)) await leaveOpenAndOffline(town, others);
  await writeLastRow(turn, stolen, club);
  // Nothing can bring back what only the stolen device has.
  if (!victim.isSaved) return town.world.trace.count("thefts skipped");

  // The pauses keep the victim's last write and the thief's first one apart from the time of the cut.
  await town.world.pause(10);
  const sinceMs = Math.floor(stolen.host.machine.clock!.now());
  await town.world.pause(10);
  const theft = { ...turn, victim, club, thief: await handToThief(town, stolen) };
  await forgeRow(theft);
  for (const attack of random.fork("attacks").shuffled(ATTACKS).slice(0, 2)) await attack(theft);
  // The attacks may still be on their way to the keeper when the victim reacts.
  await town.world.pause(random.pick([20, SYNC_MS]));

  await removeStolenDevice(theft, sinceMs);
  for (const device of others.filter(({ isOffline }) => isOffline)) await town.goOnline(device);
  await town.world.pause(WITHHOLDING_MS);
  await town.close(...town.thieves);
  town.victims.add(victim);
  town.world.trace.count("thefts");
}

/** Whether its person has a team, and a phrase that outranks the device. */
function isRemovable(town: Town, { human, outranksPaper }: Device): boolean {
  return human.paper !== undefined && !outranksPaper && town.clubsOf(human).length > 0;
}

/**
 * These devices are cut off for a few seconds, until the thief is removed. They then learn of the
 * removal and of the victim's last row together, and in either order.
 */
async function leaveOpenAndOffline(town: Town, devices: readonly Device[]): Promise<void> {
  for (const device of devices) await town.goOnline(device);
  for (const device of devices) town.goOffline(device);
}

/** The removal must keep this row, although the victim's other devices may be off and lack it. */
async function writeLastRow(turn: Turn, device: Device, club: Club): Promise<void> {
  const { town } = turn;
  await insert(turn, { device, club, table: "notes" });
  await town.world.pause(SYNC_MS);
  await look(town, device);
}

/** The thief runs the command on the device's data, even if its owner has used an app. */
async function handToThief(town: Town, stolen: Device): Promise<Device> {
  town.world.tell(stolen, "is stolen");
  await town.close(stolen);
  stolen.human.devices = stolen.human.devices.filter((each) => each !== stolen);
  const human: Human = {
    name: `${town.next("thief")}-`,
    uses: "command",
    devices: [],
    paper: undefined,
    isSaved: false,
    isAway: false,
  };
  const thief = { ...stolen, human };
  town.thieves.push(thief);
  await town.open(thief);
  await town.world.pause(SYNC_MS);
  return thief;
}

async function forgeRow({ town, thief, club }: Theft): Promise<void> {
  const row = { table: "notes", text: town.nextSecret("forgery"), hasFile: false } as const;
  const id = await town.world.ask(thief.host, "thief:insert", () => thief.edge!.insert(club.id, row));
  if (!isDone(id)) return;
  town.forgeries.push({ club, row: { ...row, id } });
  town.world.trace.count("forged rows");
}

async function linkOwnDevice({ town, thief }: Theft): Promise<void> {
  const link = await town.world.ask(thief.host, "thief:linkDevice", () => thief.edge!.linkDevice());
  if (!isDone(link)) return;
  const linked = town.newDevice(thief.human);
  town.thieves.push(linked);
  const edge = await town.open(linked);
  await town.world.ask(linked.host, "thief:joinAccount", () => edge.joinAccount(link));
}

function destroyAccount({ town, thief }: Theft): Promise<unknown> {
  return town.world.ask(thief.host, "thief:destroyAccount", ({ store }) =>
    store.destroy({ store: "my-account" }),
  );
}

function destroyTeam({ town, thief, club }: Theft): Promise<unknown> {
  return town.world.ask(thief.host, "thief:destroyTeam", ({ node }) => node.destroyTeam({ team: club.id }));
}

function eraseTables({ town, thief, club }: Theft): Promise<unknown> {
  const node = thief.host.machine.node!;
  return town.world.ask(thief.host, "thief:erase", async ({ store }) => {
    const root = node.resolve(club.id);
    const tables = node.dataChildOf(root) ?? root;
    return await store.erase({ store: toHex(tables.row.id), force: true });
  });
}

/** If the victim has no other device, the stolen one removes itself. */
function removeHonestDevice({ town, random, thief, victim }: Theft): Promise<unknown> {
  const { key } = random.pick(victim.devices) ?? thief;
  return town.world.ask(thief.host, "thief:removeDevice", ({ node }) =>
    node.removeFromAccount({ device: key, force: true }),
  );
}

/** The thief lists a team of its own in the account, and records there that the victim has left one of theirs. */
async function forgeDeparture({ town, thief, club }: Theft): Promise<void> {
  const { world } = town;
  const name = town.nextSecret("team");
  // The model ignores this team. The victim is warned about it, and keeps it.
  await world.ask(thief.host, "thief:create", () => thief.edge!.create(name, town.token()));
  await world.ask(thief.host, "thief:forgeDeparture", async () => {
    const node = thief.host.machine.node!;
    const { genesisHash } = node.open(club.id);
    const account = (await node.account()).open();
    await new AccountNotes(account).write({ oneofKind: "parting", parting: genesisHash });
    return true;
  });
}

async function removeStolenDevice({ town, victim, thief }: Theft, sinceMs: number): Promise<void> {
  const phrase = victim.paper!;
  const keep = victim.devices.map(({ key }) => key);
  const device = town.newDevice(victim);
  await pursue({
    town,
    device,
    what: "recover",
    attempt: (edge, choices) => edge.recover({ ...choices, phrase, keeper: town.keeper.address() }),
  });
  await pursue({
    town,
    device,
    what: `removeStolenDevice ${thief.name}`,
    remedies: FORCE,
    attempt: (edge, choices) => edge.removeDevice({ ...choices, phrase, device: thief.key, sinceMs, keep }),
  });
}
