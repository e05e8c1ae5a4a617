/** The address of the page names the time that it shows, in milliseconds since 1970. */
import { navigate, useParam } from "../routing/navigation.tsx";

/** Undefined for the present. */
export function useAtMs(): number | undefined {
  const [text] = useParam("at");
  return /^[1-9]\d{0,14}$/.test(text) ? Number(text) : undefined;
}

/** Adds a step to the browser's history, so that Back returns to the time before. */
export function showTime(atMs: number | undefined): void {
  const url = new URL(location.href);
  if (atMs === undefined) url.searchParams.delete("at");
  else url.searchParams.set("at", String(atMs));
  navigate(url.pathname + url.search);
}
