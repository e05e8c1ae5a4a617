/** The actions of a row, behind one button. Rows do not wait for its code. */
import { Suspense, type ReactNode } from "react";
import { lazyView } from "./lazy-view.ts";
import type { MenuItem } from "./menu-popup.tsx";

const MenuPopup = lazyView(() => import("./menu-popup.tsx"), "MenuPopup");

export interface MenuProps {
  /** Names the row, such as "Actions for ben". */
  readonly label: string;
  readonly items: readonly (MenuItem | false | undefined)[];
}

/** Shows nothing if there are no items. */
export function Menu({ label, items }: MenuProps): ReactNode {
  const offered = items.filter((item) => item !== false && item !== undefined);
  if (offered.length === 0) return null;
  return (
    <Suspense fallback={<span className="button button-quiet button-icon" />}>
      <MenuPopup label={label} items={offered} />
    </Suspense>
  );
}
