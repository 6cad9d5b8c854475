interface ChoiceProps<T extends string> {
  label: string;
  name: string;
  values: readonly T[];
  names: Record<T, string>;
  chosen: T;
  choose: (value: T) => void;
}

/** A few options side by side, of which one is chosen. */
export function Choice<T extends string>({ label, name, values, names, chosen, choose }: ChoiceProps<T>) {
  return (
    <fieldset class="segments">
      <legend>{label}</legend>
      <div>
        {values.map((v) => (
          <label key={v}>
            <input type="radio" name={name} value={v} checked={chosen === v} onChange={() => choose(v)} />
            <span>{names[v]}</span>
          </label>
        ))}
      </div>
    </fieldset>
  );
}
