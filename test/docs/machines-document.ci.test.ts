import { it } from "vitest";
import { IN_PROCESS, newNode } from "../harness/daemons/index.ts";
import { expectMachinesSteps } from "./team-transcript.ts";

it("the steps of docs/start/machines.md show the actual output", () =>
  expectMachinesSteps(() => newNode(IN_PROCESS)));
