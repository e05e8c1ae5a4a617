import { useMutation, useQuery } from "@tanstack/react-query";
import { useEffect, type ReactNode } from "react";
import { isAway, problemText } from "../connection/call-problem.ts";
import { useOutage } from "../connection/outage.ts";
import { Button } from "../parts/button.tsx";
import { closeToast, useToast, type Toast } from "../parts/toast.ts";
import { shownText } from "../text/shown-text.ts";

const CHECK_MS = 2_000;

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
  toast: { id, text, action, error, isOver },
  onClose,
}: {
  readonly toast: Toast & { readonly id: number };
  readonly onClose: () => void;
}): ReactNode {
  const run = useMutation({ mutationFn: async () => action?.run(), onSuccess: onClose });
  useQuery({
    queryKey: ["toast", id],
    queryFn: async () => {
      if (await isOver!()) onClose();
      return null;
    },
    enabled: isOver !== undefined,
    refetchInterval: CHECK_MS,
    gcTime: 0,
  });
  return (
    <div className="toast">
      {isAway(error) ? <AfterOutage error={error!} run={onClose} /> : null}
      {isAway(run.error) ? <AfterOutage error={run.error!} run={run.reset} /> : null}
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

function AfterOutage({ error, run }: { readonly error: object; readonly run: () => void }): ReactNode {
  const isOver = useOutage(error) === "over";
  useEffect(() => {
    if (isOver) run();
  }, [isOver, run]);
  return null;
}
