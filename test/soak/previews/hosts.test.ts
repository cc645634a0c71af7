import { hostEdits, labSize } from "../../helpers/losses/edits/hosts";
import { tryEdits } from "../../helpers/losses/trial";
import { needsLab } from "../../helpers/needs";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";

needsLab.describe("the previews of a file's hosts", function () {
  let lab: Lab;

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start(Array.from({ length: labSize }, () => ({ images })));
  });

  tryEdits(this, hostEdits, () => ({
    hosts: lab.hosts,
    values: {
      identity: lab.identity,
      knownHosts: lab.knownHosts(),
      hostKey1: lab.host(1).hostKey,
      ...Object.fromEntries(lab.hosts.map(({ n, address }) => [`address${n}`, address])),
    },
  }));

  after(() => lab[Symbol.asyncDispose]());
});
