import type { ComponentProps } from "react";

export function TextField({ label, ...input }: { label: string } & ComponentProps<"input">) {
  return (
    <label className="field">
      {label}
      <input required maxLength={64} pattern=".*\S.*" autoComplete="off" {...input} />
    </label>
  );
}

export function Checkbox({ name, label }: { name: string; label: string }) {
  return (
    <label className="checkbox">
      <input type="checkbox" name={name} /> {label}
    </label>
  );
}
