/** A part of rule 2: a value does not leave its writer before its key. */
import type { Store } from "@lattice/kernel";
import type { Holder, Written } from "../../life/holder.ts";
import { loseDisk } from "../../life/commands/mishaps.ts";
import type { Person } from "../../life/person.ts";
import { picked, rootOn, storeOn } from "../../life/step.ts";
import { GOOD_CONDITIONS } from "../../network/conditions.ts";
import { Violation } from "../../violation.ts";
import type { Step } from "../circle-team.ts";
import { asInsider, lifeStep } from "./actors.ts";
import { insert } from "./values.ts";

/** The packets of different sessions often overtake each other on it. */
const SHAKY = { ...GOOD_CONDITIONS, jitterMs: 200 };
const LOOK_EVERY_MS = 10;
const LOOK_COUNT_MAX = 1_000;

/** A device writes offline. Its connection to one peer returns, breaks as soon as that has the value, and then the disk is lost. */
export async function reconnectBriefly(given: Step): Promise<void> {
  const step = asInsider(given);
  const { team, person, circle } = step;
  const { network, chronicle } = team;
  const others = team.holders.filter((each) => each !== person);
  const eachWay = (peers: readonly Holder[], act: (from: string, to: string) => void): void => {
    for (const { name } of peers) {
      act(person.name, name);
      act(name, person.name);
    }
  };

  team.tell(person, "writes offline, and is then online for a moment");
  eachWay(others, (from, to) => network.sever(from, to));
  const before = new Set(chronicle.keyNotes());
  const isWritten = await insert(step);
  const root = rootOn(team, person);
  const child = storeOn(person, team.data);
  chronicle.watch();
  const note = chronicle.keyNotes().find((each) => !before.has(each) && root?.log.has(each.id) === true);
  if (!isWritten || note === undefined || root?.isOpen !== true || child?.isOpen !== true)
    return eachWay(others, (from, to) => network.heal(from, to));

  const key = writtenBy(person, root, note.id);
  const value = writtenBy(person, child, child.history.local.ownTip().id);
  const isSent = (write: Written): boolean => others.some((each) => each.hasWrite(write));
  eachWay([picked(others, step.pick)!], (from, to) => {
    network.heal(from, to);
    network.setConditions(from, to, SHAKY);
  });
  for (let count = 0; count < LOOK_COUNT_MAX && !isSent(value); count++) await team.pause(LOOK_EVERY_MS);
  eachWay(others, (from, to) => network.sever(from, to));
  if (isSent(value) && !isSent(key))
    throw new Violation("missing key", `${person.name} has sent a value of ${circle.label} before its key`);
  if (isSent(value)) team.trace.count("keys that came before a break");

  eachWay(others, (from, to) => {
    network.heal(from, to);
    network.setConditions(from, to, undefined);
  });
  await loseDisk(lifeStep(step));
}

function writtenBy(author: Person, store: Store, id: Written["id"]): Written {
  return { store, id, seq: store.history.local.get(id)!.intention.seq, author };
}
