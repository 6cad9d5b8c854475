declare module "virtual:emoji" {
  const data: string;
  export default data;
}

interface ImportMetaEnv {
  /** Whether this is the build of the widget. It is a constant, so each build drops the other's code. */
  readonly WIDGET?: boolean;
}
