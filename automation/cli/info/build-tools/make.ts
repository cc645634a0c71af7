import type { Detector } from "./project";

export const make: Detector = (project) => {
  const file = "Makefile";
  const text = project.text(file);
  if (!/^test:/m.test(text)) return undefined;
  const isPhony = /^\.PHONY\s*:[^#\n]*(?<![^\s:])test(?![^\s#])/m.test(text.replaceAll(/\\\r?\n/g, " "));
  // make takes a file or folder named like the target for its result, and then finds nothing to do.
  const isShadowed = project.has("test") && !isPhony;
  return {
    file,
    command: ["make", ...(isShadowed ? ["--eval=.PHONY:test"] : []), "test"],
    turns: "make may compile or write files in this folder",
  };
};
