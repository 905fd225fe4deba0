-- The message id is the key, so an order that is delivered twice gets one row.
CREATE TABLE orders (
  message_id text PRIMARY KEY,
  account text NOT NULL,
  cents bigint NOT NULL
);

CREATE TABLE balances (
  account text PRIMARY KEY,
  cents bigint NOT NULL
);
