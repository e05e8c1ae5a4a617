/**
 * A modal dialog. It keeps the focus inside, closes with Escape and gives the focus back.
 *
 * The first click of a double click may open the dialog or move its content. The second one then hits something that
 * the user has not aimed at, so it neither closes the dialog nor presses another button.
 */
import { Dialog as Base } from "@base-ui/react/dialog";
import { useRef, type MouseEvent, type ReactNode } from "react";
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
  const close = (_isOpen: boolean, details: Base.Root.ChangeEventDetails): void => {
    if (details.reason === "outside-press" && details.event.detail > 1) details.cancel();
    else onClose();
  };
  const pressed = useRef<Element>(null);
  const ignoreStrayClick = (event: MouseEvent): void => {
    const { target, nativeEvent } = event;
    const button = target instanceof Element ? target.closest("button") : null;
    // Browsers also count quick taps on two neighboring buttons as a double click.
    const isTap = "pointerType" in nativeEvent && nativeEvent.pointerType === "touch";
    if (event.detail <= 1 || isTap) pressed.current = button;
    else if (button !== null && button !== pressed.current) {
      event.preventDefault();
      event.stopPropagation();
    }
  };
  return (
    <Base.Root open onOpenChange={close} disablePointerDismissal={isSticky}>
      <Base.Portal>
        <Base.Backdrop className="dialog-backdrop" />
        <Base.Popup
          ref={popup}
          className={wide ? "dialog dialog-wide" : "dialog"}
          aria-modal="true"
          initialFocus={firstField}
          onClickCapture={ignoreStrayClick}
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
