import { useLive, useTeam } from "@lattice/react";
import { useState } from "react";
import { app } from "./app.ts";

export function TeamBar() {
  const team = useTeam(app);
  const { role, isAdmin, hasPhrase, devices } = useLive(team.me);
  const { isOnline, isSaved, warnings } = useLive(team.status);
  const [shown, setShown] = useState<{ link: string; hint: string }>();
  const addDevice = async () =>
    setShown({ link: await team.addDevice(), hint: "Open it on your other device within ten minutes." });
  const invite = async () =>
    setShown({ link: await team.invite(), hint: "To try it, open it in a private window." });
  return (
    <>
      <div className="bar">
        <p role="status">
          {isOnline ? "Online" : "Offline"} ·{" "}
          {isSaved ? "Saved with the team" : "Some changes are only on this device"}
        </p>
        {role && <button onClick={() => void addDevice()}>Add a device</button>}
        {isAdmin && <button onClick={() => void invite()}>Invite</button>}
      </div>
      {shown && (
        <label>
          <small>This link admits one browser. {shown.hint}</small>
          <input readOnly value={shown.link} onFocus={(event) => event.target.select()} />
        </label>
      )}
      {role === "owner" && devices.length === 1 && !hasPhrase && (
        <small>Browsers can delete their data. Add a device, so that you cannot lose the team.</small>
      )}
      {warnings.map((warning) => (
        <small key={warning}>{warning}</small>
      ))}
    </>
  );
}
