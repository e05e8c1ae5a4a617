/** Dialogs that any component can open. Only one is open at a time. */
import { createContext, use, type ReactNode } from "react";

export type ShellDialog =
  | { readonly kind: "create"; readonly parent?: string }
  | { readonly kind: "join"; readonly isRecovery?: boolean }
  | { readonly kind: "team" | "link" }
  | { readonly kind: "phrase"; readonly isKnown?: boolean }
  | { readonly kind: "invite"; readonly store: string }
  | { readonly kind: "restore" }
  | { readonly kind: "help" }
  | { readonly kind: "palette" };

type OpenDialog = (dialog: ShellDialog) => void;

const Context = createContext<OpenDialog>(() => undefined);

export function ShellDialogs({
  open,
  children,
}: {
  readonly open: OpenDialog;
  readonly children: ReactNode;
}): ReactNode {
  return <Context value={open}>{children}</Context>;
}

export function useOpenDialog(): OpenDialog {
  return use(Context);
}
