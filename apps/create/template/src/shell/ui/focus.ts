export function topDialog(): HTMLDialogElement | undefined {
  return [...document.querySelectorAll<HTMLDialogElement>("dialog[open]")].at(-1);
}

/** Another member's change can remove any element. If that had the focus, the next row, the dialog or the page gets it. */
export function keepFocus(): () => void {
  let focused: Element | undefined;
  let neighbor: HTMLElement | null | undefined;
  const remember = ({ target }: Event) => {
    focused = target as Element;
    const row = focused.closest("li");
    neighbor = (row?.nextElementSibling ?? row?.previousElementSibling)?.querySelector("input, button");
  };
  const observer = new MutationObserver(() => {
    if (focused?.isConnected !== false || document.activeElement !== document.body) return;
    const next = neighbor?.isConnected ? neighbor : (topDialog() ?? document.querySelector("main"));
    next?.focus({ preventScroll: true });
  });
  observer.observe(document.body, { childList: true, subtree: true });
  document.addEventListener("focusin", remember);
  return () => {
    observer.disconnect();
    document.removeEventListener("focusin", remember);
  };
}
