import { usePresence, useRow, useTeam } from "@lattice/react";
import { Suspense, useState } from "react";
import { app } from "./app.ts";
import { Header } from "./header.tsx";
import { IssueList } from "./issue-list.tsx";
import { IssueView } from "./issue-view.tsx";

export function Tracker() {
  const team = useTeam(app);
  const [openId, setOpenId] = useState<string>();
  const issue = useRow(team.tables.issues, openId);
  usePresence(team, { viewing: openId });
  return (
    <>
      <Header />
      <main>
        <IssueList openId={openId} onOpen={setOpenId} />
        {issue === undefined ? (
          <p className="nothing">Choose an issue, or add one.</p>
        ) : (
          <Suspense>
            <IssueView key={issue.id} issue={issue} onClose={() => setOpenId(undefined)} />
          </Suspense>
        )}
      </main>
    </>
  );
}
