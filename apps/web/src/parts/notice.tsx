/** A message at the place that it concerns, such as an error instead of a result. */
import type { ReactNode } from "react";
import { isAway, problemText } from "../connection/call-problem.ts";
import { useOutage } from "../connection/outage.ts";
import { isOfAction } from "../data/query-client.ts";
import { Icon } from "./icon.tsx";

export interface NoticeProps {
  readonly kind: "problem" | "warning" | "note" | "success";
  readonly children: ReactNode;
  /** Buttons that help to solve the problem. */
  readonly actions?: ReactNode;
}

export function Notice({ kind, children, actions }: NoticeProps): ReactNode {
  return (
    <div className={`notice notice-${kind}`} role={kind === "problem" ? "alert" : "status"}>
      <Icon name={kind === "success" ? "check" : kind === "note" ? "help" : "warning"} />
      <div className="notice-text">{children}</div>
      {actions === undefined ? null : <div className="notice-actions">{actions}</div>}
    </div>
  );
}

export interface ProblemProps {
  readonly error: unknown;
  /** What failed; shown before the reason. */
  readonly what?: string;
  readonly onRetry?: (() => void) | undefined;
  readonly actions?: ReactNode;
  /** Stays after the node is back, because nothing else shows that the work is incomplete. */
  readonly isLasting?: boolean;
}

/** Shows nothing if there is no error. */
export function Problem(props: ProblemProps): ReactNode {
  const { error } = props;
  if (error === null || error === undefined) return null;
  return isAway(error) ? (
    <AwayProblem {...props} error={error} />
  ) : (
    <ProblemNotice {...props} text={problemText(error)} />
  );
}

/** The connection bar explains why data does not load. An action still needs an answer, until the node is back. */
function AwayProblem(props: ProblemProps & { readonly error: object }): ReactNode {
  const { error, isLasting = false } = props;
  const outage = useOutage(error);
  if (outage === "none") return <ProblemNotice {...props} text={problemText(error)} />;
  const isShown = isLasting || (outage === "current" && isOfAction(error));
  return isShown ? <ProblemNotice {...props} text="the connection to the node was lost" /> : null;
}

function ProblemNotice({
  text,
  what,
  onRetry,
  actions,
}: ProblemProps & { readonly text: string }): ReactNode {
  const retry =
    onRetry === undefined ? null : (
      <button type="button" className="button" onClick={onRetry}>
        Try again
      </button>
    );
  return (
    <Notice
      kind="problem"
      actions={
        retry === null && actions === undefined ? undefined : (
          <>
            {actions}
            {retry}
          </>
        )
      }
    >
      {what === undefined ? null : <strong>{what}: </strong>}
      {text}
    </Notice>
  );
}
