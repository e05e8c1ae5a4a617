/** The only file that vitest is given, so that the runner has all tests of a job at once. */
import { describe } from "vitest";
import { readJob } from "./job.ts";

for (const file of readJob().testFiles) describe(file, async () => void (await import(file)));
