/** The layout of the settings: groups of rows, each with a name, an explanation and its controls. */
import { useId, type ReactNode } from "react";

export function SettingGroup({
  title,
  children,
}: {
  readonly title: string;
  readonly children: ReactNode;
}): ReactNode {
  const id = useId();
  return (
    <section className="setting-group" aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      <ul className="rows">{children}</ul>
    </section>
  );
}

interface SettingProps {
  readonly name: ReactNode;
  readonly help?: ReactNode;
  readonly actions?: ReactNode;
  /** Shown below, such as a form or an error. */
  readonly children?: ReactNode;
}

export function Setting({ name, help, actions, children }: SettingProps): ReactNode {
  return (
    <li className="row setting">
      <div className="row-main">
        <div className="setting-name">{name}</div>
        {help ? <div className="muted">{help}</div> : null}
      </div>
      {actions ? <div className="row-actions">{actions}</div> : null}
      <div className="stack setting-more">{children}</div>
    </li>
  );
}
