import { TeamProvider } from "@lattice/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { app } from "./app.ts";
import { NewTeam } from "./new-team.tsx";
import { Tracker } from "./tracker.tsx";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <TeamProvider
      app={app}
      fallback={<p role="status">Opening…</p>}
      noTeam={<NewTeam />}
      onError={reportError}
    >
      <Tracker />
    </TeamProvider>
  </StrictMode>,
);
