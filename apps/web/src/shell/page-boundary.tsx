/** Contains errors of the page's own code, so that the rest keeps working. */
import { Component, type ErrorInfo, type ReactNode } from "react";
import { isOfOlderVersion } from "../connection/call-problem.ts";
import { Notice, Problem } from "../parts/notice.tsx";

interface PageBoundaryProps {
  /** A change resets the error. */
  readonly path: string;
  readonly children: ReactNode;
}

interface PageBoundaryState {
  readonly error: unknown;
  readonly path: string;
}

export class PageBoundary extends Component<PageBoundaryProps, PageBoundaryState> {
  override state: PageBoundaryState = { error: undefined, path: this.props.path };

  static getDerivedStateFromError(error: unknown): Partial<PageBoundaryState> {
    return { error };
  }

  static getDerivedStateFromProps(
    props: PageBoundaryProps,
    state: PageBoundaryState,
  ): Partial<PageBoundaryState> | null {
    return props.path === state.path ? null : { error: undefined, path: props.path };
  }

  override componentDidCatch(error: unknown, info: ErrorInfo): void {
    // oxlint-disable-next-line no-console -- The one place where a person who debugs the page looks.
    console.error(error, info.componentStack);
  }

  override render(): ReactNode {
    const { error } = this.state;
    if (error === undefined) return this.props.children;
    if (isOfOlderVersion(error)) return <OlderVersion />;
    return (
      <div className="page">
        <Problem
          what="This part of the page failed"
          error={error}
          onRetry={() => this.setState({ error: undefined })}
        />
      </div>
    );
  }
}

function OlderVersion(): ReactNode {
  return (
    <div className="page">
      <Notice
        kind="note"
        actions={
          <button type="button" className="button" onClick={() => location.reload()}>
            Reload
          </button>
        }
      >
        A part of the page could not be loaded. The node may be unreachable, or it may have been updated.
      </Notice>
    </div>
  );
}
