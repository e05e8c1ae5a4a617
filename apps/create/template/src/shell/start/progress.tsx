import { problemOf, type JoinProgress } from "@lattice/app";
import { useJoin } from "@lattice/react";
import { wordsFor } from "../../problems.ts";

/** Shows how far the joining, creating or opening of a team is, or why it has failed. */
export function JoinState() {
  const { progress, error, isRetrying } = useJoin();
  if (isRetrying && !progress) return <Retrying />;
  if (error === undefined) return <Progress progress={progress} />;
  return (
    <p role="alert" className="error">
      {wordsFor(problemOf(error))}
    </p>
  );
}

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
