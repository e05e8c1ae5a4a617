/** Shows each error that nothing has caught, such as a write that was refused. */
const box = document.getElementById("error")!;

function show(error: unknown): void {
  box.textContent = error instanceof Error ? error.message : String(error);
  // Safari 16 has no popovers.
  if (Reflect.has(box, "showPopover")) box.showPopover();
  else Object.assign(box.style, { display: "block", position: "fixed" });
}

box.addEventListener("click", () => box.replaceChildren());
addEventListener("error", ({ error }) => error && show(error));
addEventListener("unhandledrejection", ({ reason }) => show(reason));
