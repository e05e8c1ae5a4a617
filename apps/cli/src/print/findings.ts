import { counted, LatticeError } from "@lattice/model";
import type { Finding } from "../doctor/finding.ts";
import type { Paint, Tone } from "./paint.ts";
import { alignRows } from "./table.ts";

const TONES: Readonly<Record<Finding["verdict"], Tone>> = {
  ok: "good",
  warning: "warning",
  problem: "error",
};

export function findingLines(findings: readonly Finding[], paint: Paint): string[] {
  const rows = alignRows(
    findings.map(({ verdict, check, text }) => [paint(TONES[verdict], verdict), check, text]),
  );
  return findings.flatMap(({ details = [], remedy }, index) => [
    rows[index]!,
    ...details.map((line) => `         ${line}`),
    ...(remedy === "" ? [] : [`         → ${remedy}`]),
  ]);
}

export function throwIfProblems(findings: readonly Finding[]): void {
  const count = findings.filter(({ verdict }) => verdict === "problem").length;
  if (count > 0)
    throw new LatticeError(
      "failed-precondition",
      `${counted(count, "problem")} found; see the suggestions above`,
    );
}
