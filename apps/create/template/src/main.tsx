import { TeamProvider } from "@lattice/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { app } from "./app.ts";
import { DEVICE_NAME } from "./device-name.ts";
import { AccountBar } from "./screens/account-bar.tsx";
import { LinkRequest } from "./screens/link-request.tsx";
import { TeamBar } from "./screens/team-bar.tsx";
import { UpdateNotice } from "./screens/update-notice.tsx";
import { Welcome } from "./screens/welcome.tsx";
import { Tasks } from "./tasks.tsx";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <main>
      <h1>my-app</h1>
      <UpdateNotice />
      <LinkRequest />
      <AccountBar />
      {/* Joins with the invite in the address, or opens the copy in this browser. */}
      <TeamProvider
        app={app}
        options={{ name: DEVICE_NAME }}
        fallback={<p role="status">Opening…</p>}
        noTeam={<Welcome />}
        onError={reportError}
      >
        <TeamBar />
        <Tasks />
      </TeamProvider>
    </main>
  </StrictMode>,
);
