// Our own entry points import this before anything that loads Pulumi's SDK: see core/launch/patches/.
import { launchScript } from "./launch";

launchScript("patches/index");
launchScript("patches/source-positions");
