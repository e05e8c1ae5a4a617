import { TeamProvider } from "@lattice/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { app } from "./app.ts";
import { NewTeam } from "./new-team.tsx";
import { Tasks } from "./tasks.tsx";
import { TeamBar } from "./team-bar.tsx";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <main>
      <h1>my-app</h1>
      {/* Joins with the invite in the address, or opens the copy in this browser. */}
      <TeamProvider
        app={app}
        fallback={<p role="status">Opening…</p>}
        noTeam={<NewTeam />}
        onError={reportError}
      >
        <TeamBar />
        <Tasks />
      </TeamProvider>
    </main>
  </StrictMode>,
);
