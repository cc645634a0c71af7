// @ts-check
// The user's login to Pulumi. Our PULUMI_HOME, which has the plugins, would hide it, so Pulumi gets its folder separately.
// Source: pulumi/pulumi sdk/go/common/workspace/creds.go and sdk/go/common/pulumihome.
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { home, ownPulumiHome } = require("./layout");

/** Pulumi takes the home folder from the account, even if HOME names another, as it does in many CI containers. */
function accountHome() {
  try {
    return os.userInfo().homedir;
  } catch {
    return home;
  }
}

/** Returns the folder in which the user's own `pulumi` keeps its login and its default organization. */
function loginFolder() {
  const {
    PULUMI_CREDENTIALS_PATH: given = "",
    PULUMI_HOME: pulumiHome = "",
    MESOS_MATRIX_OWN_ENV: added = "",
  } = process.env;
  if (given !== "") return given;
  const isOurs = pulumiHome === ownPulumiHome || added.split(",").includes("PULUMI_HOME");
  return pulumiHome === "" || isOurs ? path.join(accountHome(), ".pulumi") : pulumiHome;
}

/**
 * Whether there is a login to ask Pulumi about. Without one, Pulumi would start a login to its own service. Credentials
 * that we cannot parse may be encrypted, so those count.
 */
function mayBeLoggedIn() {
  if ((process.env.PULUMI_ACCESS_TOKEN ?? "") !== "") return true;
  try {
    const stored = JSON.parse(fs.readFileSync(path.join(loginFolder(), "credentials.json"), "utf8"));
    return Object.entries(stored).some(
      ([key, value]) => !["accessTokens", "accounts"].includes(key) && value !== "",
    );
  } catch (error) {
    return error instanceof SyntaxError;
  }
}

module.exports = { accountHome, loginFolder, mayBeLoggedIn };
