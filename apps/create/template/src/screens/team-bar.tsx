import { useJoin, useLive, useSnapshot, useTeam } from "@lattice/react";
import { app, teams } from "../app.ts";
import { wordsFor } from "../problems.ts";
import { AdminDecisions } from "./admin-decisions.tsx";
import { CopyTeam } from "./copy-team.tsx";
import { FinishReturn } from "./finish-return.tsx";
import { Members } from "./members.tsx";
import { NewTeam } from "./welcome.tsx";

export function TeamBar() {
  const team = useTeam(app);
  const { open } = useJoin();
  const { isOnline, isSaved, problems } = useLive(team.status);
  const others = useSnapshot(teams).value.filter(({ id, state }) => id !== team.id && state !== "missing");
  const all = [team, ...others].sort((a, b) => a.name.localeCompare(b.name));
  return (
    <>
      <div className="bar">
        <select aria-label="Team" value={team.id} onChange={(event) => void open(event.target.value)}>
          {all.map(({ id, name }) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
        <p role="status">
          {isOnline ? "Online" : "Offline"} ·{" "}
          {isSaved ? "Saved with the team" : "Some changes are only on this device"}
        </p>
      </div>
      {[...new Set(problems.map(wordsFor))].map((warning) => (
        <small key={warning}>{warning}</small>
      ))}
      <AdminDecisions />
      <FinishReturn />
      <Members />
      <CopyTeam />
      <details>
        <summary>New team</summary>
        <NewTeam />
      </details>
    </>
  );
}
