/** Chooses the version for an operation of `recreate`. The state that it repeats may hold data that only earlier rules allow. */
import { parse, type Engine, type Payload, type Trial } from "./engine.ts";
import { fit, schemaOf, versionsOf } from "./versions.ts";

export interface VersionedPayload {
  readonly payload: Payload;
  readonly schema: number;
}

/** Finds the newest version that holds the whole operation and accepts it now. */
export function acceptingVersion(engine: Engine, trial: Trial, given: Payload): VersionedPayload | undefined {
  for (const schema of versionsOf(engine.rules).map(schemaOf).toReversed()) {
    const { schema: fitting, verdict } = fit(engine.rules, parse(given.op), schema);
    if (fitting !== schema || verdict.problem !== undefined) continue;
    const payload = { op: JSON.stringify(verdict.value) };
    try {
      engine.tryOut(trial, payload, schema);
      return { payload, schema };
    } catch {
      // If no version accepts the operation, the copy reports it as rejected.
    }
  }
  return undefined;
}
