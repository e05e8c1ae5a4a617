import { useLive, usePresence, useRow, useRows, useTeam } from "@lattice/react";
import { usePath } from "@lattice/screens";
import { Suspense, useState } from "react";
import { app } from "./app.ts";
import { Board } from "./board.tsx";
import { Chats } from "./chats.tsx";
import { IssueView } from "./issue-view.tsx";
import { Notes } from "./notes.tsx";
import { views } from "./types.ts";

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
        <Issues />
      )}
    </div>
  );
}

function Issues() {
  const team = useTeam(app);
  const { canWrite } = useLive(team.me);
  const [openId, setOpenId] = useState<string>();
  const columns = useRows(team.tables.columns, { orderBy: "rank" });
  const issue = useRow(team.tables.issues, openId);
  usePresence(team, { viewing: openId });

  function open(id: string) {
    setOpenId(id);
    if (canWrite && id !== openId) void team.storeOf(views).submit({ issue: id });
  }

  return (
    <div className="panes">
      <Board columns={columns} openId={openId} onOpen={open} />
      <Suspense>
        {issue && (
          <IssueView key={issue.id} issue={issue} columns={columns} onClose={() => setOpenId(undefined)} />
        )}
      </Suspense>
    </div>
  );
}
