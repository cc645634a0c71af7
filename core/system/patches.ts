// Our own entry points import this before anything that loads Pulumi's SDK: see core/launch/patches/.
import "../launch/patches/index";
import "../launch/patches/source-positions";
