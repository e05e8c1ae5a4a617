/** A modal dialog. It keeps the focus inside, closes with Escape and gives the focus back. */
import { Dialog as Base } from "@base-ui/react/dialog";
import { useRef, type ReactNode } from "react";
import { Icon } from "./icon.tsx";

export interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ReactNode;
  readonly wide?: boolean;
  /** A click beside the dialog does not close it, because its content cannot be shown again. */
  readonly isSticky?: boolean;
}

/** The dialog is open while it is mounted. */
export function Dialog({ title, onClose, children, wide = false, isSticky = false }: DialogProps): ReactNode {
  const popup = useRef<HTMLDivElement>(null);
  const firstField = (): HTMLElement | null =>
    popup.current?.querySelector<HTMLElement>(
      ".dialog-body :is(input:not([type=file], [hidden]), textarea):enabled",
    ) ?? popup.current;
  return (
    <Base.Root open onOpenChange={onClose} disablePointerDismissal={isSticky}>
      <Base.Portal>
        <Base.Backdrop className="dialog-backdrop" />
        <Base.Popup
          ref={popup}
          className={wide ? "dialog dialog-wide" : "dialog"}
          aria-modal="true"
          initialFocus={firstField}
        >
          <div className="dialog-head">
            <Base.Title dir="auto">{title}</Base.Title>
            <Base.Close className="button button-quiet button-icon" aria-label="Close">
              <Icon name="close" />
            </Base.Close>
          </div>
          <div className="dialog-body">{children}</div>
        </Base.Popup>
      </Base.Portal>
    </Base.Root>
  );
}
