/** Performs the changes of members and of the status of stores, through the node's API. */
import { Role, roleName } from "@lattice/systemstore";
import type { Store } from "@lattice/kernel";
import { DAY_MS } from "@lattice/model/internal/time-units";
import type { Machine } from "../machine.ts";
import { attempt } from "../plan/attempt.ts";
import { kill, startMachine, stopMachine } from "../plan/machine-life.ts";
import type { World } from "../world.ts";
import type { Change, Holiday } from "./change.ts";

export async function performChange(world: World, change: Change): Promise<void> {
  const machine = world.machines[change.machine];
  const store = machine && world.storeOf(machine, change.store);
  if (machine === undefined || store === undefined) return;
  await attempt(world, machine, change.kind, async () => {
    const done = await doChange(world, { machine, store }, change);
    if (done === undefined) return;
    world.tell(machine, `${done.text} in store ${change.store}`);
    world.trace.count(`change ${done.kind}`);
  });
}

interface Actor {
  readonly machine: Machine;
  readonly store: Store;
}

interface Done {
  readonly kind: string;
  readonly text: string;
}

async function doChange(world: World, actor: Actor, change: Change): Promise<Done | undefined> {
  const { machine, store } = actor;
  const node = machine.node!;
  switch (change.kind) {
    case "role":
      return changeRole(world, actor, change);
    case "readmit": {
      const member = world.machines[change.member]!;
      const { to } = await node.roles.readmit(store, member.key, undefined);
      return { kind: "readmit", text: `readmits ${member.name} as ${roleName(to)}` };
    }
    case "depart":
      world.authors.mayBeCut(machine.key);
      world.tell(machine, `begins to leave store ${change.store}`);
      await node.departures.leave(store);
      return { kind: "leave", text: "has asked to leave" };
    case "archive":
    case "unarchive":
      await node.lifecycle.setStatus(node.entryOf(store), change.kind === "archive" ? "archived" : "active");
      return { kind: change.kind, text: `has run ${change.kind}` };
    case "invite":
      return invite(world, actor, change);
  }
}

async function changeRole(
  world: World,
  { machine, store }: Actor,
  { member: number, role, backMs, keepsAdmitted = false }: Change & { kind: "role" },
): Promise<Done | undefined> {
  const member = world.machines[number]!;
  const before = machine.node!.membersOf(store).roleNow(member.key);
  if (role <= before && role < Role.WRITER) world.authors.mayBeCut(member.key);
  if (role <= before) world.authors.mayBeDemoted(member.key);
  const sinceMs = backMs === undefined ? undefined : machine.clock!.now() - backMs;
  const request = { member: member.key, role, sinceMs, keepsAdmitted, evictsAdmitted: true };
  const { from, to, cut } = await machine.node!.roles.change(store, request);
  if (from === to && cut === undefined) return undefined;
  const lowering = to === Role.UNSPECIFIED ? "revoke" : "demote";
  const kind = to > from ? "promote" : member === machine ? "step down" : lowering;
  if (backMs !== undefined) world.trace.count("change with an earlier cut");
  const since = backMs === undefined ? "" : `, from ${backMs} ms ago,`;
  return { kind, text: `changes the role of ${member.name} to ${roleName(to) || "none"}${since}` };
}

async function invite(
  world: World,
  { machine, store }: Actor,
  { newcomers, role, afterMs, store: number }: Change & { kind: "invite" },
): Promise<Done> {
  const { token } = await machine.node!.invite(store, { role, expiresInMs: 0 });
  const redeem = (newcomer: Machine): Promise<void> =>
    attempt(world, newcomer, "join", async () => {
      for await (const { stage } of newcomer.node!.join(token))
        if (stage === "done") world.tell(newcomer, `joined store ${number}`);
      world.addMirror(newcomer, number);
    });
  world.queue.after(afterMs, "join", () => {
    if (!world.isRepaired) for (const each of newcomers) world.begin(redeem(world.machines[each]!));
  });
  return { kind: "invite", text: `invites ${newcomers.map((each) => `m${each}`).join(" and ")}` };
}

export async function performHoliday(world: World, { forMs }: Holiday): Promise<void> {
  const running = world.machines.filter(({ isOn }) => isOn);
  await Promise.all(running.map((machine) => stopMachine(world, machine)));
  // Other faults may have started some again.
  const restarted = world.machines.filter(({ isOn }) => isOn);
  if (!world.isRepaired) {
    for (const machine of restarted) kill(world, machine, { machine: false });
    world.skipTime(forMs);
    world.tell("all", `are off for ${Math.round(forMs / DAY_MS)} days`);
  }
  await Promise.all([...running, ...restarted].map((machine) => startMachine(world, machine)));
}
