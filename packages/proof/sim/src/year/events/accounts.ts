/** People lose the paper with their phrase, or get a second account by mistake. */
import { look, pursue, savePhrase, type Goal } from "../advice.ts";
import { assertNothingLost, assertOwnsRows } from "../checks.ts";
import { rankOf, type Device } from "../model.ts";
import type { Turn } from "../town.ts";
import { YearViolation } from "../year-violation.ts";
import { withAccount } from "./devices.ts";
import { depart } from "./members.ts";
import { anyAdminDevice, askForInvite, createSecretTeam, insert, newClub } from "./teams.ts";

/** They may notice it when they want to leave a team. */
export async function losePaper(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const human = withAccount(turn);
  const device = random.pick(human.devices);
  await town.visit(device, () => savePhrase(town, device));
  town.world.tell(human, "has lost the paper");
  human.paper = undefined;
  human.isSaved = false;
  human.hasLostPaper = true;
  for (const each of human.devices) each.outranksPaper = true;
  const club = town.clubsOf(human).find((each) => rankOf(each, human) <= 2);
  if (club !== undefined && town.clubsOf(human).length > 1 && random.chance(0.5))
    await depart(turn, club, device);
  if (random.chance(0.2)) town.goOffline(device);
  await pursue({ town, device, what: "newPhrase", attempt: (edge, choices) => edge.newPhrase(choices) });
  await savePhrase(town, device);
  await town.visit(device, () => look(town, device));
  for (const other of human.devices.filter((each) => each !== device)) {
    const { problems } = await town.visit(other, (edge) => edge.account());
    if (!problems.some(({ advice }) => advice.some(({ kind }) => kind === "bring-teams")))
      throw new YearViolation("dead end", `${other.name} does not say that it has the old phrase`, {
        device: other,
      });
    await move(turn, { device: other, maker: device, oldPhrase: undefined });
  }
}

/** On a new device, they create a team or open an invite before they think of their account. */
export async function startSecondAccount(turn: Turn): Promise<void> {
  const { town, random } = turn;
  const human = withAccount(turn);
  const maker = random.pick(human.devices);
  await town.visit(maker, () => savePhrase(town, maker).then(() => look(town, maker)));
  let club = random.pick(town.clubsOf(human));
  const role = rankOf(club, human) > 2 && random.chance(0.5) ? "admin" : "writer";
  const inviter = random.chance(0.5) ? anyAdminDevice(turn, club) : undefined;
  const invite =
    inviter && (await askForInvite(turn, club, { role, uses: role === "admin" ? 1 : 5, inviter }));
  const device = town.newDevice(human);
  const edge = await town.goOnline(device);
  const name = town.next("team");
  if (invite) await edge.join(invite, {});
  else club = newClub(town, { id: await edge.create(name, town.token()), name, owner: human });
  await edge.rename(club.id, invite ? `second ${human.name}` : human.name);
  await insert(turn, { device, club, table: "costs" });
  await town.world.pause(3_000);
  for (const row of club.rows.filter((each) => each.device === device)) {
    row.isConfirmed = true;
    row.isOrphan = !!invite;
  }
  await move(turn, { device, maker, oldPhrase: random.chance(0.5) ? await edge.savePhrase() : undefined });
  await town.visit(device, () =>
    assertNothingLost(town, device).then(() => assertOwnsRows(town, device, club)),
  );
}

/** On a new device, they make the account from their phrase although a keeper has it. The two copies meet at the keeper. */
export async function deriveAccountAgain(turn: Turn): Promise<void> {
  const { town } = turn;
  const human = withAccount(turn);
  const phrase = human.paper;
  if (phrase === undefined) return;
  const device = town.newDevice(human);
  await pursue({ town, device, what: "deriveAccount", attempt: (edge) => edge.saveAccount({ phrase }) });
  await createSecretTeam(turn, device);
  for (const each of human.devices) await town.visit(each, () => look(town, each));
  await town.visit(device, () => look(town, device));
}

async function move(
  { town, random }: Turn,
  { device, maker, oldPhrase }: { device: Device; maker: Device; oldPhrase: string | undefined },
): Promise<void> {
  const link = random.chance(0.5) && (await (await town.goOnline(maker)).linkDevice());
  const wanted = { phrase: device.human.paper!, keeper: await town.addressFor(maker) };
  const attempt: Goal<unknown>["attempt"] = (edge, choices) =>
    link ? edge.joinAccount(link, choices) : edge.recover({ ...choices, ...wanted });
  const remedies: Goal<unknown>["remedies"] = {
    "give-former-phrase":
      ({ choices }) =>
      () =>
        Object.assign(choices, oldPhrase ? { oldPhrase } : { force: true }),
  };
  await town.goOnline(device);
  await pursue({ town, device, what: `move by ${link ? "link" : "phrase"}`, attempt, remedies });
  for (const each of [maker, device]) await town.visit(each, () => look(town, each));
}
