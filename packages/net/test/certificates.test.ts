import { createPrivateKey, X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { periodAt, webRtcCertificate, webTransportCertificate } from "../src/browsers/certificates.ts";
import { seedOf } from "./seed-of.ts";

const DAY_MS = 86_400_000;

it.each([Date.UTC(2027, 0, 1), Date.UTC(2050, 0, 1)])(
  "the certificate at %d is one that browsers accept",
  (nowMs) => {
    const { pem, privateKey } = webTransportCertificate(seedOf(1), periodAt(nowMs));
    const certificate = new X509Certificate(pem);
    const fromMs = Date.parse(certificate.validFrom);
    const toMs = Date.parse(certificate.validTo);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect(certificate.checkPrivateKey(createPrivateKey(privateKey))).toBe(true);
    expect(Math.min(nowMs - fromMs, toMs - nowMs)).toBeGreaterThanOrEqual(DAY_MS);
    expect(toMs - fromMs).toBeLessThan(14 * DAY_MS);
  },
);

it("a seed keeps its certificates in later versions, since pages remember their hashes", () => {
  const certificates = [
    webRtcCertificate(seedOf(1)),
    webTransportCertificate(seedOf(1), 2_000),
    webRtcCertificate(seedOf(2)),
  ];
  expect(certificates.map(({ certhash }) => certhash)).toEqual([
    "uEiAN8cuB1J4y7B-Z94oH-8VCm85nEm2orHz2ltLExoGVmg",
    "uEiCxLNimcQk5KJL7lcxJwoMYnSKCSmKslT_kjCa6bknqaA",
    "uEiDsfnK0YOaN58BCELb8bg9OaY-mE1kggVCov4YDnjppuA",
  ]);
});
