// Runs while the main script loads. The security policy forbids an inline script.

// Sets the theme before the first frame, so that the other one does not flash.
try {
  const theme = localStorage.getItem("lattice.theme");
  if (theme === "dark" || theme === "light") document.documentElement.dataset.theme = theme;
} catch {
  // Without storage, the system's theme applies.
}

// Begins the calls that every view makes first, which saves a round trip. connection/lattice.ts takes the answers.
if (!globalThis.appCaller)
  globalThis.earlyCalls = new Map(
    ["NodeService/GetStatus", "NodeService/Attention", "StoreService/List"].map((method) => {
      const url = `/api/lattice.daemon.v1.${method}`;
      const headers = { "content-type": "application/x-protobuf", accept: "application/x-protobuf" };
      // After a failure, the page makes the call itself.
      return [url, fetch(url, { method: "POST", headers }).catch(() => undefined)];
    }),
  );
