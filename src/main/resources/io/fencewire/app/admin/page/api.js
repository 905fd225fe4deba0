// Calls of the REST routes. The browser sends the token, as the password that it asked for.
const TIMEOUT_MILLIS = 15000;

/** After a 401 nothing more is sent, because each request would ask for the password again. */
export const access = { isDenied: false, listeners: [] };

/** The URL of a route. It is absolute, because fetch refuses a page URL with a password in it. */
export function url(path, parameters = {}) {
  const made = new URL(`api/v1/${path}`, location.origin + location.pathname);
  Object.entries(parameters)
    .filter(([, value]) => value !== undefined)
    .forEach(([name, value]) => made.searchParams.set(name, value));
  return made;
}

/** A GET, or with a body a POST. A failure has the node's error message. */
export async function call(path, parameters, body, timeoutMillis = TIMEOUT_MILLIS) {
  if (access.isDenied) {
    throw new Error('the token is missing or wrong');
  }
  const post = body && { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(url(path, parameters), { ...post, signal: AbortSignal.timeout(timeoutMillis) })
    .catch(() => { throw new Error('the admin port does not answer'); });
  if (response.status === 401) {
    access.isDenied = true;
    access.listeners.forEach(listener => listener());
    throw new Error('the token is missing or wrong');
  }
  const reply = await response.json().catch(() => null);
  if (!response.ok || !reply) {
    throw Object.assign(new Error(reply?.detail ?? `status ${response.status}`), { status: response.status });
  }
  return reply;
}
