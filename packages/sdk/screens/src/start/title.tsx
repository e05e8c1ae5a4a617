import { Icon, type IconName } from "../ui/icon.tsx";

export function Title({
  icon,
  title,
  lines,
}: {
  icon: IconName;
  title: string;
  lines: readonly (string | undefined)[];
}) {
  return (
    <hgroup>
      <span className="lattice-logo">
        <Icon name={icon} />
      </span>
      <h1>{title}</h1>
      <p>{lines.filter(Boolean).join("\n")}</p>
    </hgroup>
  );
}
