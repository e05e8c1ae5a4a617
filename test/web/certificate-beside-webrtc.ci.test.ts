/** WebRTC and the certificate for paired devices use one library, whose settings hold for the whole process. */
import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadOwnCertificate } from "../../packages/runtime/src/web-certificate.ts";
import { temporaryDirectory } from "../harness/daemons/index.ts";

test("a process that has loaded WebRTC can make its own certificate", async () => {
  await import("../../packages/net/src/browsers/gateway/webrtc-server.ts");
  const { cert } = await loadOwnCertificate(join(temporaryDirectory(), "own.pem"), ["node.test"]);
  const certificate = new X509Certificate(cert);
  expect(certificate.checkHost("node.test")).toBe("node.test");
  expect(certificate.verify(certificate.publicKey)).toBe(true);
});
