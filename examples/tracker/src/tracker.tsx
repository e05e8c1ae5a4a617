import { usePresence, useRows, useTeam } from "@lattice/react";
import { usePath } from "@lattice/screens";
import { Suspense } from "react";
import { app } from "./app.ts";
import { Board } from "./board.tsx";
import { Chats } from "./chats/chats.tsx";
import { Notes } from "./notes.tsx";
import { OpenIssue } from "./open-issue.tsx";

export function Tracker() {
  const [, page, id] = usePath().split("/");
  return (
    <div className="lattice tracker">
      <h1 className="spoken">Tracker</h1>
      <Notes />
      {page === "chats" ? (
        <Suspense>
          <Chats openId={id} />
        </Suspense>
      ) : (
        <Issues openId={page === "issues" && id ? id : undefined} />
      )}
    </div>
  );
}

function Issues({ openId }: { openId: string | undefined }) {
  const team = useTeam(app);
  const columns = useRows(team.tables.columns, { orderBy: "rank" });
  usePresence(team, { viewing: openId });
  return (
    <div className="panes">
      <Board columns={columns} openId={openId} />
      <Suspense>{openId && <OpenIssue key={openId} id={openId} columns={columns} />}</Suspense>
    </div>
  );
}
