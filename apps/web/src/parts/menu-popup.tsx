import { Menu as Base } from "@base-ui/react/menu";
import type { ReactNode } from "react";
import { Icon } from "./icon.tsx";

export interface MenuItem {
  readonly label: string;
  readonly onSelect: () => void;
  readonly isDangerous?: boolean;
}

interface MenuPopupProps {
  readonly label: string;
  readonly items: readonly MenuItem[];
}

export function MenuPopup({ label, items }: MenuPopupProps): ReactNode {
  return (
    <Base.Root modal={false}>
      <Base.Trigger className="button button-quiet button-icon" aria-label={label}>
        <Icon name="more" />
      </Base.Trigger>
      <Base.Portal container={document.getElementById("content")}>
        <Base.Positioner className="menu-place" align="end" sideOffset={4} positionMethod="fixed">
          <Base.Popup className="menu">
            {items.map(({ label: text, onSelect, isDangerous = false }) => (
              <Base.Item
                key={text}
                className={isDangerous ? "menu-item menu-danger" : "menu-item"}
                onClick={onSelect}
              >
                {text}
              </Base.Item>
            ))}
          </Base.Popup>
        </Base.Positioner>
      </Base.Portal>
    </Base.Root>
  );
}
