import { useLive, useTeam } from "@lattice/react";
import { Link, usePath } from "@lattice/screens";
import { app } from "./app.ts";
import { AllUnread } from "./chats/chats.tsx";
import { Dialog } from "./dialog.tsx";
import { Online } from "./online.tsx";
import { Trash } from "./trash.tsx";
import { Undo } from "./undo.tsx";

/** The tracker's own part of the header. */
export function Toolbar() {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const isBoard = !usePath().startsWith("/chats");
  return (
    <div className="toolbar">
      <Online />
      <Link to={isBoard ? "/chats" : "/"} className="button">
        {isBoard ? (
          <>
            Chats <AllUnread />
          </>
        ) : (
          "Board"
        )}
      </Link>
      {canWrite && (
        <>
          {isBoard && <Undo />}
          <Dialog title="Trash">
            <Trash />
          </Dialog>
        </>
      )}
      {import.meta.env.DEV && (
        <a className="button" href={`/__lattice/stores/${team.id}`} target="_blank">
          Inspect
        </a>
      )}
    </div>
  );
}
