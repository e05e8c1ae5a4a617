import { useLive, useTeam } from "@lattice/react";
import { useState } from "react";
import { app } from "./app.ts";

export function TeamBar() {
  const team = useTeam(app);
  const { role, isAdmin } = useLive(team.me);
  const { isOnline, isSaved, warnings } = useLive(team.status);
  const [link, setLink] = useState<string>();
  return (
    <>
      <div className="bar">
        <p role="status">
          {isOnline ? "Online" : "Offline"} ·{" "}
          {isSaved ? "Saved with the team" : "Some changes are only on this device"}
        </p>
        {role && <button onClick={() => void team.addDevice().then(setLink)}>Add a device</button>}
        {isAdmin && <button onClick={() => void team.invite().then(setLink)}>Invite</button>}
      </div>
      {link && (
        <label>
          <small>This link admits one browser. To try it, open it in a private window.</small>
          <input readOnly value={link} onFocus={(event) => event.target.select()} />
        </label>
      )}
      {warnings.map((warning) => (
        <small key={warning}>{warning}</small>
      ))}
    </>
  );
}
