import { defineApp, table } from "@lattice/app";
import { expoSqlite, nativeDevice } from "@lattice/bindings";
import { getRandomValues } from "expo-crypto";
import * as SecureStore from "expo-secure-store";
import { openDatabaseSync } from "expo-sqlite";
import { AppState } from "react-native";
import * as v from "valibot";

export const device = nativeDevice({
  // The plugins in app.json keep it out of backups.
  sqlite: expoSqlite(openDatabaseSync("lattice.db")),
  getRandomValues,
  // The key is saved as AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY, so no backup takes it to another phone.
  keyStore: SecureStore,
});
AppState.addEventListener("change", (state) => (state === "background" ? device.suspend() : device.resume()));

export const app = defineApp({
  tables: { todos: table({ title: v.string(), done: v.boolean() }) },
}).on({ device });
