import { generateKeyPair } from "@libp2p/crypto/keys";
import type { ComponentLogger, PeerId, PrivateKey } from "@libp2p/interface";
import { peerIdFromPrivateKey } from "@libp2p/peer-id";
import { SILENT_LOGGER } from "../../libp2p/silent-logger.ts";

/** For the handshake that libp2p's dialers expect. Page and node prove their own keys after it, end to end. */
export async function throwawayIdentity(): Promise<{
  privateKey: PrivateKey;
  peerId: PeerId;
  logger: ComponentLogger;
}> {
  const privateKey = await generateKeyPair("Ed25519");
  return { privateKey, peerId: peerIdFromPrivateKey(privateKey), logger: SILENT_LOGGER };
}
