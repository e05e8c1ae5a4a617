"use client";

export { Conflict } from "./fields/conflict.tsx";
export { LineField } from "./fields/line-field.tsx";
export { Header } from "./header.tsx";
export { Link } from "./routes/link.tsx";
export { usePath } from "./routes/use-path.ts";
export { Shell, type ShellProps } from "./shell.tsx";
export { english, type Texts } from "./texts/english.ts";
export { Avatar } from "./ui/avatar.tsx";
export { Icon } from "./ui/icon.tsx";
export { useShell } from "./use-shell.ts";
