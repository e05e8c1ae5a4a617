import {
  Suspense,
  useId,
  useLayoutEffect,
  useRef,
  useState,
  useTransition,
  type MouseEvent,
  type ReactNode,
} from "react";
import { createPortal } from "react-dom";
import { ErrorBoundary } from "./error-boundary.tsx";
import { Icon } from "./icon.tsx";
import { Row, type RowProps } from "./row.tsx";
import { raiseToast } from "./toast.ts";

interface Props {
  readonly title: string;
  readonly children: ReactNode;
}

/** A line of a menu that opens a dialog. */
export function DialogRow({
  title,
  verb,
  isDanger,
  children,
  ...row
}: RowProps & Partial<Props> & { verb?: string; isDanger?: boolean }) {
  return (
    <DialogButton
      title={title ?? row.label}
      className={isDanger ? "row danger" : "row"}
      face={
        <>
          <Row {...row} />
          {verb ? <small className="verb">{verb}</small> : <Icon name="right" />}
        </>
      }
    >
      {children}
    </DialogButton>
  );
}

/** The children render only while the dialog is open. The button is busy until they have loaded. */
export function DialogButton({
  title,
  face = title,
  className,
  children,
}: Props & { face?: ReactNode; className?: string }) {
  const [isOpen, setOpen] = useState(false);
  const [isLoading, startTransition] = useTransition();
  function open({ currentTarget }: MouseEvent<HTMLElement>) {
    // The focus returns here afterwards, and Safari does not focus a button on a click.
    currentTarget.focus();
    startTransition(() => setOpen(true));
  }
  return (
    <>
      <button className={className} aria-haspopup="dialog" aria-busy={isLoading} onClick={open}>
        {face}
      </button>
      <Suspense>
        {isOpen && (
          <Dialog title={title} onClose={() => setOpen(false)}>
            {children}
          </Dialog>
        )}
      </Suspense>
    </>
  );
}

export function Dialog({ title, onClose, children }: Props & { onClose: () => void }) {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const dialog = ref.current!;
    dialog.showModal();
    (dialog.querySelector<HTMLElement>(".passkey, .field :required") ?? dialog).focus();
    raiseToast();
    return () => {
      dialog.close();
      raiseToast();
    };
  }, []);
  return createPortal(
    // React also passes on the events of dialogs that this one has opened.
    <dialog
      ref={ref}
      tabIndex={-1}
      closedby="any"
      aria-labelledby={id}
      onClose={() => ref.current?.open || onClose()}
    >
      <div className="dialog-title">
        <h2 id={id}>{title}</h2>
        <button className="quiet square" aria-label="Close" onClick={closeDialog}>
          <Icon name="close" />
        </button>
      </div>
      <div className="dialog-body">
        <ErrorBoundary>{children}</ErrorBoundary>
      </div>
    </dialog>,
    document.body,
  );
}

export function closeDialog({ currentTarget }: { currentTarget: Element }): void {
  currentTarget.closest("dialog")?.close();
}
