import { lattice } from "@lattice/vite";
import react from "@vitejs/plugin-react";
import { defineConfig } from "vite";

export default defineConfig({ plugins: [react(), lattice({ keeper: true, types: "./src/types.ts" })] });
