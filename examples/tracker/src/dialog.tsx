import { Suspense, useRef, useState, type ReactNode } from "react";

/** A button that opens a dialog. The children load nothing while it is closed. */
export function Dialog({ title, children }: { title: string; children: ReactNode }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isOpen, setOpen] = useState(false);

  function open() {
    setOpen(true);
    dialog.current!.showModal();
  }

  return (
    <>
      <button onClick={open}>{title}</button>
      <dialog ref={dialog} aria-label={title} onClose={() => setOpen(false)}>
        <div className="row">
          <h2>{title}</h2>
          <button onClick={() => dialog.current!.close()}>Done</button>
        </div>
        <Suspense>{isOpen && children}</Suspense>
      </dialog>
    </>
  );
}
