import { useTeam } from "@lattice/react";
import type { ComponentProps, MouseEvent, ReactNode } from "react";
import { useScreens } from "../screens-context.ts";
import { withBase } from "./base.ts";
import { goTo } from "./use-path.ts";

/**
 * Leads to a path of the app without a reload. Its address names the open team, so members can share it.
 * A path that begins with `/` gets Vite's `base`.
 *
 * @example
 * ```tsx
 * import { Link } from "@lattice/screens";
 *
 * const link = <Link to="/settings">Settings</Link>;
 * ```
 */
export function Link({
  to,
  onClick,
  ...anchor
}: { to: string } & Omit<ComponentProps<"a">, "href">): ReactNode {
  const href = useTeam(useScreens().app).url(withBase(to));

  function follow(event: MouseEvent<HTMLAnchorElement>) {
    onClick?.(event);
    const { currentTarget: link, metaKey, ctrlKey, shiftKey, altKey } = event;
    const isForBrowser =
      metaKey || ctrlKey || shiftKey || altKey || link.target !== "" || link.hasAttribute("download");
    if (isForBrowser || event.defaultPrevented || link.origin !== location.origin) return;
    event.preventDefault();
    goTo(href, { replaces: link.href === location.href });
    scrollTo(0, 0);
  }

  return <a {...anchor} href={href} onClick={follow} />;
}
