/** Navigates within the page without reloading it. */
import { useMemo, useSyncExternalStore, type ComponentProps, type MouseEvent, type ReactNode } from "react";
import { BASE } from "../connection/inspector.ts";
import { parseRoute, type Route } from "./route.ts";

const MOVED = "lattice:moved";

export function navigate(to: string, options: { readonly replace?: boolean } = {}): void {
  // A path that comes from `location` has the base already.
  const path = to.startsWith(BASE) ? to : BASE + to;
  if (path === location.pathname + location.search) return;
  if (options.replace === true) history.replaceState(null, "", path);
  else history.pushState(null, "", path);
  dispatchEvent(new Event(MOVED));
}

function subscribe(onChange: () => void): () => void {
  addEventListener("popstate", onChange);
  addEventListener(MOVED, onChange);
  return () => {
    removeEventListener("popstate", onChange);
    removeEventListener(MOVED, onChange);
  };
}

export function useRoute(): Route {
  const path = useSyncExternalStore(subscribe, () => location.pathname.slice(BASE.length));
  return useMemo(() => parseRoute(path), [path]);
}

/** A value in the query string; empty if it is absent. Setting it adds no step to the browser's history. */
export function useParam(name: string): [value: string, set: (value: string) => void] {
  const value = useSyncExternalStore(subscribe, () => new URLSearchParams(location.search).get(name) ?? "");
  const set = (next: string): void => {
    const url = new URL(location.href);
    if (next === "") url.searchParams.delete(name);
    else url.searchParams.set(name, next);
    navigate(url.pathname + url.search, { replace: true });
  };
  return [value, set];
}

type LinkProps = Omit<ComponentProps<"a">, "href"> & { readonly to: string; readonly children: ReactNode };

/** A link within the page. The browser handles clicks with a modifier key or the middle button. */
export function Link({ to, onClick, children, ...rest }: LinkProps): ReactNode {
  const follow = (event: MouseEvent<HTMLAnchorElement>): void => {
    onClick?.(event);
    const isPlain = !(event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) && event.button === 0;
    if (event.defaultPrevented || !isPlain) return;
    event.preventDefault();
    navigate(to);
  };
  return (
    <a href={BASE + to} onClick={follow} {...rest}>
      {children}
    </a>
  );
}
