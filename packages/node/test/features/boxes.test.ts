import { KeyKind, Role, signConsent } from "@lattice/systemstore";
import { weaver } from "@lattice/proto";
import { expect, it } from "vitest";
import { keyOf, signerOf, SystemScript } from "../../../../test/harness/system-script.ts";
import { recoveryOf } from "../../src/features/membership/people/boxes.ts";

it("a removed admin cannot replace the person or the box of a recovery key that was admitted again", () => {
  const script = new SystemScript().play(
    "ann raise 4; ann admit cy admin; ann admit ben writer; ben admit pc writer person=ben",
  );
  const key = keyOf("phrase");
  const consent = signConsent(signerOf("phrase"), script.genesisHash, {
    person: keyOf("ben"),
    kind: KeyKind.RECOVERY,
  });
  const boxOf = (byte: number) => ({ tag: Uint8Array.of(1), sealed: Uint8Array.of(byte) });
  const admission = (person: string, box: weaver.Admit["box"] & object): weaver.SystemOp => {
    const admit = weaver.Admit.create({
      member: key,
      role: Role.WRITER,
      consent: { ...consent, person: keyOf(person) },
      box,
    });
    return { schema: 1, op: { oneofKind: "admit", admit } };
  };
  script.add("pc", admission("ben", boxOf(1)));
  script.play(
    "ann revoke cy none; ben revoke pc none keeps=nothing; ben admit phrase writer person=ben kind=recovery",
  );
  script.add("cy", admission("cy", boxOf(2)), { timeMs: 25 });

  expect(recoveryOf(script.system, key)).toEqual({ key, consent, ...boxOf(1) });
});
