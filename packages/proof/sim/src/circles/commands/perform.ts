/** Runs one command of a plan. */
import { perform as performInLife } from "../../life/commands/perform.ts";
import type { CommandKind as LifeKind } from "../../life/life-plan.ts";
import type { Person } from "../../life/person.ts";
import type { CircleTeam, Step } from "../circle-team.ts";
import type { Command, OwnKind } from "../circles-plan.ts";
import { asInsider } from "./actors.ts";
import { copyKey, forgeNote, forgeValue, replayValue, supplyKey } from "./forgeries.ts";
import { bringBack, choose, leaveTeam, noteTime, removePerson, removeStolen, unlock } from "./people.ts";
import { reconnectBriefly } from "./reconnect-briefly.ts";
import { recoverAlone } from "./recover-alone.ts";
import { changeRow, clear, eraseRows, insert, overtakeKey, read, undo } from "./values.ts";

const COMMANDS: Readonly<Record<OwnKind, (step: Step) => Promise<unknown>>> = {
  write: (step) => insert(asInsider(step)),
  edit: (step) => changeRow(step, "edit"),
  delete: (step) => changeRow(step, "delete"),
  undo,
  read,
  add: (step) => choose(step, { isIn: true }),
  remove: (step) => choose(step, { isIn: false }),
  clear,
  eraseRows,
  unlock: (step) => unlock(step),
  noteTime: ({ team }) => noteTime(team),
  removePerson,
  removeStolen,
  bringBack,
  leaveTeam,
  recoverAlone,
  restart: ({ team, person }) => restart(team, person),
  forgeValue,
  replayValue,
  copyKey,
  supplyKey,
  forgeNote,
  overtakeKey,
  reconnectBriefly,
};

export async function perform(team: CircleTeam, command: Command): Promise<void> {
  const { kind, twin: _twin, ...rest } = command;
  const person = deviceOf(team, command.who, command);
  // `life` judges ordinary rows, and its model knows nothing of the removals that this world adds.
  team.dataModel.retire(() => true);
  if (kind in COMMANDS) await performOwn(team, person, command);
  else
    await performInLife(team, {
      ...rest,
      kind: kind as LifeKind,
      who: team.people.indexOf(person),
      store: 1,
      insists: true,
    });
  team.notePhrases();
}

export async function restart(team: CircleTeam, person: Person): Promise<void> {
  team.tell(person, "restarts");
  await person.stop();
  await person.start();
}

async function performOwn(team: CircleTeam, person: Person, command: Command): Promise<void> {
  const { kind, pick, twin, diesAfterMs, pauseMs } = command;
  const step = { team, person, pick, whom: team.users[command.whom]!, circle: team.circles[command.circle]! };
  const losePower = (): void => {
    team.tell(person, "loses power");
    team.trace.count("power failures");
    person.losePower();
  };
  const spare = diesAfterMs === undefined ? undefined : team.queue.after(diesAfterMs, "power", losePower);
  const rival = twin === undefined ? undefined : deviceOf(team, twin, command);
  await Promise.all([
    COMMANDS[kind as OwnKind](step),
    rival && choose({ ...step, person: rival }, { isIn: kind !== "add" }),
  ]);
  spare?.();
  team.isCalm = false;
  await team.pause(pauseMs);
}

/** The owner stands in for a user who has no device left. */
function deviceOf(team: CircleTeam, user: number, { device }: Command): Person {
  const devices = team.devicesOf(team.users[user]!);
  return devices.at(device % devices.length) ?? team.owner;
}
