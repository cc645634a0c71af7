import assert from "node:assert/strict";
import { imagesIn } from "../../../core/images/sources/dockerfile";

describe("the images that a Dockerfile reads", () => {
  const scenes: readonly (readonly [what: string, text: string, images: string[] | undefined])[] = [
    ["its base", "# FROM no\r\nfrom --platform=$BUILDPLATFORM \\\r\n  base:1\r\n", ["base:1"]],
    ["no stage of its own", "FROM a AS one\nFROM one\nFROM scratch\nCOPY --from=0 / /", ["a"]],
    [
      "a base that gives its stage its name",
      "FROM a AS a\nFROM b AS B\nFROM A\nCOPY --from=b / /",
      ["a", "b"],
    ],
    [
      "what it copies or mounts",
      "FROM a\nCOPY --from=b / /\nRUN --mount=type=bind,from=c,target=/c ls",
      ["a", "b", "c"],
    ],
    [
      "a name from arguments",
      'ARG TAG=old NAME="app"\nARG NONE\nFROM ${NAME}-${NONE:-x}:$TAG',
      ["app-x:new"],
    ],
    ["nothing that is certain, with an unknown expression", "ARG A=b.c\nFROM ${A%.c}", undefined],
    ["nothing that is certain, with a URL", "FROM a\nADD https://example.com/b /", undefined],
    [
      "only its base, if a URL has a checksum",
      "FROM a\nADD --checksum=sha256:00 https://example.com/b /",
      ["a"],
    ],
  ];
  for (const [what, text, images] of scenes)
    it(`are ${what}`, () => assert.deepEqual(imagesIn(text, { TAG: "new" }), images));
});
