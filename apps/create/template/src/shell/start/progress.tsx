import type { JoinProgress } from "@lattice/app";

export function Retrying() {
  return (
    <small role="alert">
      The server does not answer. This page keeps trying. <progress aria-label="Waiting for a connection" />
    </small>
  );
}

export function Progress({ progress }: { progress: JoinProgress | undefined }) {
  if (progress === undefined) return null;
  const text = progress.stage === "connecting" ? "Connecting…" : "Fetching your team's data…";
  return (
    <small role="status">
      {text} <progress aria-label={text} value={progress.step?.fraction} />
    </small>
  );
}
