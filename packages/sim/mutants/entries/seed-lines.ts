/** Runs the seeds that the arguments `FROM COUNT` name until one breaks a rule, and prints a line of JSON for each. */
import { simulate, type Plan, type PlanOptions } from "../../src/index.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import { shippedWorkloads as workloads, workloadsOf } from "../../src/workloads/shipped.ts";

export interface SeedLine {
  readonly seed: string;
  readonly check?: string;
  readonly message?: string;
}

export async function printSeedLines(planOf: (options: PlanOptions) => Plan): Promise<never> {
  const [from, count] = process.argv.slice(2).map(Number);
  for (const seed of seedsFrom(seedOf(BigInt(from!)), count!)) {
    const plan = planOf({ seed, workloadCount: workloads.length });
    const { violation } = await simulate({ plan, workloads: workloadsOf(plan) });
    const line: SeedLine = { seed, ...(violation && { check: violation.check, message: violation.message }) };
    process.stdout.write(`${JSON.stringify(line)}\n`);
    if (violation !== undefined) break;
  }
  // Pending work of a simulation must not keep the process alive.
  process.exit();
}
