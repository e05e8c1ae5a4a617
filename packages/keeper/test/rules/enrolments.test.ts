/** Enrolments pass a full quota, so a keeper counts them. */
import type { Store } from "@lattice/kernel";
import { sha256, utf8, type PubKey } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { FakeClock } from "@lattice/testkit";
import { expect, it } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { Registry } from "../../src/accounts/registry.ts";
import { ENROLMENTS_PER_PERSON_MAX, ENROLMENTS_PER_TEAM_MAX } from "../../src/limits.ts";
import { Allowances } from "../../src/team/allowances.ts";
import { countEnrolment } from "../../src/team/enrolment-rate.ts";
import { recordOf } from "./records.ts";

const keyOf = (name: string) => sha256(utf8(name)) as Uint8Array as PubKey;

it("takes so many of a person and of a team in a day, and a recovery in spite of them", () => {
  const registry = new Registry();
  const clock = new FakeClock();
  registry.put(recordOf("team"));
  const allowances = new Allowances("team", { registry, clock });
  const root = partOf<Store>({
    system: { recoveryKeyOf: () => keyOf("phrase"), personOf: (key: PubKey) => key },
  });
  const taken = (nameOf: (at: number) => string): number => {
    for (let at = 0; ; at++)
      try {
        countEnrolment(allowances, root, keyOf(nameOf(at)));
      } catch (error) {
        expect(error).toMatchObject({ code: "resource-exhausted" });
        return at;
      }
  };
  expect([taken(() => "mal"), taken(String), taken(() => "phrase")]).toEqual([
    ENROLMENTS_PER_PERSON_MAX,
    ENROLMENTS_PER_TEAM_MAX - ENROLMENTS_PER_PERSON_MAX,
    ENROLMENTS_PER_PERSON_MAX,
  ]);
  clock.advance(DAY_MS);
  expect(taken(() => "mal")).toBe(ENROLMENTS_PER_PERSON_MAX);
});
