/**
 * The color theme: that of the system, unless the user has chosen one. `start.js` applies it before the first
 * frame.
 */
import { useSyncExternalStore } from "react";

export type Theme = "dark" | "light";

const STORED = "lattice.theme";
const CHANGED = "lattice:theme";
const systemDark = matchMedia("(prefers-color-scheme: dark)");

function currentTheme(): Theme {
  const chosen = document.documentElement.dataset["theme"];
  if (chosen === "dark" || chosen === "light") return chosen;
  return systemDark.matches ? "dark" : "light";
}

export function toggleTheme(): void {
  const theme = currentTheme() === "dark" ? "light" : "dark";
  document.documentElement.dataset["theme"] = theme;
  try {
    localStorage.setItem(STORED, theme);
  } catch {
    // Without storage, the choice lasts until the page is reloaded.
  }
  dispatchEvent(new Event(CHANGED));
}

export function useTheme(): Theme {
  return useSyncExternalStore(subscribe, currentTheme);
}

function subscribe(onChange: () => void): () => void {
  addEventListener(CHANGED, onChange);
  systemDark.addEventListener("change", onChange);
  return () => {
    removeEventListener(CHANGED, onChange);
    systemDark.removeEventListener("change", onChange);
  };
}
