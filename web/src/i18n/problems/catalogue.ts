/** The texts of problems, by name. */
export type ProblemWords = Readonly<Record<string, readonly [title: string, consequence: string, remedy: string]>>;
