import { Header, Shell } from "@lattice/screens";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { app } from "./app.ts";
import { doubtToken, tokenForAction } from "./keeper-token.ts";
import { Toolbar } from "./toolbar.tsx";
import { Tracker } from "./tracker.tsx";

/** The tracker names each orphan itself, and offers what to do. */
const TEXTS = { orphans: "" };

const header = (
  <Header>
    <Toolbar />
  </Header>
);

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <Shell app={app} home="/" header={header} texts={TEXTS} keeperToken={tokenForAction} onError={doubtToken}>
      <Tracker />
    </Shell>
  </StrictMode>,
);
