import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { problemText } from "../connection/call-problem.ts";
import { Button } from "../parts/button.tsx";
import { closeToast, useToast, type Toast } from "../parts/toast.ts";
import { shownText } from "../text/shown-text.ts";

/** Screen readers announce changes only in a region that was there before. */
export function ToastArea(): ReactNode {
  const toast = useToast();
  return (
    <section className="toasts" aria-label="Notices" aria-live="polite">
      {toast === undefined ? null : (
        <ToastView key={toast.id} toast={toast} onClose={() => closeToast(toast.id)} />
      )}
    </section>
  );
}

function ToastView({
  toast: { text, action },
  onClose,
}: {
  readonly toast: Toast;
  readonly onClose: () => void;
}): ReactNode {
  const run = useMutation({ mutationFn: async () => action?.run(), onSuccess: onClose });
  return (
    <div className="toast">
      <p>
        <span className="toast-text">{shownText(text)}</span>
        {run.error === null ? null : <span className="field-mistake">{problemText(run.error)}</span>}
      </p>
      {action === undefined ? null : (
        <Button data-toast-action="" isBusy={run.isPending} onClick={() => run.mutate()}>
          {action.label}
        </Button>
      )}
      <Button variant="quiet" icon="close" aria-label="Close the notice" onClick={onClose} />
    </div>
  );
}
