/** Admins do what their nodes advise after a removal. A part of rule 1: a cut write that was meant to stay comes back. */
import { PoisonReason } from "@lattice/kernel";
import { adviceIn, toHex, type Advice } from "@lattice/model";
import { Violation } from "../../violation.ts";
import { isReadable } from "../cells.ts";
import { labelOf, type Item, type KnownStore } from "../data-model.ts";
import type { Person } from "../person.ts";
import { about, picked, rootOf, rootOn, storeOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";
import { isClosedStore } from "./backups.ts";

/** Returns whether the admin has changed something. */
export async function repair({
  team,
  pick,
  insists,
}: Pick<Step, "team" | "pick" | "insists">): Promise<boolean> {
  const admin = picked(
    team.people.filter((person) => isAdmin(team, person)),
    pick,
  );
  if (admin === undefined) return false;
  const done: boolean[] = [];
  for (const item of team.dataModel.missed()) done.push(await keep(team, admin, item));
  for (const store of team.dataModel.stores.filter(({ hasWindow }) => hasWindow))
    done.push(await settleCheckpoints({ team, person: admin, store, pick, insists }));
  return done.includes(true);
}

function isAdmin(team: Team, person: Person): boolean {
  const isHonest = !team.outsiders.has(person) && person.user !== team.liar?.user && !person.isLeaving;
  return isHonest && rootOn(team, person)?.roster.can(person.machine.key, "admin") === true;
}

async function keep(team: Team, admin: Person, item: Item): Promise<boolean> {
  const member = toHex(item.author.machine.key);
  if (admin === item.author || admin.poisonReasonOf(item) !== PoisonReason.cut) return false;
  const isAdvised = ({ kind, subject }: Advice): boolean =>
    kind === "keep-writes" && member.startsWith(subject!);
  if (!admin.machine.node!.warnings().flatMap(adviceIn).some(isAdvised))
    throw new Violation("missed", `${admin.name} does not say that a revocation has cut ${labelOf(item)}`);
  const reply = await team.ask(admin, `keepWrites ${item.author.name}`, (client) =>
    client.store.keepWrites({ ...about(rootOf(team)), member }),
  );
  if (isDone(reply) && admin.hasWrite(item) && !(await isReadable(admin, item).catch(isClosedStore)))
    throw new Violation("missed", `${admin.name} has kept ${labelOf(item)}, but cannot read it`);
  return isDone(reply);
}

/** Goes back to an earlier checkpoint, or lets a rival give way. */
async function settleCheckpoints({ team, person, store, insists }: Step): Promise<boolean> {
  const [{ kind, subject = "" } = {}] = adviceOn(person, store, { mayReplace: insists });
  if (kind === undefined) return false;
  const isReplacing = kind === "replace-checkpoint";
  // The user has been told that this gives up the writes that only the other side has.
  if (isReplacing) team.dataModel.retire((item) => item.store === store && !person.hasWrite(item));
  const what = isReplacing ? "replace" : subject === "" ? "prune" : "goBack";
  const reply = await team.ask(person, `${what} ${store.path} ${subject}`, (client) =>
    client.store.prune({ ...about(store), ...(isReplacing ? { replace: subject } : { from: subject }) }),
  );
  return isDone(reply);
}

function adviceOn(person: Person, store: KnownStore, { mayReplace }: { mayReplace: boolean }): Advice[] {
  const opened = storeOn(person, store);
  const findings = opened?.isOpen === true ? person.machine.node!.pruning.findings(opened) : [];
  return findings
    .flatMap(adviceIn)
    .filter(({ kind }) => kind === "prune" || (mayReplace && kind === "replace-checkpoint"));
}
