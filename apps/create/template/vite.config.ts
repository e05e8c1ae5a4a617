import { lattice } from "@lattice/vite";
import react from "@vitejs/plugin-react";
import { defineConfig, type PreviewServer, type ViteDevServer } from "vite";
import { signUp } from "./server/sign-up.ts";

/** On this machine, Vite serves the endpoints too, for the keeper that runs beside it. */
function serveSignUp({ middlewares }: ViteDevServer | PreviewServer): void {
  middlewares.use(signUp({ keeperDirectory: ".lattice/keeper", perVisitor: 500 }));
}

export default defineConfig({
  plugins: [
    react(),
    lattice({ keeper: true }),
    { name: "sign-up", configureServer: serveSignUp, configurePreviewServer: serveSignUp },
  ],
  // The page starts from one file. Otherwise each dialog that loads later splits off what it shares with the page.
  build: {
    rolldownOptions: { output: { codeSplitting: { groups: [{ name: "app", tags: ["$initial"] }] } } },
  },
});
