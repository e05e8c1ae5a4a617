import type { Version } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import { app } from "./app.ts";

interface Props<Value> {
  field: string;
  versions: readonly Version<Value>[] | undefined;
  nameOf?: (value: Value) => string | undefined;
}

/** The values that several people gave one field at the same time. */
export function Conflict<Value>({ field, versions, nameOf = String }: Props<Value>) {
  const { canWrite } = useLive(useTeam(app).me);
  if (versions === undefined) return null;
  return (
    <fieldset className="note" disabled={!canWrite}>
      <p role="status">Several people changed the {field} at the same time. Keep one version:</p>
      {versions.map(({ value, by, keep }) => (
        <button key={by.key} onClick={() => void keep()}>
          {by.name}: {nameOf(value) ?? "none"}
        </button>
      ))}
    </fieldset>
  );
}
