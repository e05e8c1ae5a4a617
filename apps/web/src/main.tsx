import { QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { handleArrival } from "./connection/arrival.ts";
import { queryClient } from "./data/query-client.ts";
import { App } from "./shell/app.tsx";
import { runEffectsBeforeInput } from "./shell/effects-before-input.ts";
import "./styles/index.css";

runEffectsBeforeInput();
handleArrival();
createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <QueryClientProvider client={queryClient}>
      <App />
    </QueryClientProvider>
  </StrictMode>,
);
