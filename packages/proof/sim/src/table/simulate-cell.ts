/**
 * Runs one cell of the table: it arranges the situation, tries the operation, follows its advice, and checks the
 * outcome. The rules are the laws of laws/laws.ts.
 */
import type { Problem } from "@lattice/app";
import { cacheSignatureVerdicts, sha256, toHex, utf8 } from "@lattice/model";
import { importLateCode } from "@lattice/model/internal/waiting";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import { newPhrase } from "@lattice/node/internal/people";
import { headingOf, type Breach } from "../laws/breach.ts";
import { exceptionFor } from "../laws/exceptions.ts";
import type { LifeOutcome } from "../life/team.ts";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { watchForBugs } from "../watch-for-bugs.ts";
import { pursue } from "../year/advice.ts";
import { simulateTimers } from "../year/edges/app-timers.ts";
import { membersOf } from "../year/model.ts";
import { Town } from "../year/town.ts";
import { YearViolation, type YearCheck } from "../year/year-violation.ts";
import { arrange } from "./arrange.ts";
import { hasPasskey, nameOf, type Cell } from "./cell.ts";
import { runHeedlessly } from "./heedless.ts";
import { OPERATIONS } from "./operations/all-operations.ts";
import type { Attempt } from "./operations/operation.ts";
import { checkOutcome } from "./outcome.ts";
import { PasswordManager } from "./password-manager.ts";
import { CALLED, CallRecorder } from "./product-calls.ts";
import { remediesForErrors } from "./remedies.ts";
import { findPaper, mislayPaper, type Scene } from "./scene.ts";

export interface CellOutcome extends LifeOutcome {
  readonly cell: string;
  /** The headings of the breaches that no exception covers. */
  readonly broken: readonly string[];
}

const CAUSES: Partial<Record<YearCheck, string>> = {
  lost: "a confirmed row is missing",
  evicted: "a device lacks the team or a member",
  outsider: "a device shows a team that its person is not in",
  role: "a device shows a wrong role",
};

export async function simulateCell(cell: Cell, { keepsTimeline = false } = {}): Promise<CellOutcome> {
  await importLateCode();
  const name = nameOf(cell);
  const seed = toHex(sha256(utf8(name))).slice(0, 16);
  const usesKeepers = cell.keeper !== "none";
  // Two running devices of a person may agree with each other and with nobody else, so they must reach each other.
  const hasAppsInNode = !usesKeepers || cell.device === "secondRuns";
  const calls = new CallRecorder();
  const town = new Town(seed, {
    keepsTimeline,
    usesKeepers,
    hasAppsInNode,
    isHeedless: cell.isHeedless,
    hasCircles: OPERATIONS[cell.operation]!.prepare !== undefined,
    watchAccount: (account) => calls.watchAccount(account),
  });
  const { world } = town;
  const passkeys = new PasswordManager(world.random.fork("passkeys"));
  const endings = [
    watchForBugs((error) => world.fail(error)),
    cacheSignatureVerdicts(),
    simulateTimers(world.queue, () => Math.floor(world.wallMs)),
    passkeys.install(),
    calls.install(),
  ];
  try {
    for (const keeper of town.keepers) keeper.start();
    await world.finish(play(town, cell, { passkeys, calls }), HOUR_MS);
  } catch (error) {
    if (error instanceof YearViolation && error.check !== "error") town.noteBreach(breachOf(error, cell));
    else world.fail(error);
  }
  for (const call of calls.made) world.trace.count(CALLED + call);
  const broken = judge(town, cell);
  const outcome = world.outcome();

  // An app's module remembers its open teams, which must not outlive this run.
  world.violation = undefined;
  // The outcome is known already.
  await Promise.allSettled([world.finish(town.closeAll())]);
  await settled();
  for (const end of endings) end();
  return { ...outcome, cell: name, broken };
}

async function play(
  town: Town,
  cell: Cell,
  { passkeys, calls }: { passkeys: PasswordManager; calls: CallRecorder },
): Promise<void> {
  const { prepare, run } = OPERATIONS[cell.operation]!;
  const scene = await arrange(town, cell, { passkeys, prepare });
  town.world.tell(undefined, `--- ${cell.operation}`);
  mislayPaper(scene);
  const operate = () => calls.during(() => run(scene, attemptIn(scene)));
  if (cell.isHeedless) await runHeedlessly(scene, operate);
  else {
    const proof = await operate();
    findPaper(scene);
    await checkOutcome(scene, proof ? () => calls.during(proof) : undefined);
  }
  town.world.trace.count("cells completed");
}

function attemptIn(scene: Scene): Attempt {
  const { cell, town, club, person, passkeys } = scene;
  const { needs, takesPhrase } = OPERATIONS[cell.operation]!;
  const isFinal = ({ code }: Problem): boolean => {
    if (cell.isHeedless) return true;
    if (needs !== undefined && !membersOf(club, needs).includes(person)) return true;
    if (code === "phrase-wrong") return cell.secret === "wrong" || cell.secret === "earlier";
    const hasSecret = person.paper !== undefined || passkeys.hasPasskey;
    return !hasSecret && (code === "phrase-needed" || code === "passkey-cancelled") && !canGoOn(cell);
  };
  return async (attempt, { remedies, isImpossible } = {}) => {
    const done = await pursue({
      town,
      club,
      device: scene.device,
      what: cell.operation,
      attempt,
      given: takesPhrase === true ? { phrase: phraseGivenIn(scene) } : {},
      remedies: { ...remediesForErrors(scene), ...remedies },
      isImpossible: (problem) => isFinal(problem) || isImpossible?.(problem) === true,
    });
    scene.wasRefused = done === undefined;
    return done;
  };
}

/** People may leave without their phrase. */
function canGoOn({ operation }: Cell): boolean {
  return operation === "leave" || operation === "deleteAccount";
}

/** A person with a passkey uses it only when a refusal asks for the phrase. */
function phraseGivenIn({ cell, town, person, earlierPhrase }: Scene): string | undefined {
  if (cell.secret === "wrong") return newPhrase(town.world.random.fork("wrong phrase"));
  if (cell.secret === "earlier") return earlierPhrase;
  return hasPasskey(cell) ? undefined : person.paper;
}

/** The checks that the table shares with a year throw, which ends the cell. */
function breachOf({ check, message, facts }: YearViolation, cell: Cell): Breach {
  const { device, goal, problem, row } = facts;
  if (check === "dead end")
    return {
      law: 3,
      operation: goal!,
      cause: `no advice gets past ${problem!.code}`,
      text: message,
      device,
      problem,
    };
  return { law: 2, operation: cell.operation, cause: CAUSES[check] ?? check, text: message, device, row };
}

/** Counts the breaches that have an exception, and fails the run for the others. Returns their headings. */
function judge({ breaches, world }: Town, cell: Cell): string[] {
  const broken = new Map<string, Breach>();
  for (const breach of breaches) {
    const exception = exceptionFor(breach, cell);
    if (exception !== undefined) world.trace.meetKnownFault(exception, headingOf(breach));
    else if (!broken.has(headingOf(breach))) broken.set(headingOf(breach), breach);
  }
  const lines = [...broken].map(([heading, { text }]) => `${heading} (${text})`);
  const failure = world.violation;
  if (failure !== undefined) lines.unshift(failure.message);
  if (lines.length > 0) world.violation = new Violation(nameOf(cell), lines.join("\n    "));
  return [...(failure === undefined ? [] : [failure.check]), ...broken.keys()];
}
