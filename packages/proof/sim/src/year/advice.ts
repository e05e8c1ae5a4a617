/** How a person reaches a goal: they try, and do what each error or warning advises. They look only at codes and advice. */
import { problemOf, type Advice, type Problem } from "@lattice/app";
import { LatticeError } from "@lattice/model";
import { DAY_MS, MINUTE_MS } from "@lattice/model/internal/time-units";
import { checkSaved, watchCall } from "../laws/laws.ts";
import { Violation } from "../violation.ts";
import type { Choices, Edge } from "./edges/edge.ts";
import { giveUp, membersOf, type Club, type Device } from "./model.ts";
import { type Town } from "./town.ts";
import { YearViolation } from "./year-violation.ts";

const STEPS_MAX = 3;
/** A keeper that dies closes no connection. Within this time, a running device has missed its answers and dialled again. */
export const LOSS_NOTICED_MS: number = 2 * MINUTE_MS;

/** The advice to repeat a call with an option. */
const OPTIONS: ReadonlySet<Advice["kind"]> = new Set([
  "force",
  "without-phrase",
  "keep-admitted",
  "bring-teams",
  "give-former-phrase",
]);

interface Situation {
  readonly town: Town;
  readonly device: Device;
  readonly club?: Club | undefined;
}

/** Returns a step, or nothing if this person cannot take one. */
type Remedy = (
  at: Situation & { choices: Choices; problem: Problem; subject: string },
) => (() => unknown) | false | undefined;
export type Remedies = { readonly [Kind in Advice["kind"]]?: Remedy };

export interface Goal<T> extends Situation {
  readonly what: string;
  readonly attempt: (edge: Edge, choices: Choices) => Promise<T>;
  /** What the person adds to their first attempt. */
  readonly given?: Choices;
  /** For advice that only this goal gives a meaning. */
  readonly remedies?: Remedies;
  /** Whether the model confirms that a refusal is final. */
  readonly isImpossible?: (problem: Problem) => boolean;
}

const OF_ERRORS: Remedies = {
  retry:
    ({ town, device }) =>
    async () => {
      await town.goOnline(device);
      await everybodyDropsBy(town, device);
    },
  // They choose the other way that this advice names, and wait until the keeper has one of their teams again.
  "keep-account": ({ town, device }) =>
    !looking.has(device) &&
    (async () => {
      await everybodyDropsBy(town);
      await town.world.pause(MINUTE_MS);
    }),
  "give-phrase": ({ device: { human }, choices }) =>
    human.paper !== undefined && (() => (choices.phrase = human.paper)),
  "confirm-phrase":
    ({ town, device }) =>
    () =>
      savePhrase(town, device),
  "bring-teams": (at) => {
    const { paper } = at.device.human;
    if (at.problem.code !== "phrase-wrong") return () => (at.choices.bringTeams = true);
    if (paper === undefined) return undefined;
    return async () => {
      // The phrase of a device that cannot move is lost, and the call has offered to go on without it.
      if (!(await moveTo(paper, at))) Object.assign(at.choices, { phrase: undefined, withoutPhrase: true });
    };
  },
  "without-phrase":
    ({ choices }) =>
    () =>
      (choices.withoutPhrase = true),
  "keep-admitted":
    ({ choices }) =>
    () =>
      (choices.keepAdmitted = true),
  "save-account": (at) => () =>
    pursue({
      ...at,
      what: "saveAccount",
      remedies: { "save-account": () => undefined },
      attempt: (edge, choices) => edge.saveAccount({ ...choices, phrase: at.device.human.paper }),
    }),
  "leave-team": (at) => {
    const club = [...at.town.clubs, ...at.town.ended].find(
      ({ name, roles }) => name === at.subject && !roles.has(at.device.human),
    );
    const attempt: Goal<unknown>["attempt"] = (edge, choices) => edge.leave(club!.id, choices);
    // A device that moves on the way leaves a team that it lacks in its former account.
    const isImpossible = ({ code }: Problem): boolean =>
      code === "not-found" && at.device.human.hasLostPaper === true;
    return club && (() => pursue({ ...at, what: "unlist", attempt, isImpossible, remedies: FORCE }));
  },
};

/** For a goal that is worth the loss which its refusal names. */
export const FORCE: Remedies = {
  force:
    ({ choices }) =>
    () =>
      (choices.force = true),
};

/** Careless people ignore the warning about their phrase. */
const OF_WARNINGS: Remedies = {
  "save-account": OF_ERRORS["save-account"],
  "leave-team": OF_ERRORS["leave-team"],
  "keep-writes": (at) =>
    asAdmin(at, "keepWrites", (edge, { id }) => edge.keepWrites(id, at.subject)) ||
    OF_WARNINGS["show-history"]!(at),
  readmit: (at) => isWanted(at) && asAdmin(at, "readmit", (edge, { id }) => edge.readmit(id, at.subject)),
  // A snapshot has made writes final that a removal should cut. The last advice keeps them, which needs no archive.
  prune: (at) => {
    const from = at.problem.advice.at(-1)?.subject;
    const { club, device } = at;
    if (!from || club === undefined || !membersOf(club, "admin").includes(device.human)) return undefined;
    const attempt: Goal<unknown>["attempt"] = (edge, choices) => edge.prune(club.id, { ...choices, from });
    return () => pursue({ ...at, what: "prune", attempt, remedies: FORCE });
  },
  // They complain to an admin.
  "show-history": ({ town, club, device }) => {
    const admin = club && membersOf(club, "admin")[0]?.devices[0];
    // Nobody can keep their own writes.
    if (admin?.human === device.human)
      return () => giveUp(club!, (row) => row.device === device && !row.isConfirmed);
    return admin && !looking.has(admin) && (() => town.visit(admin, () => look(town, admin)));
  },
  "readmit-or-revoke": (at) =>
    OF_WARNINGS.readmit!(at) ||
    asAdmin(at, "revoke", (edge, { id }) => edge.remove(id, { member: at.subject })),
  // The starter has no screen for a keeper that has lost the team.
  "add-keeper": (at) =>
    at.town.usesKeepers &&
    (at.device.human.uses === "command" || at.problem.code !== "team-not-kept") &&
    asAdmin(at, "addKeeper", (edge, { id, keeper }) => edge.addKeeper(id, at.town.token(keeper))),
  // The member whom they ask knows whether the team has moved.
  "make-link": ({ town, device, club }) => {
    const member = club && town.listsFormerKeeper(device, club) && adminDeviceFor(device, club);
    return member && (() => followLink({ town, device, club }, member));
  },
  "ask-readmission": ({ town, device, problem, subject }) => {
    const club = town.clubsOf(device.human).find(({ name }) => name === Reflect.get(problem.data, "team"));
    const admin = club && adminDeviceFor(device, club);
    return admin && (() => askReadmission({ town, device, club, subject }, admin));
  },
  "remove-from-account": (at) =>
    !at.device.human.devices.some(({ name, key }) => name === at.subject || key.startsWith(at.subject)) &&
    (() =>
      pursue({
        ...at,
        what: "removeDevice",
        isImpossible: ({ code }) => code === "outranked" && at.device.human.hasLostPaper === true,
        remedies: FORCE,
        attempt: (edge, choices) =>
          edge.removeDevice({
            ...choices,
            device: at.subject,
            sinceMs: 0,
            keep: at.device.human.devices.map(({ key }) => key),
          }),
      })),
  "recover-account": ({ town, device, problem }) => {
    const { paper: phrase } = device.human;
    const isMissed = town
      .clubsOf(device.human)
      .some(({ name }) => name === Reflect.get(problem.data, "team"));
    const keeper = town.usesKeepers ? town.keeper.address() : "";
    return (
      isMissed &&
      phrase !== undefined &&
      (() => pursue({ town, device, what: "enter", attempt: (edge) => edge.recover({ phrase, keeper }) }))
    );
  },
};

/** Resolves with undefined if the goal is truly impossible. */
export async function pursue<T>(goal: Goal<T>): Promise<{ result: T; choices: Choices } | undefined> {
  const { town, device, club, what, attempt, isImpossible } = goal;
  const choices: Choices = { ...goal.given };
  const operation = what.split(" ")[0]!;
  const taken: string[] = [];
  const tell = (text: string): void =>
    town.world.tell(device, `${what}${club ? ` in ${club.name}` : ""}: ${text}`);
  for (;;) {
    const edge = await town.open(device);
    const judgeRefusal = watchCall({ town, device, club, operation, phrase: choices.phrase });
    const outcome = await attempt(edge, choices).then(
      (result) => ({ result }),
      (error: unknown) => refusalOf(goal, error),
    );
    if ("result" in outcome) {
      tell(
        ["ok", ...(Array.isArray(outcome.result) ? (outcome.result as Problem[]).map(lineOf) : [])].join(
          "; ",
        ),
      );
      town.world.trace.count(`done ${operation}`);
      return { ...outcome, choices };
    }
    tell(lineOf(outcome));
    judgeRefusal(outcome);
    if (isImpossible?.(outcome) === true) {
      town.world.trace.count("impossible goals");
      return undefined;
    }
    const steps = stepsFor(outcome, { town, device, club, choices }, { ...OF_ERRORS, ...goal.remedies });
    const step = steps.find(({ kind }) => !taken.includes(kind)) ?? steps[0];
    if (step === undefined || taken.length === STEPS_MAX)
      throw new YearViolation(
        "dead end",
        `${what} on ${device.name}, after [${taken.join(", ")}]: ${lineOf(outcome)}`,
        { device, club, goal: what, code: outcome.code, problem: outcome },
      );
    taken.push(step.kind);
    await step.take();
  }
}

/** Each opens each device in turn. So two people are online together only if one was before. */
export async function everybodyDropsBy(town: Town, except?: Device): Promise<void> {
  for (const device of town.devices)
    if (device !== except && !device.human.isAway && !looking.has(device))
      await town.visit(device, () => look(town, device));
}

const looking = new WeakSet<Device>();

/** The person reads what an open device shows, follows its warnings, and relies on what it calls saved. */
export async function look(town: Town, device: Device, remedies: Remedies = {}): Promise<void> {
  const edge = await town.open(device);
  const { human } = device;
  looking.add(device);
  for (const { problem, club } of await warningsOn(town, device)) {
    town.world.tell(device, `warns: ${lineOf(problem)}`);
    if (town.isHeedless) continue;
    await stepsFor(problem, { town, device, club, choices: {} }, { ...OF_WARNINGS, ...remedies })[0]?.take();
  }
  for (const { id, rows } of town.clubsOf(human)) {
    const open = rows.filter((row) => row.device === device && !row.isConfirmed);
    if (open.length > 0 && (await edge.show(id)) && (await edge.isKept(id)))
      for (const row of open) {
        // A cut is announced for a week, in which nobody may have looked.
        const isOld = town.world.wallMs - row.atMs > 7 * DAY_MS;
        row.isConfirmed = !isOld || (await edge.read(id, { ...row, hasFile: false })) !== undefined;
      }
  }
  const { isSaved } = await edge.account();
  const mayNotKnowOfLoss = town.world.wallMs - town.keeperLossMs < LOSS_NOTICED_MS;
  human.isSaved = isSaved && !mayNotKnowOfLoss;
  if (human.isSaved) checkSaved(town, device);
  looking.delete(device);
}

export async function warningsOn(town: Town, device: Device): Promise<{ problem: Problem; club?: Club }[]> {
  const edge = await town.open(device);
  const all: { problem: Problem; club?: Club }[] = [];
  for (const club of town.clubsOf(device.human))
    if (await edge.show(club.id))
      all.push(...(await edge.problems(club.id)).map((problem) => ({ problem, club })));
  return [...all, ...(await edge.account()).problems.map((problem) => ({ problem }))];
}

/**
 * Moves the device to the account of a phrase, and resolves with whether it could. No keeper need have the account of
 * somebody without a team, and a page cannot ask their other device.
 */
export async function moveTo(phrase: string, at: Situation, remedies: Remedies = {}): Promise<boolean> {
  const { town, device, club } = at;
  const isKept = town.usesKeepers && town.clubsOf(device.human).length > 0;
  const keeper = isKept ? town.keeper.address() : "";
  const moved = await pursue({
    town,
    device,
    club,
    remedies,
    what: "move",
    isImpossible: ({ code }) =>
      code === "account-not-found" && town.usesKeepers && !isKept && device.human.uses !== "command",
    attempt: (edge, choices) => edge.recover({ ...choices, phrase, keeper, bringTeams: true }),
  });
  return moved !== undefined;
}

export async function savePhrase(town: Town, device: Device): Promise<void> {
  const { human } = device;
  if (human.uses === "plain app") return;
  human.paper ??= (
    await pursue({ town, device, what: "savePhrase", attempt: (edge) => edge.savePhrase() })
  )?.result;
}

export function lineOf({ code, advice, text }: Problem): string {
  return `${code} [${advice.map(({ kind }) => kind).join(", ")}] ${text}`;
}

function stepsFor(problem: Problem, at: Situation & { choices: Choices }, remedies: Remedies) {
  return problem.advice.flatMap(({ kind, subject = "" }) => {
    if (at.town.isHeedless && OPTIONS.has(kind)) return [];
    const step = remedies[kind]?.({ ...at, problem, subject });
    if (!step) return [];
    const take = async (): Promise<void> => {
      at.town.world.trace.count(`followed ${kind}`);
      await step();
    };
    return { kind, take };
  });
}

function asAdmin(
  at: Situation,
  what: string,
  call: (edge: Edge, club: Club) => Promise<unknown>,
): ReturnType<Remedy> {
  const { club, device } = at;
  return (
    club &&
    membersOf(club, "admin").includes(device.human) &&
    (() => pursue({ ...at, what, attempt: (edge) => call(edge, club) }))
  );
}

/** The most recently added device of an admin, other than the one that needs help. */
function adminDeviceFor(device: Device, club: Club): Device | undefined {
  const devices = membersOf(club, "admin").flatMap((admin) => admin.devices.toReversed());
  return devices.find((each) => each !== device);
}

async function followLink(at: Situation & { club: Club }, member: Device): Promise<void> {
  const link = await at.town.visit(member, (edge) => edge.link(at.club.id));
  await pursue({ ...at, what: "follow", attempt: (edge) => edge.join(link, {}) });
  await at.town.goOnline(at.device);
}

async function askReadmission(
  { town, device, club, subject }: Situation & { club: Club; subject: string },
  admin: Device,
): Promise<void> {
  const attempt: Goal<unknown>["attempt"] = (edge) => edge.readmit(club.id, subject);
  await town.visit(admin, () => pursue({ town, device: admin, club, what: "readmit", attempt }));
  await town.goOnline(device);
}

/** Whether the key is that of somebody who should be in the team. */
function isWanted({ club, subject }: Situation & { subject: string }): boolean {
  const devices = [...(club?.roles.keys() ?? [])].flatMap((human) => human.devices);
  return subject !== "" && devices.some(({ key }) => key.startsWith(subject));
}

function refusalOf({ what, device, club }: Situation & { what: string }, error: unknown): Problem {
  if (error instanceof Violation) throw error;
  const { code, cause } = LatticeError.from(error);
  if (code !== "internal" && code !== "corrupt") return problemOf(error);
  throw new YearViolation("error", `${what} failed with ${String(((cause ?? error) as Error).stack)}`, {
    device,
    club,
    goal: what,
    code,
  });
}
