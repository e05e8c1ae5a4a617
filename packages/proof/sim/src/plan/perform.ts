/** Performs the actions of a plan. Actions that are impossible at the moment are skipped. */
import { runAttack } from "../byzantine/attack.ts";
import { performChange, performHoliday } from "../churn/perform-change.ts";
import type { World } from "../world.ts";
import type { Action, Attack } from "./action.ts";
import { performDeed } from "./deeds.ts";
import { performMachineFault } from "./machine-faults.ts";
import { performNetworkFault } from "./network-faults.ts";

export function perform(world: World, action: Action): void {
  const { kind } = action;
  world.trace.count(`action ${kind}`);
  world.begin(performAny(world, action));
}

async function performAny(world: World, action: Action): Promise<void> {
  switch (action.kind) {
    case "write":
    case "create":
    case "join":
    case "sync":
    case "upgrade":
    case "verify":
      return performDeed(world, action);
    case "partition":
    case "weather":
    case "bad-way":
    case "move":
    case "storm":
      return performNetworkFault(world, action);
    case "attack":
      return attack(world, action);
    case "role":
    case "readmit":
    case "depart":
    case "archive":
    case "unarchive":
    case "invite":
      return performChange(world, action);
    case "holiday":
      return performHoliday(world, action);
    default:
      return performMachineFault(world, action);
  }
}

/** Does nothing if the liar does not have the store or the victim is gone. */
async function attack(world: World, action: Attack): Promise<void> {
  const machine = world.machines[action.machine];
  const victim = world.machines[action.victim];
  const store = machine && world.storeOf(machine, action.store);
  if (machine === undefined || victim === undefined || store === undefined) return;
  if (!world.isLiar(machine) || world.isLiar(victim) || victim.isGone) return;
  world.tell(machine, `${action.name}, towards ${victim.name} in store ${action.store}`);
  const accomplice = world.machines[action.accomplice ?? action.machine]!;
  await runAttack(action.name, { world, machine, accomplice, victim, store, seed: action.seed });
}
