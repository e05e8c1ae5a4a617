import { useEffect, type ReactNode } from "react";
import { useAttention } from "../home/use-attention.ts";

export interface PageHeadProps {
  readonly title: string;
  readonly note?: ReactNode;
  readonly children?: ReactNode;
}

/** The heading of a page. It also sets the browser's title. */
export function PageHead({ title, note, children }: PageHeadProps): ReactNode {
  usePageTitle(title);
  return (
    <header className="page-head">
      <div className="page-title">
        <h1 tabIndex={-1}>{title}</h1>
        {note === undefined ? null : <p className="muted">{note}</p>}
      </div>
      {children === undefined ? null : <div className="page-actions">{children}</div>}
    </header>
  );
}

/** The title begins with the number of things that need the user. A page that is not signed in asks the node nothing. */
export function usePageTitle(title: string, { isSignedIn = true } = {}): void {
  const { data } = useAttention({ isEnabled: isSignedIn });
  const count = isSignedIn ? (data?.needs.length ?? 0) : 0;
  useEffect(() => {
    document.title = `${count === 0 ? "" : `(${count}) `}${title} · Lattice`;
  }, [title, count]);
}
