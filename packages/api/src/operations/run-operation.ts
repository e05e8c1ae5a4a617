/** The table of operations, and what is done around each of them. */
import type { Store } from "@lattice/kernel";
import { advice, codeIn, LatticeError, reason, reasonOf, say, type Reason } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { CallContext, WithReasons } from "@lattice/rpc";
import { keeperLacks } from "../keepers/holders.ts";
import { watchLateDevices } from "../members/late-devices.ts";
import { account } from "./account.ts";
import { betweenSwitches } from "./between-switches.ts";
import { circles } from "./circles.ts";
import { invites } from "./invites.ts";
import { keepers } from "./keepers.ts";
import { members } from "./members.ts";
import { notices } from "./notices.ts";
import type { Caller, Operation } from "./operation.ts";
import { person } from "./person.ts";
import type { OperationName, ReplyOf, RequestOf } from "./signatures.ts";

type Table<Names extends OperationName> = { readonly [Name in Names]: Operation<Name> };
type Outcome<Name extends OperationName> = Promise<WithReasons<ReplyOf<Name>>>;

export const OF_STORES = { ...members, ...invites, ...notices, ...keepers, ...circles };
export const OF_NODE = { ...person, ...account };
export const OPERATIONS: Table<OperationName> = { ...OF_STORES, ...OF_NODE };

/** Returns the methods of a service for a part of the table. */
export function operationHandlers<Names extends OperationName>(
  node: NodeCore,
  part: Record<Names, unknown>,
  hostName?: string,
): { [Name in Names]: (request: RequestOf<Name>, context: CallContext) => Outcome<Name> } {
  const handlerOf =
    (name: Names) =>
    (request: RequestOf<Names>, { signal }: CallContext) =>
      runOperation(node, { name, request }, { signal, hostName });
  return Object.fromEntries(Object.keys(part).map((name) => [name, handlerOf(name as Names)])) as never;
}

export async function runOperation<Name extends OperationName>(
  node: NodeCore,
  { name, request }: { name: Name; request: RequestOf<Name> },
  caller: Caller,
): Outcome<Name> {
  const { kind, run: runEntry }: Operation<Name> = OPERATIONS[name];
  const run = (): Outcome<Name> =>
    runEntry(node, request, caller)
      .catch(async (error: unknown) => {
        // A refusal has changed nothing, so the change can run again with a phrase that the user has never seen.
        const mayRepeat = kind === "changes-members" && codeIn(reasonOf(error))?.code === "phrase-needed";
        const phrase = mayRepeat ? (await node.account()).implicitPhrase : undefined;
        if (phrase === undefined) throw error;
        return await runEntry(node, { ...request, phrase }, caller);
      })
      .catch((error: unknown) =>
        name === "joinAccount" ? Promise.reject(error as Error) : sayWherePhraseIs(node, error),
      );
  await node.noticeClock();
  if (kind === "read") return await betweenSwitches(node, run, () => node.whenAllSwitched());
  await node.whenAllSwitched();
  caller.signal.throwIfAborted();
  const { store, dryRun } = request as { store?: string; dryRun?: boolean };
  if (kind === "write") return await (dryRun === true ? run() : withUnlocking(node, request, run));
  // A cut can take the name of the store away, so this comes first.
  const roots = store === undefined ? node.people.roots() : [node.rootOf(node.open(store))];
  // A root that cannot be written must not hold up the others. The operation meets the same error there.
  await Promise.allSettled(roots.map((root) => node.migrate(root, { isDryRun: dryRun === true })));
  if (dryRun === true) return await run();
  const lateDevices = roots.map(watchLateDevices);
  const reply = await withUnlocking(node, request, run);
  const unshared = await Promise.all(roots.map((root) => warnOfDueKeys(node, root)));
  // The caller may stop the node next, and other members learn of a change only from a keeper. This waits a few seconds at most.
  const untold = await Promise.all(roots.map((root) => warnOfUntoldKeepers(node, root)));
  const warnings = [...unshared.flat(), ...untold.flat(), ...lateDevices.flatMap((warn) => warn())];
  // Several roots may have the same keeper.
  const byText = new Map(warnings.map((warning) => [say(warning), warning]));
  for (const warning of byText.values()) (reply as { warnings: Reason[] }).warnings.push(warning);
  return reply;
}

/** Each use of a phrase also opens the circles that wait for it. That comes last, because a refusal must change nothing. */
async function withUnlocking<Reply>(
  node: NodeCore,
  request: object,
  run: () => Promise<Reply>,
): Promise<Reply> {
  const reply = await run();
  const { phrase, oldPhrase } = request as { phrase?: string; oldPhrase?: string };
  for (const each of [phrase, oldPhrase]) if (each) await node.unlockCircles(each);
  return reply;
}

/** Somebody who has never looked at their phrase cannot give it. A move by link asks for the phrase of another account. */
async function sayWherePhraseIs(node: NodeCore, cause: unknown): Promise<never> {
  const said = reasonOf(cause);
  if (codeIn(said)?.code !== "phrase-needed" || (await node.account()).unsavedPhrase === undefined)
    throw cause;
  const text = reason`${said}; it is still on this device, so first ${advice("confirm-phrase", "write it down")}`;
  throw new LatticeError(LatticeError.from(cause).code, text, { cause });
}

/** A new phrase, device or person opens no circle before its keys are passed on. */
async function warnOfDueKeys(node: NodeCore, root: Store): Promise<Reason[]> {
  if (await node.offerCircleKeys(root)) return [];
  return [
    "this device has yet to pass on the keys of some circles: keep it online until a keeper takes them",
  ];
}

async function warnOfUntoldKeepers(node: NodeCore, root: Store): Promise<Reason[]> {
  if (!root.isOpen) return [];
  const keepers = await node.keepers();
  return (await keepers.untold(root)).map((keeper) => {
    const obstacle = keepers.obstacle(root, keeper);
    if (obstacle !== undefined) return reason`a keeper has not taken this change, because ${obstacle}`;
    return keeperLacks(node.labelOf(root, keeper), "has not heard of this change yet");
  });
}
