import type { Version } from "@lattice/app";
import { useLive, useTeam } from "@lattice/react";
import type { ReactNode } from "react";
import { useScreens } from "../screens-context.ts";

interface ConflictProps<Value> {
  /** What users call the field, such as "title". */
  readonly field: string;
  /** The field's entry in `$conflicts`. */
  readonly versions: readonly Version<Value>[] | undefined;
  /** Turns a value into words, such as an id into a name. */
  readonly nameOf?: ((value: Value) => string | undefined) | undefined;
}

/**
 * Shows the values that several people gave one field at the same time, and lets a writer keep one. Without a conflict,
 * it shows nothing.
 *
 * @example
 * ```tsx
 * import { useRow, useTeam } from "@lattice/react";
 * import { Conflict } from "@lattice/screens";
 *
 * function Titles({ id }: { id: string }) {
 *   const task = useRow(useTeam(app).tables.tasks, id);
 *   return <Conflict field="title" versions={task?.$conflicts.title} />;
 * }
 * ```
 */
export function Conflict<Value>({ field, versions, nameOf = plainly }: ConflictProps<Value>): ReactNode {
  const { app, texts } = useScreens();
  const { canWrite } = useLive(useTeam(app).me);
  if (versions === undefined) return null;
  return (
    <fieldset className="lattice lattice-conflict" disabled={!canWrite}>
      <p role="status">{texts.conflict(field)}</p>
      {versions.map(({ value, by, keep }) => (
        <button key={by.key} type="button" onClick={() => void keep()}>
          {by.name}: {nameOf(value) || texts.noValue}
        </button>
      ))}
    </fieldset>
  );
}

function plainly(value: unknown): string | undefined {
  return typeof value === "string" ? value : JSON.stringify(value ?? undefined);
}
