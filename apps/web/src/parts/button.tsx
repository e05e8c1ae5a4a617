import type { ComponentProps, ReactNode } from "react";
import { Icon, type IconName } from "./icon.tsx";

export interface ButtonProps extends ComponentProps<"button"> {
  readonly variant?: "primary" | "danger" | "quiet" | undefined;
  /** Without children, the button needs an `aria-label`. */
  readonly icon?: IconName | undefined;
  /** Ignores presses. Unlike a disabled button, a busy one keeps the focus. */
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
      onClick={isBusy === true ? (event) => event.preventDefault() : onClick}
      {...rest}
    >
      {icon === undefined ? null : <Icon name={icon} />}
      {children}
    </button>
  );
}
