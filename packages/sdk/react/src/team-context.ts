/** What a provider gives to the hooks below it. */
import { LatticeError, problemOf, type Team } from "@lattice/app";
import { createContext, useContext } from "react";
import type { TeamSession } from "./team-session.ts";

export interface Provided {
  /** Undefined if the provider was given a team. */
  readonly app: unknown;
  readonly team: Team | undefined;
  readonly session: TeamSession;
  readonly report: (error: unknown) => void;
  readonly outer: Provided | undefined;
}

export const TeamContext = createContext<Provided | undefined>(undefined);

/** For errors that must not take down the view, such as a broken file in one row of a list. */
export function useReport(): (error: unknown) => void {
  return useContext(TeamContext)?.report ?? reportTo;
}

/** Without a listener, the error is an unhandled rejection, like that of a write. */
export function reportTo(caught: unknown, listener?: (error: LatticeError) => void): void {
  const error = LatticeError.from(caught);
  if (isEnd(error)) return;
  if (listener === undefined) void Promise.reject(error);
  else listener(error);
}

/** Whether the error says that the team is closed or deleted, so that its view is about to go. */
export function isEnd(error: LatticeError): boolean {
  return error.code === "closed" || problemOf(error).code === "team-deleted";
}
