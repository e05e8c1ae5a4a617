/** Runs one command of a plan. */
import { versionsOf } from "../cells.ts";
import { copy, exportRoot, importBackup } from "./backups.ts";
import { status, verify, wait, waitForPerson } from "./claims.ts";
import { noteCutNewcomers } from "../invites/cut-newcomers.ts";
import { createChild, deleteAny, put, read, restore } from "./data.ts";
import { addDevice, recover, removeDevice } from "./devices.ts";
import { changeToken, corruptKeeper, fillQuota, restartKeeper, rollBackKeeper, separate } from "./keeper.ts";
import { invite, replacePhrase, useInvite, withdrawInvite } from "../invites/honest.ts";
import { abuseInvite } from "../invites/hostile.ts";
import { lie } from "./lies.ts";
import type { Command, CommandKind } from "../life-plan.ts";
import {
  calm,
  disconnect,
  forgetRepaired,
  loseDisk,
  loseFolder,
  passDays,
  rot,
  setClock,
} from "./mishaps.ts";
import { deleteCopy, destroy, dropFiles, leave } from "./deletions.ts";
import { archiveFor, erase, prune } from "./pruning.ts";
import { readBack } from "./read-back.ts";
import { repair } from "./repairs.ts";
import { handOver, readmit, revoke, setRole } from "./roles.ts";
import { forgeRow, putOwnRow } from "./rules.ts";
import { about, picked, type Step } from "../step.ts";
import type { Team } from "../team.ts";
import { leakInvite, steal } from "./theft.ts";

const COMMANDS: Readonly<Record<CommandKind, (step: Step) => unknown>> = {
  put: (step) => put(step, { isFile: false }),
  putFile: (step) => put(step, { isFile: true }),
  deleteKey: deleteAny,
  restore,
  read,
  createChild,
  keepChildren: ({ team, person, store, pick }) => {
    const pattern = pick % 3 === 0 ? "none" : "all";
    return team.ask(person, `keepChildren ${store.path} ${pattern}`, (client) =>
      client.store.syncChildren({ ...about(store), pattern }),
    );
  },
  fetchAlways: ({ team, person, store, pick }) => {
    const fetch = pick % 3 === 0 ? "on-demand" : "always";
    return team.ask(person, `fetch ${store.path} ${fetch}`, (client) =>
      client.store.setFileFetching({ ...about(store), fetch }),
    );
  },
  dropFiles,
  freeFiles: ({ team, person, store }) =>
    team.ask(person, `freeFiles ${store.path}`, (client) => client.store.freeFiles(about(store))),
  deleteCopy,
  leave,
  archive: ({ team, store }) =>
    team.ask(team.owner, `archive ${store.path}`, (client) => client.store.archive(about(store))),
  unarchive: ({ team, store }) =>
    team.ask(team.owner, `unarchive ${store.path}`, (client) => client.store.unarchive(about(store))),
  destroy,
  revoke,
  readmit,
  putOwnRow,
  forgeRow,
  addDevice,
  removeDevice,
  steal,
  leakInvite,
  invite,
  useInvite,
  withdrawInvite,
  abuseInvite,
  replacePhrase,
  lie,
  recover,
  setRole,
  handOver,
  waitForPerson,
  setClock,
  prune,
  erase,
  archiveFor,
  export: exportRoot,
  import: importBackup,
  copy,
  wait,
  status,
  readBack,
  repair,
  verify,
  stop: ({ team, person }) => {
    team.tell(person, "stops");
    return person.stop();
  },
  kill: ({ team, person }) => {
    team.tell(person, "loses power");
    team.trace.count("power failures");
    person.losePower();
  },
  start: ({ team }) => Promise.all(team.people.map((person) => person.start())),
  disconnect,
  reconnect: ({ team }) => {
    team.tell(undefined, "are connected again");
    team.network.healAll();
  },
  loseDisk,
  loseFolder,
  rot: (step) => rot(step, [step.person, ...step.team.people]),
  fillDisk: ({ person }) => (person.blobs.isTight = !person.blobs.isTight),
  days: passDays,
  calm: ({ team }) => calm(team),
  separate,
  restartKeeper,
  changeToken,
  fillQuota,
  corruptKeeper,
  rollBackKeeper,
  damageKeeper: (step) => rot(step, [step.team.keeper!]),
};

/** They leave everybody's knowledge as good as it was. */
const QUIET: ReadonlySet<CommandKind> = new Set([
  "status",
  "wait",
  "waitForPerson",
  "calm",
  "start",
  "reconnect",
]);

const BY_OWNER: ReadonlySet<CommandKind> = new Set(["revoke", "erase", "setRole", "handOver"]);

export async function perform(team: Team, command: Command): Promise<void> {
  const { kind, who, twin, diesAfterMs, fillsAfterMs } = command;
  const store = picked(team.dataModel.stores, command.store)!;
  const people = [...new Set([who, twin ?? who].map((number) => picked(team.people, number)!))];
  const victim = BY_OWNER.has(kind) ? team.owner : people[0]!;
  const spare =
    diesAfterMs === undefined
      ? undefined
      : team.queue.after(
          diesAfterMs,
          "power",
          () => void COMMANDS.kill({ ...command, team, store, person: victim }),
        );
  const { disk } = victim.machine;
  const keepRoom =
    fillsAfterMs === undefined
      ? undefined
      : team.queue.after(fillsAfterMs, "disk", () => disk.setFault("full"));
  // With two people at once, a loss could not be laid at the door of one `--force`.
  const insists = command.insists && people.length === 1;
  await Promise.all(people.map((person) => COMMANDS[kind]({ ...command, insists, team, store, person })));
  spare?.();
  keepRoom?.();
  disk.setFault("none");
  team.isCalm &&= QUIET.has(kind);
  showRows(team);
  await team.pause(command.pauseMs);
  forgetRepaired(team);
  noteCutNewcomers(team);
  team.dataModel.assertNothingLost();
}

/** Open apps query their tables, so nodes save columns and load them after a start. Later reads check those. */
function showRows({ dataModel, people }: Team): void {
  const item = dataModel.items().findLast(({ row }) => row !== undefined);
  // A node may be down, or lack the store.
  if (item !== undefined) void Promise.allSettled(people.map((person) => versionsOf(person, item)));
}
