import { useEffect, useState } from "react";

const CHECK_EVERY_MS = 3_600_000;

/** Each build gives its scripts other names. */
function scriptsOf(page: Document): string {
  return [...page.querySelectorAll('script[type="module"]')].map((each) => each.getAttribute("src")).join();
}

async function isOutdated(): Promise<boolean> {
  // The service worker passes a request with a query on to the host.
  const response = await fetch(`${import.meta.env.BASE_URL}?version`, { cache: "no-store" });
  const scripts = scriptsOf(new DOMParser().parseFromString(await response.text(), "text/html"));
  return response.ok && scripts !== "" && scripts !== scriptsOf(document);
}

/** A tab can stay open for weeks. */
export function UpdateNotice() {
  const [isShown, setShown] = useState(false);
  useEffect(() => {
    // Offline, there is nothing to say.
    const check = () =>
      void (import.meta.env.PROD && !document.hidden && isOutdated().then(setShown, () => undefined));
    const timer = setInterval(check, CHECK_EVERY_MS);
    document.addEventListener("visibilitychange", check);
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", check);
    };
  }, []);
  if (!isShown) return null;
  return (
    <section className="update" aria-label="Update">
      <p>A new version is available.</p>
      <button onClick={() => location.reload()}>Reload</button>
    </section>
  );
}
