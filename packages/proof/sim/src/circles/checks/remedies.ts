/** A part of rule 2: people do what `FollowAccess` advises, and then see more rows. */
import { equalBytes, toHex } from "@lattice/model";
import { recovered } from "../../life/commands/devices.ts";
import { calm } from "../../life/commands/mishaps.ts";
import type { Person } from "../../life/person.ts";
import { picked, rootOn } from "../../life/step.ts";
import { Violation } from "../../violation.ts";
import { lifeStep } from "../commands/actors.ts";
import { setPerson, unlock } from "../commands/people.ts";
import { identitiesOf, type Identity } from "../model/reach.ts";
import { shownRows } from "../tables.ts";
import { EXCEPTION, type Wait } from "./access.ts";
import { healedDevices } from "./agreement.ts";

interface Helper extends Identity {
  readonly holder: Wait["holders"][number];
  /** The holder itself, or a device on which its user can give the phrase. */
  readonly device: Person | undefined;
}

/** Tries only one of the holders, so that each must help alone. */
export async function followAdvice(wait: Wait, pick: number): Promise<void> {
  const { team, person, circle } = wait;
  if (wait.holders.length === 0)
    throw new Violation("advice", `${person.name} waits for nobody in ${circle.label}`);
  const named = new Set(wait.holders.map(({ key }) => toHex(key)));
  if (!wait.useful.isSubsetOf(named))
    throw new Violation("advice", `${person.name} leaves out a holder of ${circle.label}`);
  if (!named.isSubsetOf(wait.useful))
    team.trace.count(`${EXCEPTION}a named holder has only keys that no row needs`);
  const helper = picked(
    helpersOf(wait).filter(({ key }) => wait.useful.has(key)),
    pick,
  );
  if (helper === undefined) return team.trace.count("waits that nobody at hand can end");

  const { holder, label } = helper;
  const before = await shownRows(wait);
  if (!(await addAgain(wait, helper)) || !(await givePhrase(wait, helper))) return;
  await calm(team);
  if ((await shownRows(wait)).length <= before.length)
    throw new Violation(
      "advice",
      `${person.name} has waited for ${label} in ${circle.label}, who does not help`,
    );
  team.trace.count(
    `helped by ${holder.isPhrase ? "a phrase" : "a device"}${holder.isInside ? "" : " after an addition"}`,
  );
}

/** Leaves out the devices that are gone, although nobody has removed them. */
function helpersOf({ team, person, holders }: Wait): Helper[] {
  const devices = healedDevices(team);
  const identities = identitiesOf(team);
  return holders.flatMap((holder) => {
    const identity = identities.find(({ key }) => key === toHex(holder.key));
    if (identity === undefined) return [];
    if (holder.isPhrase !== (identity.phrase !== undefined))
      throw new Violation("advice", `${person.name} is wrong about ${identity.label}`);
    const device = devices.find((each) =>
      holder.isPhrase
        ? equalBytes(rootOn(team, each)!.roster.person, holder.person)
        : equalBytes(each.machine.key, holder.key),
    );
    const mayRecover = holder.isPhrase && identity.user!.phrase === identity.phrase;
    return device !== undefined || mayRecover ? { ...identity, holder, device } : [];
  });
}

/** Returns false if the team has no admin for it. */
async function addAgain(wait: Wait, { holder, label }: Helper): Promise<boolean> {
  const { team, circle } = wait;
  if (holder.isInside) return true;
  const admin = healedDevices(team).find((each) => rootOn(team, each)!.roster.can(each.machine.key, "admin"));
  if (admin === undefined) return false;
  if (!(await setPerson({ ...wait, person: admin }, { key: holder.person, label, isIn: true })))
    throw new Violation("advice", `${admin.name} cannot add ${label} to ${circle.label}`);
  await team.pause(3_000);
  return true;
}

/** Returns false if the simulation has no machine for a recovery. */
async function givePhrase({ team }: Wait, { phrase, device, user }: Helper): Promise<boolean> {
  if (phrase === undefined) return true;
  if (device === undefined)
    return (await recovered(lifeStep({ team, person: user!.devices.at(-1)!, pick: 0 }))) !== undefined;
  await unlock({ team, person: device }, phrase);
  return true;
}
