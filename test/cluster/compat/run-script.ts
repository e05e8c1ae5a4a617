import type { Script } from "./script.ts";
import { Side, type ComparedCluster } from "./side.ts";
import type { Transcript } from "./transcript.ts";

export interface Ran {
  readonly transcript: Transcript;
  /** Why the script ended early. If both clusters fail alike, the transcripts do not show it. */
  readonly failure: unknown;
}

/** Ends the cluster afterwards. */
export async function runScript(script: Script, starting: Promise<ComparedCluster>): Promise<Ran> {
  await using cluster = await starting;
  using side = await Side.of(cluster);
  try {
    await script.run(side);
    return { transcript: side.transcript, failure: undefined };
  } catch (failure) {
    return { transcript: side.transcript, failure };
  }
}
