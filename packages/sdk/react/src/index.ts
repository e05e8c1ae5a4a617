"use client";

export { TeamProvider, useJoin, useTeam, type Joining, type TeamProviderProps } from "./team-provider.ts";
export type { EndedTeam } from "./team-session.ts";
export { useDraft } from "./use-draft.ts";
export { useFeed, type Feed } from "./feeds/use-feed.ts";
export { useField, type FieldProps } from "./use-field.ts";
export { useFile, useFileUrl, type FileState } from "./use-file.ts";
export { useLive, useSnapshot } from "./use-live.ts";
export { useMarkRead } from "./use-mark-read.ts";
export { usePresence } from "./use-presence.ts";
export { usePrivate } from "./use-private.ts";
export { useRow, useRows } from "./use-rows.ts";
export { useText } from "./use-text.ts";
