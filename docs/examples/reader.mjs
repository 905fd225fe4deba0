// A durable reader of the topic "orders". It needs Node.js 26.
// usage: node reader.mjs [ws://127.0.0.1:4180/bus/text]
const url = new URL(process.argv[2] ?? "ws://127.0.0.1:4180/bus/text");
if (process.env.TOKEN) url.searchParams.set("access_token", process.env.TOKEN); // from: fencewire token create billing --read orders --reader billing
const commands = "fencewire.node.json";
const orders = `${commands}.continue.orders.billing`;

// After a crash an order may come again, so this must be idempotent.
async function book(order) {
  console.log(`booked ${order.text}`);
}

function connect() {
  const bus = new WebSocket(url);
  const send = (frame) => bus.send(JSON.stringify(frame));
  let retry;
  bus.onclose = bus.onerror = (event) => {
    retry ??= setTimeout(connect, 1000);
    console.error(`reconnecting: ${event.reason || event.type}`);
  };
  bus.onopen = () => {
    send({ type: "register", address: orders });
    send({ type: "send", address: commands, replyAddress: "continue", body: { do: "startReader", topic: "orders", as: "billing" } });
  };
  bus.onmessage = async (event) => {
    const { type, address, body, replyAddress } = JSON.parse(event.data);
    if (type === "err" || body.error) {
      console.error(event.data);
      bus.close();
    } else if (replyAddress) {
      const reply = await book(body).then(() => ({}), (problem) => ({ error: String(problem) }));
      send({ type: "send", address: replyAddress, body: reply }); // {} acknowledges it
    } else if (address === orders) {
      console.error(`orders ${body.from} to ${body.to} are missing: ${body.reason}`);
    }
  };
}

connect();
