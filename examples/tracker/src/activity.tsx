import { useLive, useTeam } from "@lattice/react";
import { app, type Column, type Issue } from "./app.ts";

export function Activity({ issue, columns }: { issue: Issue; columns: readonly Column[] }) {
  const { entries, end } = useLive(useTeam(app).activity({ table: "issues", id: issue.id, limit: 20 }));
  return (
    <section aria-label="Activity">
      <h2>Activity</h2>
      {entries.map(({ key, by, at, action, fields, values }) => {
        const column = columns.find(({ id }) => id === values.column);
        const change = column ? `moved it to ${column.name}` : `changed the ${fields.join(", ")}`;
        return (
          <small key={key}>
            <b>{by.name}</b> {action === "changed" ? change : `${action} it`} ·{" "}
            {new Date(at).toLocaleString()}
          </small>
        );
      })}
      {end === "checkpoint" && <small>Older changes are no longer kept.</small>}
    </section>
  );
}
