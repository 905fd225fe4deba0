// Vert.x's own client subscribes, publishes and gets its message. usage: node eventbus-client.cjs URL
const EventBus = require("@vertx/eventbus-bridge-client.js");

const text = "Привет ".repeat(8000); // several frames
const commands = "fencewire.node.json";
const bus = new EventBus(process.argv[2]);

function finish(problem) {
  console.log(problem ? `failed: ${JSON.stringify(problem)}` : "the event-bus client works");
  process.exit(problem ? 1 : 0);
}

bus.onerror = finish;
bus.onclose = (event) => finish(event.reason || "closed");
bus.onopen = () =>
  bus.send(commands, { do: "subscribe", topic: "prices" }, (problem, reply) => {
    if (problem) finish(problem);
    bus.registerHandler(reply.body.address, (problem, message) => finish(problem || (message.body.text !== text && "another text")));
    bus.send(commands, { do: "publish", topic: "prices", text });
  });
