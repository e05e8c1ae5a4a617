import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { Shell } from "./shell/shell.tsx";
import { Tasks } from "./tasks.tsx";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <Shell>
      <Tasks />
    </Shell>
  </StrictMode>,
);
