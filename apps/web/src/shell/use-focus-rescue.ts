/**
 * Keeps the focus in the page. If the focused element is removed or disabled, browsers drop the focus to the body, and
 * a keyboard starts over at the top. It moves to the nearest place that still exists instead.
 */
import { useEffect } from "react";

export function useFocusRescue(): void {
  useEffect(() => {
    let trail: Element[] = [];
    const remember = ({ target }: FocusEvent): void => {
      trail = [];
      for (let at = target as Element | null; at !== null; at = at.parentElement) trail.push(at);
    };
    const rescue = (): void => {
      const { activeElement, body } = document;
      const isLost = activeElement === body || activeElement?.matches(":disabled") === true;
      if (isLost && trail[0] !== undefined && !isUsable(trail[0])) focusNear(trail);
    };
    // Dialogs and views may place the focus themselves within the frame.
    const observer = new MutationObserver((changes) => {
      for (const { addedNodes } of changes) addedNodes.forEach(applyAutofocus);
      requestAnimationFrame(rescue);
    });
    observer.observe(document.body, {
      subtree: true,
      childList: true,
      attributeFilter: ["disabled", "class"],
    });
    addEventListener("focusin", remember);
    return () => {
      observer.disconnect();
      removeEventListener("focusin", remember);
    };
  }, []);
}

/** Browsers honor the attribute only while a page loads. */
function applyAutofocus(added: Node): void {
  if (!(added instanceof HTMLElement)) return;
  (added.autofocus ? added : added.querySelector<HTMLElement>("[autofocus]"))?.focus();
}

function isUsable(element: Element): boolean {
  return element.checkVisibility() && !element.matches(":disabled");
}

function focusNear(trail: readonly Element[]): void {
  for (const ancestor of trail.filter(isUsable)) {
    const scope =
      ancestor === document.body ? (document.querySelector("[role=dialog], main") ?? ancestor) : ancestor;
    const place = scope.matches("[data-focus-home]")
      ? scope
      : [...scope.querySelectorAll("h1, h2, h3")].find(isUsable);
    if (!(place instanceof HTMLElement)) continue;
    if (place.tabIndex < 0) place.tabIndex = -1;
    return place.focus({ preventScroll: true });
  }
}
