// @ts-check
// Makes the setup script's downloads work behind a proxy.
"use strict";

/** Maps each proxy variable to the variables that `npm start` sets from the equivalent .npmrc setting. */
const fromNpm = {
  http_proxy: ["npm_config_proxy", "npm_config_https_proxy"],
  https_proxy: ["npm_config_https_proxy", "npm_config_proxy"],
  no_proxy: ["npm_config_noproxy"],
};

/**
 * Returns the user's proxy settings as lower-case environment variables. That is the only form that every tool reads:
 * apt and wget ignore the upper-case variables, and only npm reads .npmrc.
 * @param {NodeJS.ProcessEnv} env
 * @returns {Record<string, string>}
 */
function proxyVariables(env) {
  const entries = Object.entries(fromNpm).flatMap(([name, npm]) => {
    const value = [name, name.toUpperCase(), ...npm].map((key) => env[key]).find(Boolean);
    // npm exports a list setting as one variable, with blank lines between the items.
    return value === undefined || value === "false" ? [] : [[name, value.replaceAll("\n\n", ",")]];
  });
  return Object.fromEntries(entries);
}

module.exports = { proxyVariables };
