/**
 * A device loses power in the middle of a task that takes several steps, and then starts again.
 * The tasks call the node's API through `world.ask`, which returns when the node dies. An app's call would hang.
 */
import { toHex } from "@lattice/model";
import { allOf } from "../../life/step.ts";
import { isDone } from "../../life/team.ts";
import { look, pursue } from "../advice.ts";
import type { Device } from "../model.ts";
import type { Turn } from "../town.ts";
import { withAccount } from "./devices.ts";
import { repeatChanges } from "./repeat-changes.ts";
import { anyAdminDevice, arrive, askForInvite, GROUP_SIZE } from "./teams.ts";

/** The power fails at most this long after the task has begun. */
const DELAY_MS_MAX = 80;

export async function losePower(turn: Turn): Promise<void> {
  const task = turn.random.pick([whileCreating, whileJoining, whileLinking, whileMovingKeeper]);
  await task(turn);
}

/** The model ignores the new team, which may or may not exist. It must do no harm to the account's other teams. */
async function whileCreating(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const device = random.pick(withAccount(turn).devices);
  const request = { name: town.nextSecret("team"), keeper: town.token() };
  await interrupt(turn, device, () =>
    town.world.ask(device.host, "createTeam", ({ node }) => node.createTeam(request)),
  );
}

/** The newcomer opens the same invite again afterwards. */
async function whileJoining(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const club = random.pick(town.clubs);
  const token = await askForInvite(turn, club, { role: "writer", uses: GROUP_SIZE });
  const isNewcomer = ({ human }: Device): boolean => !club.roles.has(human) && !club.former.has(human);
  const device = town.devices.find(isNewcomer) ?? town.newHuman("command").devices[0]!;
  await interrupt(turn, device, () =>
    town.world.ask(device.host, "joinTeam", ({ node }) => allOf(node.joinTeam({ token, early: true }))),
  );
  await pursue({
    town,
    device,
    club,
    what: "join again",
    isImpossible: ({ code }) => code === "already-member",
    attempt: (edge, choices) => edge.join(token, choices),
  });
  club.roles.set(device.human, "writer");
  await arrive(turn, device, club);
}

/** The device that makes the link loses power. The person gives the new device up if it does not get into the account. */
async function whileLinking(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const { world } = town;
  const maker = random.pick(withAccount(turn).devices);
  const device = town.newDevice(maker.human);
  await town.open(device);
  const reply = await interrupt(turn, maker, async () => {
    const link = await world.ask(maker.host, "linkDevice", ({ node }) => node.linkDevice({}));
    if (!isDone(link)) return undefined;
    return await world.ask(device.host, "joinAccount", ({ node }) => node.joinAccount({ link: link.token }));
  });
  if (isDone(reply)) await town.visit(device, () => look(town, device));
  else await town.destroy(device);
}

/** The admin then goes back to the keeper that the other teams use. */
async function whileMovingKeeper(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const { world } = town;
  const club = random.pick(town.clubs);
  const device = anyAdminDevice(turn, club);
  const token = town.token(town.keepers.find((each) => each !== club.keeper));
  const keeper = toHex(club.keeper.signer.publicKey);
  await interrupt(turn, device, async () => {
    const added = await world.ask(device.host, "addKeeper", ({ store }) =>
      store.addKeeper({ store: club.id, token }),
    );
    if (!isDone(added)) return;
    await world.ask(device.host, "removeKeeper", ({ store }) =>
      store.removeKeeper({ store: club.id, keeper }),
    );
  });
  await repeatChanges(town, device, club);
}

/** Runs a task on a device that has synced, and cuts its power at a random time. The device is open again afterwards. */
async function interrupt<T>({ town, random }: Turn, device: Device, task: () => Promise<T>): Promise<T> {
  const { world } = town;
  const { host, human } = device;
  await town.close(device);
  town.connect(device);
  await host.start({ isPage: human.uses !== "command" });
  await world.pause(3_000);

  const failure = world.pause(random.unit() * DELAY_MS_MAX).then(() => {
    world.tell(device, "loses power");
    host.losePower();
  });
  const [result] = await Promise.all([task(), failure]);
  world.trace.count("power failures");
  await town.goOnline(device);
  return result;
}
