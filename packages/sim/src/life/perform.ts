/** Runs one command of a plan. */
import { copy, exportRoot, importBackup } from "./backups.ts";
import { status, verify, wait, waitForPerson } from "./claims.ts";
import { createChild, deleteKey, put, read, restore } from "./data-commands.ts";
import { addDevice, recover, removeDevice } from "./device-commands.ts";
import {
  changeToken,
  corruptKeeper,
  restartKeeper,
  rollBackKeeper,
  separate,
} from "./keeper/keeper-commands.ts";
import type { Command, CommandKind } from "./life-plan.ts";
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
import { deleteCopy, destroy, dropFiles, leave } from "./parting-commands.ts";
import { archiveFor, erase, prune } from "./pruning-commands.ts";
import { handOver, readmit, revoke, setRole } from "./role-commands.ts";
import { deleteRow, putField, restoreRow } from "./row-commands.ts";
import { about, picked, rootOf, type Step } from "./step.ts";
import type { Team } from "./team.ts";
import { steal } from "./theft.ts";

const COMMANDS: Readonly<Record<CommandKind, (step: Step) => unknown>> = {
  put: (step) => put(step, { isFile: false }),
  putFile: (step) => put(step, { isFile: true }),
  deleteKey,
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
  upgrade: ({ team }) =>
    team.ask(team.owner, "upgrade", (client) => client.store.upgrade(about(rootOf(team)))),
  addDevice,
  removeDevice,
  steal,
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
  verify,
  stop: ({ team, person }) => {
    team.tell(person, "stops");
    return person.stop();
  },
  kill: ({ team, person }) => {
    team.tell(person, "loses power");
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
  rot,
  fillDisk: ({ person }) => (person.blobs.isTight = !person.blobs.isTight),
  days: passDays,
  calm: ({ team }) => calm(team),
  separate,
  restartKeeper,
  changeToken,
  corruptKeeper,
  rollBackKeeper,
};

const ROW_COMMANDS: typeof COMMANDS = {
  ...COMMANDS,
  put: (step) => putField(step, { isFile: false }),
  putFile: (step) => putField(step, { isFile: true }),
  deleteKey: deleteRow,
  // Few plans delete a row before they restore one.
  restore: async (step) => {
    if (step.team.deletedRows.size === 0) await deleteRow(step);
    await restoreRow(step);
  },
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
  const store = picked(team.ledger.stores, command.store)!;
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
  const run = (team.storeType === "" ? COMMANDS : ROW_COMMANDS)[kind];
  await Promise.all(people.map((person) => run({ ...command, insists, team, store, person })));
  spare?.();
  keepRoom?.();
  disk.setFault("none");
  team.isCalm &&= QUIET.has(kind);
  await team.pause(command.pauseMs);
  forgetRepaired(team);
  team.ledger.assertNothingLost();
}
