import { problemOf } from "@lattice/app";
import { TeamProvider, useJoin } from "@lattice/react";
import { useEffect, type ReactNode } from "react";
import { app } from "../app.ts";
import { SavePrompt } from "./account/save-account.tsx";
import { showProblems } from "./errors.ts";
import { Header } from "./header.tsx";
import { TeamNotices } from "./notices.tsx";
import { LinkRequest } from "./start/link-request.tsx";
import { Start } from "./start/start.tsx";
import { DEVICE_NAME } from "./this-browser.ts";
import { ErrorBoundary } from "./ui/error-boundary.tsx";
import { keepFocus } from "./ui/focus.ts";
import { UpdateNotice } from "./update-notice.tsx";

/** Everything around your app: signing in, teams, members and the account. The children render once a team is open. */
export function Shell({ children }: { children: ReactNode }) {
  useEffect(() => keepFocus(), []);
  return (
    <ErrorBoundary>
      <UpdateNotice />
      <LinkRequest />
      <TeamProvider
        app={app}
        options={{ name: DEVICE_NAME }}
        asksToJoin
        fallback={<Opening />}
        noTeam={<Start />}
      >
        <TeamPage>{children}</TeamPage>
      </TeamProvider>
    </ErrorBoundary>
  );
}

function TeamPage({ children }: { children: ReactNode }) {
  const { invite, error } = useJoin();
  useEffect(() => {
    if (error && !invite) showProblems([problemOf(error)]);
  }, [error, invite]);
  if (invite) return <Start />;
  return (
    <>
      <Header />
      <main tabIndex={-1}>
        <TeamNotices />
        {children}
      </main>
      <SavePrompt />
    </>
  );
}

function Opening() {
  return (
    <main className="opening" tabIndex={-1} aria-busy>
      <h1>Opening…</h1>
    </main>
  );
}
