import { it } from "vitest";
import { expectTranscriptOf } from "../shell-transcript.ts";

it("sets, counters and lists work on two nodes as the docs show", () =>
  expectTranscriptOf("docs/use/types.md"));
