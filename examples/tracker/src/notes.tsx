import { useLive, useTeam } from "@lattice/react";
import { Suspense } from "react";
import { app } from "./app.ts";
import { DeleteInvalid, Orphans } from "./trash.tsx";

/** The shell shows the problems of the team. These notes add what only the tracker knows, or can do about it. */
export function Notes() {
  const team = useTeam(app);
  const { role, canWrite, isAdmin } = useLive(team.me);
  const { problems } = useLive(team.status);
  const { hadNoEffect } = useLive(team.history);
  return (
    <div className="notes">
      {hadNoEffect && <p className="note">Nothing has changed, because there is newer work on it.</p>}
      {role === "reader" && <p className="note">You can read, but not edit.</p>}
      <Suspense>{canWrite && <Orphans />}</Suspense>
      {problems.map(
        ({ code, data }) =>
          code === "invalid-rows" && isAdmin && <DeleteInvalid key={data.table} {...data} />,
      )}
    </div>
  );
}
