/** A dialog that explains an action, runs it on request, and stays open if it fails. */
import { useMutation } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import { Button } from "./button.tsx";
import { Dialog } from "./dialog.tsx";
import { Problem } from "./notice.tsx";

export interface ConfirmDialogProps {
  readonly title: string;
  /** Label of the confirming button. */
  readonly verb: string;
  readonly isDangerous?: boolean;
  readonly isReady?: boolean;
  readonly onConfirm: () => Promise<unknown>;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

export function ConfirmDialog(props: ConfirmDialogProps): ReactNode {
  const { title, verb, isDangerous = false, isReady = true, onConfirm, onClose, children } = props;
  // The action may hold a recovery phrase, so the cache must not keep it after the dialog closes.
  const action = useMutation({ mutationFn: onConfirm, onSuccess: onClose, gcTime: 0 });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    action.mutate();
  };
  return (
    <Dialog title={title} onClose={onClose}>
      <form onSubmit={onSubmit} onInput={() => action.isError && action.reset()}>
        {children}
        <Problem error={action.error} />
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            variant={isDangerous ? "danger" : "primary"}
            disabled={!isReady}
            isBusy={action.isPending}
          >
            {verb}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
