/** The script that Swift and Kotlin run: one app on one device. */
import "./environment.ts";
import { defineApp, type App, type StoredFile, type Team } from "@lattice/app";
import type { SignalOptions } from "@lattice/handle";
import { kvstore, mapOf } from "@lattice/kvstore";
import { fromHex } from "@lattice/model";
import { blobOf } from "../blob-of.ts";
import type { KeyStore } from "../identity.ts";
import { nativeDevice } from "../native-device.ts";
import type { Cryptography } from "../cryptography.ts";
import { appSchemaOf, type HostSchema } from "./app-schema.ts";
import { lend, serve } from "./calls.ts";
import { host } from "./host.ts";
import { latestNotice } from "./latest-notice.ts";

const keyStore: KeyStore = {
  getItemAsync: async (name) => host("readKey", name),
  setItemAsync: async (name, value) => host("writeKey", name, value),
  deleteItemAsync: async (name) => host("writeKey", name, null),
};

const cryptography: Cryptography = {
  sha256: (bytes) => host("sha256", bytes),
  seal: (...given) => host("seal", ...given),
  open: (...given) => host("open", ...given),
};

serve({
  start(schema: HostSchema, has: { readonly keyStore: boolean; readonly cryptography: boolean }) {
    const device = nativeDevice({
      sqlite: (statement, values) => host("sql", statement, values),
      getRandomValues: (bytes) => bytes.set(host<Uint8Array>("random", bytes.length)),
      cryptography: has.cryptography ? cryptography : undefined,
      keyStore: has.keyStore ? keyStore : undefined,
    });
    const app = defineApp(appSchemaOf(schema)).on({ device });
    return lend({
      ...app,
      device,
      create: (options: Parameters<App["create"]>[1] & { name: string }) =>
        app.create(options).then(lendTeam),
      join: (...given: Parameters<App["join"]>) => app.join(...given).then(lendTeam),
      resume: (...given: Parameters<App["resume"]>) => app.resume(...given).then(lendTeam),
      account: { ...app.account, open: async () => lendTeam((await app.account.open()) as Team | undefined) },
    });
  },
});

/** Files pass as bytes. */
function lendTeam(team: Team | undefined): object | undefined {
  if (team === undefined) return undefined;
  const { id, name, isEncrypted, store, tablesStore } = team;
  const children: { close(): Promise<void> }[] = [];
  const more = {
    upload: (
      bytes: Uint8Array<ArrayBuffer>,
      { type, ...options }: SignalOptions & Pick<StoredFile, "name" | "type">,
    ) => team.upload(blobOf(bytes, type), options),
    download: ({ size, hash }: StoredFile, options: SignalOptions) =>
      tablesStore.downloadFile({ size: BigInt(size), hash: fromHex(hash)! }, options),
    copy: (...given: Parameters<Team["copy"]>) => team.copy(...given).then(lendTeam),
    notices: () => latestNotice(team),
    async keys(child: string, options: SignalOptions & { readonly create: boolean }) {
      const opened = await store.child(child, { ...options, type: kvstore });
      children.push(opened);
      return lend(mapOf(opened.client));
    },
    close: async () => void (await Promise.all([team, ...children].map((each) => each.close()))),
  };
  return lend({ ...team, ...more }, { id, name, isEncrypted });
}
