import type { Command } from "./command.ts";

export const doctorCommand: Command = {
  path: ["node", "doctor"],
  json: {
    text: '{"findings": [{"check", "verdict", "text", "remedy"}, …]}, verdict is ok, warning or problem',
  },
  group: "node",
  summary: "Check this machine, its node and its stores, and say how to fix problems",
  async run(context) {
    const { examine } = await import("../doctor/examine.ts");
    const { findingLines, throwIfProblems } = await import("../print/findings.ts");
    const findings = await examine(context);
    const { output } = context;
    if (output.json)
      output.document({
        findings: findings.map(({ check, verdict, text, details = [], remedy = "" }) => ({
          check,
          verdict,
          text,
          details,
          remedy,
        })),
      });
    else for (const line of findingLines(findings, output.paint)) output.line(line);
    throwIfProblems(findings);
  },
};
