const COLOR_COUNT = 6;

export function Avatar({ name, isTeam = false }: { name: string; isTeam?: boolean }) {
  const letters = Array.from(name.trim());
  const color = letters.reduce((sum, letter) => sum + letter.codePointAt(0)!, 0) % COLOR_COUNT;
  return (
    <span
      className={isTeam ? "avatar team" : "avatar"}
      data-color={color}
      data-letter={letters[0] ?? "?"}
      aria-hidden
    />
  );
}
