import { useRef, type ComponentProps, type MouseEvent, type ReactNode } from "react";
import { Icon, type IconName } from "./icon.tsx";

export interface ButtonProps extends ComponentProps<"button"> {
  readonly variant?: "primary" | "danger" | "quiet" | undefined;
  /** Without children, the button needs an `aria-label`. */
  readonly icon?: IconName | undefined;
  /**
   * Ignores presses. Unlike a disabled button, a busy one keeps the focus. A button that can be busy also ignores the
   * second click of a double click, because its action may have ended by then.
   */
  readonly isBusy?: boolean | undefined;
}

export function Button({
  variant,
  icon,
  isBusy,
  className,
  children,
  onClick,
  ...rest
}: ButtonProps): ReactNode {
  const wasPressed = useRef(false);
  const press = (event: MouseEvent<HTMLButtonElement>): void => {
    const isRepeated = isBusy !== undefined && wasPressed.current && event.detail > 1;
    wasPressed.current = true;
    if (isBusy === true || isRepeated) event.preventDefault();
    else onClick?.(event);
  };
  const classes = [
    "button",
    variant && `button-${variant}`,
    children === undefined && "button-icon",
    className,
  ];
  return (
    <button
      type="button"
      className={classes.filter(Boolean).join(" ")}
      aria-disabled={isBusy === true ? true : undefined}
      title={children === undefined ? rest["aria-label"] : undefined}
      onClick={press}
      {...rest}
    >
      {icon === undefined ? null : <Icon name={icon} />}
      {children}
    </button>
  );
}
