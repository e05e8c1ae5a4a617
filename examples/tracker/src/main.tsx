import { TeamProvider } from "@lattice/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { app } from "./app.ts";
import { Tracker } from "./tracker.tsx";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <TeamProvider app={app} fallback={<p role="status">Opening…</p>} onError={reportError}>
      <Tracker />
    </TeamProvider>
  </StrictMode>,
);
