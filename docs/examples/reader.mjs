// A durable reader of the topic "orders". It needs Node.js 26.
// usage: node reader.mjs [ws://HOST:4180/bus/text#NODE]...
// TOKEN is from: fencewire token create billing --read orders --reader billing
import { setTimeout as sleep } from "node:timers/promises";

// After so long without a message the client sends its probe, and the node has as long again to reply.
const QUIET_MILLIS = 15_000;
const POLICY_VIOLATION = 1008;

/**
 * Each node has offsets of its own, so after a crash or a change of node an order may come again. This must be idempotent.
 * @param {{id: string, text: string | null}} order
 */
async function book(order) {
  console.log(`booked ${order.text}`);
}

/**
 * Reads until the connection is lost.
 * @param {URL} url
 * @param {string} commands the node's address for them
 * @returns {Promise<{why: string, code?: number}>}
 */
function read(url, commands) {
  const orders = `${commands}.continue.orders.billing`;
  const bus = new WebSocket(url);
  /** @type {PromiseWithResolvers<{why: string, code?: number}>} */
  const { promise: lost, resolve: end } = Promise.withResolvers();
  const send = (/** @type {object} */ frame) => bus.readyState === WebSocket.OPEN && bus.send(JSON.stringify(frame));
  // This API does not show the node's pings, so a command that changes nothing tests it.
  const probe = setTimeout(
    () => send({ type: "send", address: commands, replyAddress: "probe", body: { do: "unsubscribe", topic: "orders" } }),
    QUIET_MILLIS,
  );
  const timeout = setTimeout(() => end({ why: "it does not reply" }), 2 * QUIET_MILLIS);
  bus.onclose = ({ code, reason }) => end({ why: reason || `close code ${code}`, code });
  bus.onopen = () => {
    send({ type: "register", address: orders });
    send({ type: "send", address: commands, replyAddress: "start", body: { do: "startReader", topic: "orders", as: "billing" } });
  };
  bus.onmessage = async (event) => {
    probe.refresh();
    timeout.refresh();
    const { type, address, body, message, replyAddress } = JSON.parse(event.data);
    if (body === "access_denied") {
      end({ why: message ?? `it has no address ${commands}; put its name after '#' in the URL` });
    } else if (type === "err" || body.error) {
      end({ why: event.data });
    } else if (replyAddress) {
      const reply = await book(body).then(() => ({}), (problem) => ({ error: String(problem) }));
      send({ type: "send", address: replyAddress, body: reply }); // {} acknowledges it
    } else if (address === "start") {
      console.log(`started at ${commands}`);
    } else if (address === "probe") {
      console.log(`idle at ${commands}`);
    } else if (address === orders) {
      console.error(`orders ${body.from} to ${body.to} are missing: ${body.reason}`);
    }
  };
  return lost.finally(() => {
    clearTimeout(probe);
    clearTimeout(timeout);
    bus.onmessage = null;
    bus.close();
  });
}

/**
 * A WebSocket does not tell why it was refused, so this asks with HTTP first. It exits if the token is refused.
 * @param {URL} url
 */
async function checkToken(url) {
  const response = await fetch(url.href.replace(/^ws/, "http"), { signal: AbortSignal.timeout(10_000) });
  await response.body?.cancel();
  if (response.status === 401) {
    console.error(`${url.origin} refuses the token in TOKEN: it is missing, revoked, expired, or that of another node`);
    process.exit(1);
  }
}

const nodes = process.argv.length > 2 ? process.argv.slice(2) : ["ws://127.0.0.1:4180/bus/text"];
for (let turn = 0; ; await sleep(1000)) {
  const url = new URL(nodes[turn % nodes.length]);
  const commands = `fencewire.${url.hash.slice(1) || "node"}.json`;
  url.hash = "";
  if (process.env.TOKEN) url.searchParams.set("access_token", process.env.TOKEN.trim());
  const { why, code } = await checkToken(url).then(
    () => read(url, commands),
    (problem) => ({ why: String(problem.cause ?? problem), code: undefined }),
  );
  console.error(`lost ${url.origin}: ${why}`);
  // A revocation closes with this code. The same node tells whether it was one; the next may not know yet.
  if (code !== POLICY_VIOLATION) turn++;
}
