/** The frame of the page: sign-in, navigation and dialogs. */
import { Suspense, useEffect, useRef, useState, type ReactNode } from "react";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { isAway, problemText } from "../connection/call-problem.ts";
import { useNow } from "../parts/use-now.ts";
import { shownText } from "../text/shown-text.ts";
import { keys, useNodeStatus } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { useEventStream } from "../events/event-feed.ts";
import { AttentionBadge } from "../home/attention-badge.tsx";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyView } from "../parts/lazy-view.ts";
import { toggleTheme } from "../parts/theme.ts";
import { Link, navigate, useRoute } from "../routing/navigation.tsx";
import { agoText } from "../text/times.ts";
import { PageBoundary } from "./page-boundary.tsx";
import { RoutedPage } from "./routed-page.tsx";
import { ShellDialogs, useOpenDialog, type ShellDialog } from "./shell-dialogs.tsx";
import { useShortcuts, type Shortcut } from "./shortcuts.ts";
import { Sidebar } from "./sidebar.tsx";
import { SignIn, useIsSignedOut } from "./sign-in.tsx";
import { ToastArea } from "./toast-area.tsx";
import { useFocusRescue } from "./use-focus-rescue.ts";

const CreateStoreDialog = lazyView(() => import("../stores/create-store-dialog.tsx"), "CreateStoreDialog");
const CreateTeamDialog = lazyView(() => import("../account/create-team-dialog.tsx"), "CreateTeamDialog");
const LinkDeviceDialog = lazyView(() => import("../account/link-device-dialog.tsx"), "LinkDeviceDialog");
const JoinDialog = lazyView(() => import("../peers/join-dialog.tsx"), "JoinDialog");
const InviteDialog = lazyView(() => import("../peers/invite-dialog.tsx"), "InviteDialog");
const PhraseDialog = lazyView(() => import("../people/phrase-dialog.tsx"), "PhraseDialog");
const HelpDialog = lazyView(() => import("./help-dialog.tsx"), "HelpDialog");
const ImportDialog = lazyView(() => import("../settings/import-dialog.tsx"), "ImportDialog");
const Palette = lazyView(() => import("./palette.tsx"), "Palette");

const AWAY = IS_INSPECTOR ? "Open the app in another tab of this browser." : "The node is unreachable.";

export function App(): ReactNode {
  const { data: status } = useNodeStatus();
  const isSignedOut = useIsSignedOut();
  useRefetchOnReturn();
  useFocusRescue();
  useEventStream(status !== undefined && !isSignedOut);
  if (isSignedOut) return <SignIn />;
  return <Frame />;
}

/**
 * Reloads all data after an interruption or a restart, because the node may have other stores or a new
 * version.
 */
function useRefetchOnReturn(): void {
  const { data: status, error } = useNodeStatus();
  const isAway = error !== null;
  const wasAway = useRef(false);
  const startedMs = useRef(status?.startedMs);
  useEffect(() => {
    if (isAway || status === undefined) {
      wasAway.current = isAway;
      return;
    }
    const isOther = startedMs.current !== undefined && startedMs.current !== status.startedMs;
    startedMs.current = status.startedMs;
    if (wasAway.current || isOther) {
      wasAway.current = false;
      void queryClient.invalidateQueries({ predicate: ({ queryKey }) => queryKey[0] !== keys.node[0] });
    }
  }, [isAway, status]);
}

function Frame(): ReactNode {
  const [dialog, setDialog] = useState<ShellDialog>();
  const [isNavOpen, setIsNavOpen] = useState(false);
  const route = useRoute();
  const shortcuts = shortcutsOf(setDialog);
  const close = (): void => setDialog(undefined);
  useShortcuts(shortcuts);
  useContentFocus(route.page === "store" ? route.store : route.page);
  return (
    <ShellDialogs open={setDialog}>
      <a className="skip-link" href="#content">
        Skip to the content
      </a>
      <div className={isNavOpen ? "frame nav-open" : "frame"}>
        <PhoneBar isNavOpen={isNavOpen} onToggle={() => setIsNavOpen(!isNavOpen)} />
        <aside className="sidebar" id="sidebar" aria-label="Node and stores">
          <Sidebar onMove={() => setIsNavOpen(false)} />
        </aside>
        <main className="content" id="content" tabIndex={-1} onClick={() => setIsNavOpen(false)}>
          <ConnectionBar />
          <PageBoundary path={location.pathname}>
            <Suspense>
              <RoutedPage route={route} />
            </Suspense>
          </PageBoundary>
        </main>
      </div>
      <ToastArea />
      <PageBoundary path={dialog?.kind ?? ""}>
        <Suspense>
          <OpenDialog dialog={dialog} shortcuts={shortcuts} onClose={close} />
        </Suspense>
      </PageBoundary>
    </ShellDialogs>
  );
}

/** Moves the focus to the content after navigation, for keyboards and screen readers. It may still be loading. */
function useContentFocus(path: string): void {
  const known = useRef(path);
  useEffect(() => {
    if (known.current === path) return;
    known.current = path;
    (document.querySelector<HTMLElement>("#content h1") ?? document.getElementById("content"))?.focus({
      preventScroll: true,
    });
  }, [path]);
}

function PhoneBar({
  isNavOpen,
  onToggle,
}: {
  readonly isNavOpen: boolean;
  readonly onToggle: () => void;
}): ReactNode {
  const { data: status } = useNodeStatus();
  const openDialog = useOpenDialog();
  return (
    <header className="phone-bar">
      <button
        type="button"
        className="button button-quiet button-icon"
        aria-expanded={isNavOpen}
        aria-controls="sidebar"
        aria-label={isNavOpen ? "Close the menu" : "Open the menu"}
        onClick={onToggle}
      >
        <Icon name={isNavOpen ? "close" : "menu"} />
      </button>
      <strong className="clip">{shownText(status?.name ?? "") || "Lattice"}</strong>
      <Link to="/" className="button button-quiet phone-attention" onClick={isNavOpen ? onToggle : undefined}>
        <AttentionBadge />
      </Link>
      <Button
        variant="quiet"
        icon="search"
        aria-label="Find"
        onClick={() => openDialog({ kind: "palette" })}
      />
    </header>
  );
}

interface OpenDialogProps {
  readonly dialog: ShellDialog | undefined;
  readonly shortcuts: readonly Shortcut[];
  readonly onClose: () => void;
}

function OpenDialog({ dialog, shortcuts, onClose }: OpenDialogProps): ReactNode {
  switch (dialog?.kind) {
    case "create":
      return <CreateStoreDialog parent={dialog.parent} onClose={onClose} />;
    case "join":
      return <JoinDialog isRecovery={dialog.isRecovery === true} onClose={onClose} />;
    case "phrase":
      return <PhraseDialog isKnown={dialog.isKnown === true} onClose={onClose} />;
    case "team":
      return <CreateTeamDialog onClose={onClose} />;
    case "link":
      return <LinkDeviceDialog onClose={onClose} />;
    case "invite":
      return <InviteDialog id={dialog.store} onClose={onClose} />;
    case "help":
      return <HelpDialog shortcuts={shortcuts} onClose={onClose} />;
    case "restore":
      return <ImportDialog onClose={onClose} />;
    case "palette":
      return <Palette shortcuts={shortcuts} onClose={onClose} />;
    case undefined:
      return null;
  }
}

function shortcutsOf(openDialog: (dialog: ShellDialog) => void): readonly Shortcut[] {
  return [
    {
      keys: "Ctrl K",
      what: "find a team, store, key, member or page",
      run: () => openDialog({ kind: "palette" }),
    },
    { keys: "/", what: "search on this page", run: focusSearch },
    { keys: "g h", what: "home", run: () => navigate("/") },
    { keys: "g s", what: "teams and stores", run: () => navigate("/stores") },
    { keys: "g e", what: "events", run: () => navigate("/events") },
    ...(IS_INSPECTOR
      ? []
      : [
          { keys: "g c", what: "cluster", run: () => navigate("/cluster") },
          { keys: "c", what: "create a store", run: () => openDialog({ kind: "create" }) },
          { keys: "j", what: "join a team or store", run: () => openDialog({ kind: "join" }) },
          { keys: "r", what: "restore a backup", run: () => openDialog({ kind: "restore" }) },
        ]),
    { keys: "[", what: "previous tab", run: () => stepTab(-1) },
    { keys: "]", what: "next tab", run: () => stepTab(1) },
    {
      keys: "u",
      what: "undo what the notice reports",
      run: () => document.querySelector<HTMLElement>("[data-toast-action]")?.click(),
    },
    { keys: "t", what: "switch between dark and light", run: toggleTheme },
    { keys: "?", what: "this list", run: () => openDialog({ kind: "help" }) },
  ];
}

function focusSearch(): void {
  document.querySelector<HTMLElement>("[data-search]")?.focus();
}

function stepTab(step: number): void {
  const tabs = [...document.querySelectorAll<HTMLElement>("[data-tabs] a")];
  const at = tabs.findIndex((tab) => tab.getAttribute("aria-current") === "page");
  if (at >= 0) tabs[(at + step + tabs.length) % tabs.length]?.click();
}

/** Shows that the node is unreachable, and when it last answered. */
function ConnectionBar(): ReactNode {
  const { error, dataUpdatedAt, refetch } = useNodeStatus();
  const now = useNow();
  if (error === null) return null;
  const seen = dataUpdatedAt === 0 ? "" : ` It last answered ${agoText(dataUpdatedAt, now)}.`;
  return (
    <div className="connection-bar" role="alert">
      <Icon name="warning" />
      <span>
        {isAway(error) ? AWAY : `The node does not answer: ${problemText(error)}.`}
        {seen} The page keeps trying. Your input is safe.
      </span>
      <button type="button" className="button" onClick={() => void refetch()}>
        Try now
      </button>
    </div>
  );
}
