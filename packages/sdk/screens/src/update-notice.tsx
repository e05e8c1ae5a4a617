import { useEffect, useLayoutEffect, useState } from "react";
import { useScreens } from "./screens-context.ts";
import { Dialog } from "./ui/dialog.tsx";

/** The app's bundler replaces this. */
declare const process: { env: { NODE_ENV?: string } };

const CHECK_EVERY_MS = 3_600_000;

/** Each build gives its scripts other names. */
function scriptsOf(page: Document): string {
  return [...page.querySelectorAll('script[type="module"]')].map((each) => each.getAttribute("src")).join();
}

async function isOutdated(): Promise<boolean> {
  // The service worker passes a request with a query on to the host.
  const response = await fetch(`${location.origin}${location.pathname}?version`, { cache: "no-store" });
  const scripts = scriptsOf(new DOMParser().parseFromString(await response.text(), "text/html"));
  return response.ok && scripts !== "" && scripts !== scriptsOf(document);
}

/** A tab can stay open for weeks. */
export function UpdateNotice() {
  const { texts } = useScreens();
  const [isShown, setShown] = useState(false);
  useEffect(() => {
    // Offline, there is nothing to say.
    const check = () =>
      void (
        process.env.NODE_ENV === "production" &&
        !document.hidden &&
        isOutdated().then(setShown, () => undefined)
      );
    const timer = setInterval(check, CHECK_EVERY_MS);
    document.addEventListener("visibilitychange", check);
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", check);
    };
  }, []);
  const request = useReloadRequest();
  const [dismissed, setDismissed] = useState<ReloadRequest>();
  if (!isShown && !request) return null;
  const content =
    request?.tabs === "others" ? (
      <p role="alert">{texts.reloadOtherTabs}</p>
    ) : (
      <>
        <p>{texts.newVersion}</p>
        <button onClick={() => location.reload()}>{texts.reload}</button>
      </>
    );
  // This tab can save no further edits, so the user must not overlook the request.
  if (request?.tabs === "this" && request !== dismissed)
    return (
      <Dialog title={texts.update} onClose={() => setDismissed(request)}>
        {content}
      </Dialog>
    );
  return (
    <section className="lattice lattice-update" aria-label={texts.update}>
      {content}
    </section>
  );
}

/** The `detail` of the event `lattice-reload`. */
interface ReloadRequest {
  readonly tabs: "others" | "this";
  readonly signal: AbortSignal;
}

/** Takes the request over from Lattice's own dialog, which has neither the app's look nor its language. */
function useReloadRequest(): ReloadRequest | undefined {
  const [request, setRequest] = useState<ReloadRequest>();
  useLayoutEffect(() => {
    const take = (event: Event): void => {
      const { detail } = event as CustomEvent<ReloadRequest>;
      event.preventDefault();
      setRequest(detail);
      detail.signal.addEventListener("abort", () =>
        setRequest((shown) => (shown === detail ? undefined : shown)),
      );
    };
    addEventListener("lattice-reload", take);
    return () => removeEventListener("lattice-reload", take);
  }, []);
  return request;
}
