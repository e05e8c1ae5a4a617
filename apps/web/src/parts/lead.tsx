/** The sentence with which a view answers its question, and the action beside it. */
import type { ReactNode } from "react";
import { Icon } from "./icon.tsx";

export interface LeadProps {
  readonly tone?: "good" | "warning" | "problem" | "plain" | undefined;
  readonly children: ReactNode;
  readonly note?: ReactNode;
  readonly actions?: ReactNode;
}

export function Lead({ tone = "plain", children, note, actions }: LeadProps): ReactNode {
  return (
    <div className={`lead lead-${tone}`}>
      {tone === "plain" ? null : (
        <span className="lead-mark">
          <Icon name={tone === "good" ? "check" : "warning"} />
        </span>
      )}
      <div className="lead-text">
        <h2>{children}</h2>
        {note ? <div className="muted">{note}</div> : null}
      </div>
      {actions ? <div className="lead-actions">{actions}</div> : null}
    </div>
  );
}
