// The program of the user's container. As a database it counts its visits, and as a scheduler it runs the framework.
"use strict";
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");
const { startFramework } = require("./framework");

let visits = 0;
let status;
const routes = {
  "/visit": ({ password }) => ({ visits: ++visits, isAdmitted: password === process.env.PASSWORD }),
  "/start": (task) => (status = startFramework(task))(),
  "/status": () => status(),
};

console.log(`the container's password is ${process.env.PASSWORD}`);
process.on("SIGTERM", () => process.exit(0));
createServer(async (request, response) =>
  response.end(JSON.stringify(routes[request.url](await json(request)))),
).listen(8080);
