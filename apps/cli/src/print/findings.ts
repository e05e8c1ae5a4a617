import { counted, LatticeError } from "@lattice/model";
import type { Finding } from "@lattice/model/internal/finding";
import type { Paint, Tone } from "./paint.ts";
import { alignRows } from "./table.ts";

const TONES: Readonly<Partial<Record<Finding["verdict"], Tone>>> = {
  ok: "good",
  problem: "error",
};

export function findingLines(findings: readonly Finding<string>[], paint: Paint): string[] {
  const rows = alignRows(
    findings.map(({ verdict, check, text }) => [paint(TONES[verdict] ?? "warning", verdict), check, text]),
  );
  return findings.flatMap(({ details = [], remedy = "" }, index) => [
    rows[index]!,
    ...details.map((line) => `         ${line}`),
    ...(remedy === "" ? [] : [`         → ${remedy}`]),
  ]);
}

export function throwIfProblems(findings: readonly Finding<string>[]): void {
  const count = findings.filter(({ verdict }) => verdict === "problem").length;
  if (count > 0)
    throw new LatticeError(
      "failed-precondition",
      `${counted(count, "problem")} found; see the suggestions above`,
    );
}
