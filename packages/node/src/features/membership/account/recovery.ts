/**
 * Brings an account and its teams to this device with the recovery phrase, as after the loss of all other devices
 * (accounts.md). Driver of recovery/recovery-plan.ts.
 *
 * The phrase determines the account's *genesis*, the first write, which identifies the store. So the user needs only
 * the address of a device or a keeper that has the account. Each step can be repeated.
 *
 * The plan's verdict is `inside` if this device is in the account already, and can read it. Otherwise the device must
 * join the account first, and the verdict says whom to ask.
 */
import type { Store } from "@lattice/kernel";
import { LatticeError, say, type Reason } from "@lattice/model";
import { encodeStoreLink } from "@lattice/systemstore";
import type { JoinChoices } from "../joining/joining.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { canRecoverWith } from "../people/add-phrase.ts";
import type { AccountTasks } from "./background/account-tasks.ts";
import { enterAccount } from "./enter-account.ts";
import type { OwnAccount } from "./own-account.ts";
import { chooseAccount } from "./own/choose-account.ts";
import { failureToReport, mayAskNext, planRecovery, type RecoveryFacts } from "./recovery/recovery-plan.ts";
import { explainForRecovery } from "./sources/explain-for-recovery.ts";
import { awaitReceipts } from "./sources/holders.ts";
import { sourcesAmong, type Sources } from "./sources/order-sources.ts";
import { holdersOf, needsAddress, sourcesAt, sourcesOfMove } from "./sources/whom-to-ask.ts";
import type { TeamFailure } from "./teams/team-joiner.ts";

export interface RecoveryRequest extends Pick<JoinChoices, "name" | "force" | "signal"> {
  readonly phrase: string;
  /**
   * An address or a token of a keeper, or an address or a link of another device. A node needs none if it has the
   * account, has imported it, or is bringing teams from another account, and can ask the peers of those.
   */
  readonly keeper?: string | undefined;
}

/**
 * Enters the account with its phrase, and then its teams. It also tries those that the account lists as gone, because a
 * thief may have written that. Returns the other teams that have failed.
 */
export function recover(tasks: AccountTasks, request: RecoveryRequest): Promise<TeamFailure[]> {
  return tasks.parts.joiner.duringRecovery(() => runRecovery(tasks, request));
}

async function runRecovery(
  tasks: AccountTasks,
  { phrase, keeper, ...choices }: RecoveryRequest,
): Promise<TeamFailure[]> {
  const { own, joiner } = tasks.parts;
  const { people, custody, retirements } = own.ports;
  const genesis = own.genesisOf(phrase);
  const genesisHash = genesis.hash;
  const phraseKey = keysOfPhrase(phrase).publicKey;
  // A keeper that may have lost writes says so for each store, but the user should read it once.
  const lossByText = new Map<string, Reason>();
  const onLoss = (warning: Reason): void => {
    lossByText.set(say(warning), warning);
  };

  // The account syncs before the teams, so that its list of them is current. If that fails, the list serves as it is.
  const syncAccount = (): Promise<boolean> =>
    custody.catchUp(own.rootOrThrow(), choices.signal ?? new AbortController().signal);

  const copyBeforeSync = own.storeOf(genesisHash);
  // An earlier join with the phrase may have entered the root like any other store, without making it the account.
  if (copyBeforeSync !== undefined && own.isActive(copyBeforeSync))
    await own.inTurn(() => chooseAccount(own, genesisHash));
  // A copy can say `inside` although the account has removed this device. So the device syncs, and plans again.
  if (planRecovery(factsOf(own, copyBeforeSync, keeper)) === "inside") await syncAccount();
  const copy = own.storeOf(genesisHash);
  const verdict = planRecovery(factsOf(own, copy, keeper));
  const mustJoin = verdict !== "inside";
  if (mustJoin) {
    // If the join fails, its error should not make the user doubt a good phrase. The phrase is not mistyped if this
    // node has a copy of its account, or if one of its teams has that phrase.
    const isPhraseRight =
      copy !== undefined || own.otherRoots().some((root) => canRecoverWith(root, phraseKey));
    const enter = entryWithPhrase(tasks, { genesis, isPhraseRight }, { ...choices, phrase, onLoss });
    if (verdict === "needs-address") throw needsAddress();
    if (verdict === "ask-address") await enter(await sourcesAt(own, keeper!, choices.signal));
    if (verdict === "ask-keepers") await enter(holdersOf(own, copy!).keepers);
    if (verdict === "ask-keepers-and-devices") await enter(sourcesAmong(holdersOf(own, copy!)));
    if (verdict === "ask-teams") await enterThroughAny(sourcesOfMove(own), enter);
  }
  // The node adds this phrase to its future teams. If the user has just typed it, the device need not keep it.
  await people.usePhrase(phraseKey);
  await own.phrase.confirmIfTyped(phrase);

  if (mustJoin) await syncAccount();
  const failures = await joiner.enterAll({ ...choices, phrase, onLoss });

  // Each recovery adds a device, and a person can have only so many. So `makeRoom` removes devices that have long been
  // silent. They go from the account and its teams together, so none goes if this node may not write to the account.
  const roots = own.writableRoot ? [own.writableRoot, ...own.teams()] : [];
  const removals = await retirements.makeRoom(roots, { ...choices, phrase });
  joiner.noteRecoveryWarnings([...lossByText.values(), ...removals]);

  // The process may end next, so the keepers get the new device's writes now, and the other devices a moment to confirm
  // them.
  await tasks.settle(...own.teams());
  await awaitReceipts(own);
  return failures;
}

/** Returns a function that joins the account at the given peers. A join needs a link, so it builds one. */
function entryWithPhrase(
  tasks: AccountTasks,
  { genesis, isPhraseRight }: { genesis: ReturnType<OwnAccount["genesisOf"]>; isPhraseRight: boolean },
  choices: JoinChoices,
): (members: Sources) => Promise<void> {
  const { hash: genesisHash, body, signature } = genesis;
  return async (members) => {
    const token = encodeStoreLink({ genesis: { body, signature: signature! }, members });
    await enterAccount(tasks, { genesisHash, token }, choices).catch((error: unknown) =>
      explainForRecovery(error, { isPhraseRight }),
    );
  };
}

/** Asks the peers in turn, because a join gives up as soon as its first peer lacks the account. */
async function enterThroughAny(sources: Sources, enter: (members: Sources) => Promise<void>): Promise<void> {
  const failures: LatticeError[] = [];
  for (const source of sources) {
    try {
      return await enter([source]);
    } catch (error) {
      const failure = LatticeError.from(error);
      if (!mayAskNext(failure)) throw error;
      failures.push(failure);
    }
  }
  throw failureToReport(failures) ?? needsAddress();
}

function factsOf(own: OwnAccount, copy: Store | undefined, address: string | undefined): RecoveryFacts {
  return {
    copy: kindOfCopy(own, copy),
    hasEnded: own.whyEnded !== undefined,
    isLocked: own.root?.gate.find("locked") !== undefined,
    hasAddress: address !== undefined,
    isMoving: own.isMoving,
  };
}

function kindOfCopy(own: OwnAccount, copy: Store | undefined): RecoveryFacts["copy"] {
  if (copy === undefined) return "none";
  return copy === own.root ? "own" : "imported";
}
