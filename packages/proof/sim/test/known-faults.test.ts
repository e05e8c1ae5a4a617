import { describe, expect, it } from "vitest";
import { knownFaultOf } from "../src/year/known-faults.ts";
import type { Club, Departure, Device, Human } from "../src/year/model.ts";
import { YearViolation, type Facts, type YearCheck } from "../src/year/year-violation.ts";

const ann = humanOf("app");
const ben = humanOf("app");
const ann1 = deviceOf(ann);

describe("the excuse for a reader who stays", () => {
  const leftBy = (human: Human, how: Partial<Departure> = {}): Facts => {
    const club = clubOf({
      roles: new Map([[ann, "owner"]]),
      former: new Map([[human, departureOf(how)]]),
    });
    return { device: ann1, club, human, shownRole: "reader" };
  };
  const facts = leftBy(ben);

  it("covers a reader who has left from a page", () => {
    expect(excuseOf("role", facts)).toBe("reader stays");
  });

  it.each<Neighbour>([
    ["another rule", "twice", facts],
    ["another person", "role", { ...facts, human: ann }],
    ["another team", "role", { ...facts, club: clubOf() }],
    ["another role that shows", "role", { ...facts, shownRole: "writer" }],
    ["a writer who has left", "role", leftBy(ben, { role: "writer" })],
    ["a reader who was removed", "role", leftBy(ben, { wasRemoved: true })],
    ["a reader whose last keys an admin has removed", "role", leftBy(ben, { wasFinishedByAdmin: true })],
    ["a reader with the command", "role", leftBy(humanOf("command"))],
  ])("does not cover %s", (_, check, other) => expect(excuseOf(check, other)).toBeUndefined());
});

type Neighbour = [about: string, check: YearCheck, facts: Facts];

function excuseOf(check: YearCheck, facts: Facts): string | undefined {
  return knownFaultOf(new YearViolation(check, "", facts));
}

function humanOf(uses: Human["uses"]): Human {
  return { name: "", uses, devices: [], paper: undefined, isSaved: false, isAway: false };
}

function deviceOf(human: Human): Device {
  return { human } as Device;
}

/** By default, a reader has left. */
function departureOf(how: Partial<Departure>): Departure {
  return {
    key: "",
    role: "reader",
    wasRemoved: false,
    wasFinishedByAdmin: false,
    ...how,
  };
}

/** By default, Ann and Ben are members, and nothing has happened. */
function clubOf(history: Partial<Club> = {}): Club {
  const calm: Partial<Club> = {
    roles: new Map([
      [ann, "owner"],
      [ben, "writer"],
    ]),
    former: new Map(),
  };
  return { ...calm, ...history } as Club;
}
