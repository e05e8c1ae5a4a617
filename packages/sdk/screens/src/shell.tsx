import { LatticeError, problemOf, type App, type AppSchema, type Problem } from "@lattice/app";
import { TeamProvider, useJoin, useSnapshot, useTeam } from "@lattice/react";
import {
  Suspense,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useMemo,
  useSyncExternalStore,
  type ReactNode,
} from "react";
import { SavePrompt } from "./account/save-account.tsx";
import { DialogHost } from "./dialog-host.tsx";
import { OutOfTeam, UnlessEnded } from "./ends/end-screens.tsx";
import { showProblems, showUncaught } from "./errors.ts";
import { Header } from "./header.tsx";
import { TeamNotices } from "./notices.tsx";
import { NotificationHost } from "./notifications/notification-host.tsx";
import { withBase } from "./routes/base.ts";
import { useTeamAddress, type TeamAddress } from "./routes/use-team-address.ts";
import { ScreensContext, useScreens, type Screens } from "./screens-context.ts";
import { LinkRequest } from "./start/link-request.tsx";
import { Start } from "./start/start.tsx";
import type { Texts } from "./texts/english.ts";
import { firstTexts } from "./texts/first-texts.ts";
import { deviceName, keepInstallOffer } from "./this-browser.ts";
import { ErrorBoundary } from "./ui/error-boundary.tsx";
import { keepFocus } from "./ui/focus.ts";
import { addToastBox } from "./ui/toast.ts";
import { UpdateNotice } from "./update-notice.tsx";

export interface ShellProps<Schema extends AppSchema = AppSchema> {
  /** It needs `account` and `keeperToken`. */
  readonly app: App<Schema>;
  /** Replaces some texts, or all of them. The others stay English. An empty text for a problem hides its notice. */
  readonly texts?: Partial<Texts> | undefined;
  /** Shown above the children. Default: `<Header />`. With `null`, open the dialogs from your own buttons. */
  readonly header?: ReactNode;
  /** The path to which a switch of teams, an invite and a device link lead, such as "/". It gets Vite's `base`. Default: the path stays. */
  readonly home?: string | undefined;
  /** Returns the token for a team that the user creates or copies, so it may ask them. Default: that of the app. */
  readonly keeperToken?: (() => Promise<string>) | undefined;
  /** Is called when a form fails, or a team cannot be created, joined or opened. The screens also show the problem. */
  readonly onError?: ((problem: Problem) => void) | undefined;
  readonly children?: ReactNode;
}

/**
 * Everything around your app: signing in, teams, members and the account. The children render once a team is open, inside
 * a `TeamProvider` and a `main` element.
 *
 * @example
 * ```tsx
 * import { Shell } from "@lattice/screens";
 *
 * const page = (
 *   <Shell app={app} texts={{ teams: "Clubs" }}>
 *     <h1>Events</h1>
 *   </Shell>
 * );
 * ```
 */
export function Shell<Schema extends AppSchema>(props: ShellProps<Schema>): ReactNode {
  const { app, texts, header = <Header />, home, keeperToken, onError, children } = props;
  const screens = useMemo(
    () => screensOf({ app: app as unknown as App, texts, home, keeperToken, onError }),
    [app, texts, home, keeperToken, onError],
  );
  // A server has no device to name and no address to read.
  const isInBrowser = useSyncExternalStore(
    neverChanges,
    () => true,
    () => false,
  );
  useLayoutEffect(addToastBox, []);
  useLayoutEffect(keepInstallOffer, []);
  useLayoutEffect(() => showUncaught(screens.texts), [screens]);
  useEffect(keepFocus, []);
  return (
    <ScreensContext value={screens}>
      <div className="lattice-shell">
        <ErrorBoundary>
          {isInBrowser ? <Session header={header}>{children}</Session> : <Opening />}
        </ErrorBoundary>
      </div>
    </ScreensContext>
  );
}

const neverChanges = () => () => undefined;

function screensOf({
  app,
  texts = {},
  home,
  keeperToken = app.schema.keeperToken,
  onError,
}: ShellProps): Screens {
  if (app.schema.account === undefined || keeperToken === undefined)
    throw new LatticeError(
      "invalid-argument",
      "<Shell> needs an app with accounts: give defineApp both account and keeperToken",
    );
  const given = Object.entries(texts).filter(([, text]) => text !== undefined);
  return {
    app,
    account: app.account,
    keeperToken,
    home: home && withBase(home),
    onError,
    texts: { ...firstTexts, ...Object.fromEntries(given) },
  };
}

type PageProps = Pick<ShellProps, "header" | "children">;

function Session(page: PageProps) {
  const { app, home, texts } = useScreens();
  const address = useTeamAddress(home);
  return (
    <>
      <UpdateNotice />
      <LinkRequest />
      <TeamProvider
        app={app}
        options={{ name: deviceName(texts) }}
        asksToJoin
        fallback={<Opening />}
        noTeam={
          <DialogHost>
            <UnlessEnded>
              <Start />
            </UnlessEnded>
            <JoinErrors />
          </DialogHost>
        }
      >
        <DialogHost>
          <TeamPage {...page} {...address} />
          <JoinErrors />
        </DialogHost>
      </TeamProvider>
    </>
  );
}

function TeamPage({ header, children, teamOfPath, onShow }: PageProps & TeamAddress) {
  const { app, home, texts } = useScreens();
  const team = useTeam(app);
  const { invite, error } = useJoin();
  useLayoutEffect(() => {
    if (!invite) onShow(team);
  }, [team, invite, onShow]);
  const showError = useEffectEvent((shown: unknown) => showProblems([problemOf(shown)], texts));
  useEffect(() => {
    if (error && !invite) showError(error);
  }, [error, invite]);
  const isInTeam = useSnapshot(team.end).value !== "removed";
  const page = (
    <NotificationHost key={team.id}>
      {header}
      <main className="lattice-main" tabIndex={-1}>
        {!isInTeam && <OutOfTeam />}
        <TeamNotices />
        <ErrorBoundary isPage home={home}>
          <Suspense fallback={<OpeningContent />}>{children}</Suspense>
        </ErrorBoundary>
      </main>
      <SavePrompt />
    </NotificationHost>
  );
  const isOpening = (teamOfPath ?? team.id) !== team.id;
  return <UnlessEnded isInTeam={isInTeam}>{invite ? <Start /> : isOpening ? <Opening /> : page}</UnlessEnded>;
}

/** The provider's own `onError` would also catch refused writes, which must reach `showUncaught`. */
function JoinErrors() {
  const { onError } = useScreens();
  const { error } = useJoin();
  const report = useEffectEvent((caught: unknown) => onError?.(problemOf(caught)));
  useEffect(() => {
    if (error) report(error);
  }, [error]);
  return null;
}

function OpeningContent() {
  const { texts } = useScreens();
  return (
    <div className="lattice lattice-opening" aria-busy>
      <h1>{texts.opening}</h1>
    </div>
  );
}

function Opening() {
  const { texts } = useScreens();
  return (
    <main className="lattice lattice-main lattice-opening" tabIndex={-1} aria-busy>
      <h1>{texts.opening}</h1>
    </main>
  );
}
