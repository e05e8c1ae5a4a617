/**
 * Undoes one write, as if it had never been applied, when a revocation changes whether it counts. The writes that only it
 * superseded become heads again. Core; no I/O. See registers.ts for the invariants.
 */
import { assert, type IntentionId } from "@lattice/model";
import type { Registers } from "./register-tables.ts";
import { distinct, OpenRegister } from "./open-register.ts";
import type { RegisterWrite } from "./registers.ts";

export interface AppliedWrite extends RegisterWrite {
  readonly isCut: boolean;
}

/** `find` returns another applied write of this key, because the state does not keep superseded values. */
export function takeBackWrite(
  registers: Registers,
  key: Uint8Array,
  { write, find }: { write: AppliedWrite; find: (id: IntentionId) => AppliedWrite | undefined },
): void {
  const register = new OpenRegister(registers, key);
  const isDormant = write.isCut && register.takeDormant(write.id) !== undefined;
  if (!isDormant && !register.removeHead(write.id)) register.addToGrave(write.id);
  const unnamed = isDormant ? [] : [...distinct(write.supersedes)];
  for (let id = unnamed.pop(); id !== undefined; id = unnamed.pop()) {
    if (register.takeFromGrave(id)) continue;
    const back = find(id);
    assert(back !== undefined, "2: a named write without a grave was applied");
    if (back.isCut) {
      register.putDormant(id, back.supersedes);
      unnamed.push(...distinct(back.supersedes));
    } else register.addHead(back);
  }
  register.save();
}
