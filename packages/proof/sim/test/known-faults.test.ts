import { describe, expect, it } from "vitest";
import { knownFaultOf } from "../src/year/known-faults.ts";
import type { Club, Departure, Device, Human, Row } from "../src/year/model.ts";
import { YearViolation, type Facts, type YearCheck } from "../src/year/year-violation.ts";

const ann = humanOf("app");
const ben = humanOf("app");
const ann1 = deviceOf(ann);
const ann2 = deviceOf(ann);
const ben1 = deviceOf(ben);
const ben2 = deviceOf(ben);

describe("the excuse for a lone return", () => {
  const ben3 = deviceOf(ben);
  const afterReturn = (devices: { leftOn: Device | undefined; backOn: Device }): Club => {
    const departure = departureOf({ leftWithoutPhraseOn: devices.leftOn });
    const otherDevices = [ben1, ben2, ben3].filter((each) => each !== devices.backOn);
    return clubOf({ returns: new Map([[ben, { departure, device: devices.backOn, otherDevices }]]) });
  };
  const facts = { device: ben1, club: afterReturn({ leftOn: ben1, backOn: ben2 }) };
  const backAlone = afterReturn({ leftOn: ben1, backOn: ben1 });

  it("covers the device that has left, if its person is back on another", () => {
    expect(excuseOf("evicted", facts)).toBe("lone return");
  });

  it("covers the other devices, if the one that has left is back", () => {
    expect(excuseOf("evicted", { device: ben2, club: backAlone })).toBe("lone return");
  });

  it.each<Neighbour>([
    ["another rule", "dead end", facts],
    ["another person", "evicted", { ...facts, device: ann1 }],
    ["another team", "evicted", { ...facts, club: clubOf() }],
    ["a third device", "evicted", { ...facts, device: ben3 }],
    ["the device that has joined", "evicted", { device: ben1, club: backAlone }],
    ["a device from after the return", "evicted", { device: deviceOf(ben), club: backAlone }],
    ["a person that the device does not list", "evicted", { ...facts, human: ann }],
    [
      "a departure with the phrase",
      "evicted",
      { ...facts, club: afterReturn({ leftOn: undefined, backOn: ben2 }) },
    ],
  ])("does not cover %s", (_, check, other) => expect(excuseOf(check, other)).toBeUndefined());
});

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

describe("the excuse for a cut of a second member", () => {
  const cut = { device: ann1, sinceMs: 10, atMs: 30 };
  const club = clubOf({ merges: [{ device: ben2, inviter: ann1, atMs: 20 }], cuts: [cut] });
  const lost = { device: ann2, club, row: rowOf(ben2, { isOrphan: true }) };
  const twice = { device: ann2, club, human: ben };

  it("covers the rows and the name of that member", () => {
    expect(excuseOf("lost", lost)).toBe("second member cut");
    expect(excuseOf("twice", twice)).toBe("second member cut");
  });

  it.each<Neighbour>([
    ["another rule", "role", twice],
    ["another person", "twice", { ...twice, human: ann }],
    ["another team", "lost", { ...lost, club: clubOf({ cuts: [cut] }) }],
    ["a row from after the merge", "lost", { ...lost, row: rowOf(ben2) }],
    ["a row of another second member", "lost", { ...lost, row: rowOf(ann2, { isOrphan: true }) }],
    ["a row with a wrong text", "lost", { ...lost, shownText: "other" }],
    ["a read that fails", "lost", { ...lost, code: "unavailable" }],
    ["a team without a cut", "twice", { ...twice, club: { ...club, cuts: [] } }],
    ["a cut of another device", "lost", { ...lost, club: { ...club, cuts: [{ ...cut, device: ann2 }] } }],
    ["a cut of later writes", "lost", { ...lost, club: { ...club, cuts: [{ ...cut, sinceMs: 25 }] } }],
    ["a cut before the merge", "lost", { ...lost, club: { ...club, cuts: [{ ...cut, atMs: 15 }] } }],
  ])("does not cover %s", (_, check, other) => expect(excuseOf(check, other)).toBeUndefined());
});

describe("the excuse for a stranded device", () => {
  const facts = { device: ben2, club: clubOf({ missedMove: new Set([ben2]) }) };
  const lost = { ...facts, row: rowOf(ann1) };

  it.each<Neighbour>([
    ["a missing row", "lost", lost],
    ["a missing file", "lost", { ...lost, code: "unavailable" }],
    ["an old role", "role", { ...facts, human: ann, shownRole: "admin" }],
    ["a missing newcomer", "evicted", { ...facts, human: ann }],
    ["the warning about the keeper", "nagging", { ...facts, code: "team-not-kept" }],
  ])("covers %s", (_, check, other) => expect(excuseOf(check, other)).toBe("stranded device"));

  it.each<Neighbour>([
    ["an internal error", "error", { ...facts, code: "internal" }],
    ["another refusal", "dead end", { ...facts, code: "permission-denied" }],
    ["another warning", "nagging", { ...facts, code: "files-not-kept" }],
    ["another device of the person", "lost", { ...lost, device: ben1 }],
    ["another team", "lost", { ...lost, club: clubOf() }],
    ["a violation without a team", "nagging", { device: ben2, code: "team-not-kept" }],
    ["a damaged file", "lost", { ...lost, code: "corrupt" }],
    ["a row with a wrong text", "lost", { ...lost, shownText: "other" }],
    ["the loss of the whole team", "evicted", facts],
  ])("does not cover %s", (_, check, other) => expect(excuseOf(check, other)).toBeUndefined());

  it("ends when the device has heard of the change", () => {
    const violation = new YearViolation("lost", "", lost);
    expect(knownFaultOf(violation, { listsFormerKeeper: () => false })).toBeUndefined();
  });
});

type Neighbour = [about: string, check: YearCheck, facts: Facts];

function excuseOf(check: YearCheck, facts: Facts): string | undefined {
  return knownFaultOf(new YearViolation(check, "", facts), { listsFormerKeeper: () => true });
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
    leftWithoutPhraseOn: undefined,
    ...how,
  };
}

function rowOf(device: Device, more: Partial<Row> = {}): Row {
  return { device, ...more } as Row;
}

/** By default, Ann and Ben are members, and nothing has happened. */
function clubOf(history: Partial<Club> = {}): Club {
  const calm: Partial<Club> = {
    roles: new Map([
      [ann, "owner"],
      [ben, "writer"],
    ]),
    former: new Map(),
    returns: new Map(),
    merges: [],
    cuts: [],
    missedMove: new Set(),
  };
  return { ...calm, ...history } as Club;
}
