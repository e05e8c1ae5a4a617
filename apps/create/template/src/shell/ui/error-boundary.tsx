import { Component, type ReactNode } from "react";

/** Without it, an error while rendering would leave an empty page. */
export class ErrorBoundary extends Component<{ children: ReactNode }> {
  state = { hasFailed: false };

  static getDerivedStateFromError() {
    return { hasFailed: true };
  }

  render() {
    if (!this.state.hasFailed) return this.props.children;
    return (
      <div className="empty" role="alert">
        <p>This could not be shown. Check your connection, and reload the page.</p>
        <button onClick={() => location.reload()}>Reload</button>
      </div>
    );
  }
}
