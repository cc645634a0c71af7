/**
 * Sets this process's environment variables until the scope ends. A value of undefined unsets the variable.
 */
export function withEnv(variables: Readonly<Record<string, string | undefined>>): Disposable {
  const apply = (values: typeof variables): void => {
    for (const [name, value] of Object.entries(values)) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
  };
  const before = Object.fromEntries(Object.keys(variables).map((name) => [name, process.env[name]]));
  apply(variables);
  return { [Symbol.dispose]: () => apply(before) };
}
