import { useTeam } from "@lattice/react";
import { lazy, Suspense, useCallback, useEffect, useState, type ReactNode } from "react";
import { OfferContext, useScreens } from "../screens-context.ts";
import { ErrorBoundary } from "../ui/error-boundary.tsx";
import { withArrived, type Arrived } from "./with-arrived.ts";

// These load with the first notice, so that the app starts sooner.
const NoticeToast = lazy(async () => ({ default: (await import("./notice-toast.tsx")).NoticeToast }));
const PushOffer = lazy(async () => ({ default: (await import("./push-offer.tsx")).PushOffer }));

/** A team that opens reports the notices since the page's start, which may have had their toast by then. */
const shownIds = new Set<string>();

/** Shows the notices of all teams. The first one of the open team, or a child, brings the offer to turn push on. */
export function NotificationHost({ children }: { children: ReactNode }) {
  const { app } = useScreens();
  const team = useTeam(app);
  const [waiting, setWaiting] = useState<readonly Arrived[]>([]);
  const [isOffering, setOffering] = useState(false);
  const offer = useCallback(() => setOffering(true), []);
  useEffect(() => {
    const show = (notice: Arrived) => {
      if (!shownIds.has(notice.id)) setWaiting((earlier) => withArrived(earlier, notice));
      shownIds.add(notice.id);
    };
    const stops = [
      // The open team reports a notice only when its queries show the rows that came before.
      team.onNotice((notice) => {
        show(notice);
        offer();
      }),
      app.onNotice((notice) => notice.team.id === team.id || show(notice)),
    ];
    return () => stops.forEach((stop) => stop());
  }, [app, team, offer]);
  const [shown] = waiting;
  const hide = () => setWaiting((all) => all.filter((each) => each !== shown));
  return (
    <OfferContext value={offer}>
      {children}
      <ErrorBoundary>
        <Suspense>{shown && <NoticeToast key={shown.id} notice={shown} onDone={hide} />}</Suspense>
        <Suspense>{isOffering && <PushOffer />}</Suspense>
      </ErrorBoundary>
    </OfferContext>
  );
}
