/** Compares the cause that a refusal states with what the simulator knows, for the third law. */
import type { Problem } from "@lattice/app";
import { equalBytes } from "@lattice/model";
import { keysOfPhrase } from "@lattice/node/internal/people";
import { membersOf, type Club, type Device } from "../year/model.ts";
import type { Town } from "../year/town.ts";

export interface Call {
  readonly town: Town;
  readonly device: Device;
  readonly club: Club | undefined;
  readonly operation: string;
  /** The phrase that the person has given. */
  readonly phrase: string | undefined;
}

interface Claim {
  readonly isMade: (problem: Problem) => boolean;
  readonly isFalse: (call: Call, problem: Problem) => boolean;
}

/** The keys name the false claims in reports. */
const CLAIMS: Readonly<Record<string, Claim>> = {
  "unreachable, but the keeper answers": {
    isMade: (problem) => blamesNetwork(problem) && !problem.text.includes("the inviter does not answer"),
    isFalse: reachesItsKeepers,
  },
  "unreachable, but the phrase is wrong": {
    isMade: (problem) => blamesNetwork(problem) && !problem.text.includes("phrase"),
    // The file has the team's recovery keys, so the node can tell without anybody's help.
    isFalse: (call) => call.operation === "import" && call.phrase !== undefined && !hasRightPhrase(call),
  },
  "wrong phrase, but it is right": {
    isMade: ({ code }) => code === "phrase-wrong" || code === "phrase-invalid",
    isFalse: refusesRightPhrase,
  },
  "check the phrase, but it is right": {
    isMade: ({ text }) => /check (the phrase|each word)/.test(text),
    // A keeper that has lost the account cannot tell a right phrase from a wrong one.
    isFalse: (call) => hasRightPhrase(call) && call.device.human.isSaved,
  },
  "needs the phrase, but has got it": {
    isMade: ({ code }) => code === "phrase-needed",
    isFalse: refusesRightPhrase,
  },
  "only owner, but there is another": {
    isMade: ({ code }) => code === "only-owner",
    isFalse: ({ town, device: { human } }) =>
      town.clubsOf(human).every((club) => membersOf(club, "owner").some((owner) => owner !== human)),
  },
  "use that device, but it is this one": {
    isMade: ({ text }) => text.includes("use that device"),
    isFalse: ({ device }) => hasFoundedAllItsTeams(device),
  },
};

export function falseCauseOf(problem: Problem, call: Call): string | undefined {
  return Object.entries(CLAIMS).find(
    ([, claim]) => claim.isMade(problem) && claim.isFalse(call, problem),
  )?.[0];
}

function blamesNetwork({ code, text }: Problem): boolean {
  return code === "keeper-unreachable" || code === "nobody-reachable" || text.includes("forward its port");
}

function reachesItsKeepers({ town, device }: Call): boolean {
  return town.usesKeepers && !device.isOffline && town.keepers.every(({ isOn }) => isOn);
}

function hasRightPhrase({ device: { human }, phrase }: Call): boolean {
  return phrase !== undefined && (phrase === human.paper || phrase === human.phraseInPasskey);
}

/** A device that has not moved may refuse the newer phrase, if it says what to do with one. */
function refusesRightPhrase(call: Call, { advice }: Problem): boolean {
  const hasStepForNewer = advice.some(({ kind }) => kind === "bring-teams" || kind === "retry");
  return hasRightPhrase(call) && (usesGivenPhrase(call) || !hasStepForNewer);
}

function usesGivenPhrase({ device: { host }, phrase }: Call): boolean {
  const { phraseKey } = host.machine.node!.people;
  return phraseKey !== undefined && equalBytes(phraseKey, keysOfPhrase(phrase!).publicKey);
}

function hasFoundedAllItsTeams({ host: { machine } }: Device): boolean {
  const node = machine.node!;
  const teams = node.people.roots().filter((root) => !node.isOfAccount(node.entryOf(root)));
  return teams.every(({ history }) => equalBytes(history.genesis.intention.author, machine.key));
}
