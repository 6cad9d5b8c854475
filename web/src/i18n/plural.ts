type Forms = Partial<Record<Intl.LDMLPluralRule, string>> & { other: string };

/** What writes a number in a language with the right form of its noun. In the forms, # is the number. */
export function pluralIn(language: string): (n: number, forms: Forms) => string {
  let rules: Intl.PluralRules | undefined;
  return (n, forms) => {
    rules ??= new Intl.PluralRules(language);
    return (forms[rules.select(n)] ?? forms.other).replace("#", String(n));
  };
}
