// @ts-check
"use strict";

/**
 * An error for a prerequisite that the setup script cannot or must not install itself. It results in exit code 3, and
 * lists the commands that the user should run.
 */
class Precondition extends Error {
  /** @param {string} message what is missing and why @param {string[]} commands the commands that fix it */
  constructor(message, commands) {
    super(message);
    this.name = "Precondition";
    this.commands = commands;
  }
}

module.exports = { Precondition };
