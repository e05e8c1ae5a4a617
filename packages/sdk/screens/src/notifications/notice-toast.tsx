import { useEffect, useEffectEvent, useRef, type MouseEvent, type RefObject } from "react";
import { Link } from "../routes/link.tsx";
import { goTo } from "../routes/use-path.ts";
import { Avatar } from "../ui/avatar.tsx";
import { topDialog } from "../ui/focus.ts";
import { Icon } from "../ui/icon.tsx";
import { useDialogScreens } from "../use-dialog-screens.ts";
import { addressInApp, inTeam, workerScope } from "./address-in-app.ts";
import type { Arrived } from "./with-arrived.ts";

const SHOWN_SECONDS = 10;

/** The sender's name has a line of its own, so that a title cannot pass for another name. */
export function NoticeToast({ notice, onDone }: { notice: Arrived; onDone: () => void }) {
  const { home, texts } = useDialogScreens();
  const ref = useRef<HTMLDivElement>(null);
  useTimeToRead(ref, onDone);
  const { from, title, body, url, team } = notice;
  const start = workerScope() ?? home;
  const address = addressInApp(url, new URL(location.href), start);

  function switchTeam(event: MouseEvent<HTMLAnchorElement>) {
    const { currentTarget: link, metaKey, ctrlKey, shiftKey, altKey } = event;
    onDone();
    if (metaKey || ctrlKey || shiftKey || altKey) return;
    event.preventDefault();
    goTo(link.href);
  }

  function linked() {
    // `Link` always leads to the open team. A notice of another team leads there, even without a `url`.
    if (team !== undefined)
      return (
        <a
          href={inTeam(new URL(address ?? start ?? location.pathname, location.href), team.id)}
          onClick={switchTeam}
        >
          {title}
        </a>
      );
    if (address === undefined) return title;
    return (
      <Link to={address} onClick={onDone}>
        {title}
      </Link>
    );
  }

  return (
    <div className="lattice lattice-card lattice-arrived" role="alert" ref={ref}>
      <Avatar name={from.name} />
      <div className="lattice-grow">
        <small>{team ? `${from.name} · ${team.name}` : from.name}</small>
        <b>{linked()}</b>
        {body && <p>{body}</p>}
      </div>
      <button className="lattice-quiet lattice-square" aria-label={texts.close} onClick={onDone}>
        <Icon name="close" />
      </button>
    </div>
  );
}

/** Counts only the seconds in which the person can see the toast, and does not point at it. */
function useTimeToRead(toast: RefObject<HTMLElement | null>, onOver: () => void): void {
  const end = useEffectEvent(onOver);
  useEffect(() => {
    let seconds = 0;
    const timer = setInterval(() => {
      if (document.hidden || topDialog() || toast.current?.matches(":hover, :focus-within")) return;
      seconds += 1;
      if (seconds === SHOWN_SECONDS) end();
    }, 1000);
    return () => clearInterval(timer);
  }, [toast]);
}
