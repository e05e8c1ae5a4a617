/** `mayRevoke` predicts what the settlement does with a revocation. */
import { toHex } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { fuzzRuns } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { keyOf, SystemScript } from "../../../test/harness/system-script.ts";
import { foldAgain, mayEndGrant, mayRevoke, remainingRole, Role } from "../src/index.ts";

/** Each key consents to one person. */
const PERSON_OF: Record<string, string> = {
  ann: "ann",
  a2: "ann",
  a3: "ann",
  bob: "bob",
  b2: "bob",
  b3: "bob",
  cy: "cy",
};
const key = fc.constantFrom(...Object.keys(PERSON_OF));
const step = fc.record({
  verb: fc.constantFrom("admit", "admit", "admit", "revoke", "step-down"),
  author: fc.oneof(fc.constant("ann"), key),
  member: key,
  role: fc.constantFrom("owner", "admin", "writer", "reader", "none"),
});
const history = fc.record({ hasPeople: fc.boolean(), steps: fc.array(step, { maxLength: 14, size: "max" }) });

/** Every op has seen the earlier ones, as that of an honest node has. */
function write(script: SystemScript, author: string, text: string): void {
  const [verb, member] = text.split(" ");
  const after = verb === "step-down" ? undefined : script.system.revocationsOf(keyOf(member!));
  const known = script.steps.flatMap((_, at) =>
    after && toHex(after).includes(toHex(script.revocationOf(`s${at}`))) ? `s${at}` : [],
  );
  script.play(
    `s${script.steps.length}: ${author} ${text}${known.length > 0 ? ` after=${known.join()}` : ""}`,
  );
}

function play({
  hasPeople,
  steps,
}: typeof history extends fc.Arbitrary<infer Value> ? Value : never): SystemScript {
  const script = new SystemScript();
  write(script, "ann", `raise ${hasPeople ? 3 : 1}`);
  // From its first revocation on, a store records every grant.
  write(script, "ann", "revoke nobody none");
  for (const { verb, author, member, role } of steps) {
    const person = verb === "admit" && PERSON_OF[member] !== member ? ` person=${PERSON_OF[member]}` : "";
    write(script, author, verb === "step-down" ? `${verb} ${role}` : `${verb} ${member} ${role}${person}`);
  }
  const rows = script.tables.dump();
  foldAgain(script.tables, script.genesis, script.context);
  expect(script.tables.dump()).toBe(rows);
  return script;
}

it("allows a revocation only if it takes the roles away, and refuses a member of another person only if it would not", () => {
  fc.assert(
    fc.property(history, key, key, (given, actor, member) => {
      const script = play(given);
      const { system } = script;
      const by = keyOf(actor);
      const of = keyOf(member);
      const before = system.standingOf(of)?.terms ?? [];
      const personOf = ({ person = of }: weaver.Term): string => toHex(person);
      const isAllowed = mayRevoke(system, by, of);
      const isEndable = before.map((term) => mayEndGrant(system, by, of, term));
      const isOtherMember = system.roleNow(of) !== Role.UNSPECIFIED && PERSON_OF[actor] !== PERSON_OF[member];
      write(script, actor, `revoke ${member} none`);
      const name = toHex(script.revocationOf(`s${script.steps.length - 1}`));
      const after = system.standingOf(of)?.terms ?? [];
      const topIn = (term: weaver.Term) => term.revocations.find((each) => toHex(each.name) === name)?.top;
      if (actor === member || before.length === 0) return;
      expect(after.map((term) => topIn(term) === term.role)).toEqual(isEndable);
      // A grant in another person does not protect a key from its own.
      const left = after.filter((term) => remainingRole(term) !== Role.UNSPECIFIED);
      const ended = new Set(after.filter((term) => topIn(term) !== undefined).map(personOf));
      if (isAllowed)
        expect([ended.size > 0, left.filter((term) => ended.has(personOf(term)))]).toEqual([true, []]);
      else if (isOtherMember) expect(left).not.toEqual([]);
    }),
    fuzzRuns(800),
  );
});
