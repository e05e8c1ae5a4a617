import { useLive, useTeam } from "@lattice/react";
import { app } from "./app.ts";
import { LineForm } from "./line-form.tsx";
import { Members } from "./members.tsx";
import { Online } from "./online.tsx";

export function Header() {
  const team = useTeam(app);
  const { id, name, role, canWrite, hasPhrase, devices } = useLive(team.me);
  const { isOnline, warnings } = useLive(team.status);
  const { canUndo, canRedo } = useLive(team.history);
  return (
    <header>
      <h1>Tracker</h1>
      <span role="status" className={isOnline ? "dot good" : "dot"}>
        {isOnline ? "Online" : "Offline"}
      </span>
      <Online />
      <nav aria-label="Actions">
        {canWrite && (
          <button disabled={!canUndo} onClick={() => void team.undo()}>
            Undo
          </button>
        )}
        {canWrite && (
          <button disabled={!canRedo} onClick={() => void team.redo()}>
            Redo
          </button>
        )}
        <Members />
      </nav>
      {/* A member without a name shows as the start of its id. */}
      {name === id.slice(0, 8) && (
        <div className="note">
          <LineForm label="Your name" action="Save" onSubmit={team.rename} />
        </div>
      )}
      {!canWrite && (
        <p className="note">
          {role === "reader" ? "You can read, but not edit." : "You are no longer a member."}
        </p>
      )}
      {role === "owner" && devices.length === 1 && !hasPhrase && (
        <p className="note">
          Browsers can delete their data. Add a device under Members, so that you cannot lose the team.
        </p>
      )}
      {warnings.map((warning) => (
        <p key={warning} className="note">
          {warning}
        </p>
      ))}
    </header>
  );
}
