// The dashboard. It asks what this client may see, and starts those parts. A scoped token gets only the devices and the trace.
import { access, call } from './api.js';
import { Devices } from './devices.js';
import { set } from './tables.js';
import { tabs } from './tabs.js';
import { visible } from './text.js';
import { startTrace } from './trace.js';

const find = id => document.getElementById(id);
const RETRY_MILLIS = 2000;
const NODE_TABS = ['overview', 'messages', 'groups', 'network'];
const devices = new Devices();
let node;

/** Shows the tabs of a node. Without a name it is the port's first. */
async function show(name) {
  node = name;
  const session = await call('session', { node: name }).catch(error => ({ error }));
  if (node !== name) {
    return;
  }
  if (session.error) {
    tabs.offer(NODE_TABS);
    if (!access.isDenied) {
      setTimeout(() => node === name && show(name), RETRY_MILLIS);
    }
    return;
  }
  const hasDevices = session.isHub && session.maySeeDevices;
  const fleet = [...(hasDevices ? ['devices'] : []), ...(session.isHub && session.mayTrace ? ['trace'] : [])];
  tabs.offer(session.token === null ? [...fleet, ...NODE_TABS] : fleet);
  devices.show(hasDevices ? session.node : undefined, session.token === null);
  startTrace(session.node);
  if (session.token === null) {
    (await import('./node.js')).start(show);
  } else {
    readOnly(session, hasDevices);
  }
}

function readOnly({ token, isHub }, hasDevices) {
  find('node').closest('label').hidden = true;
  set(find('status'), visible(`read-only, with token ${token}`));
  find('status').dataset.state = 'live';
  find('warnings').hidden = hasDevices;
  set(find('warnings'), hasDevices ? '' : isHub
    ? 'This token may not see devices. Create one with --devices, or sign in with the admin token.'
    : 'This node is no hub. Open the dashboard of a hub, or sign in with the admin token.');
}

access.listeners.push(() => {
  set(find('status'), 'not signed in');
  find('status').dataset.state = 'denied';
  find('denied').hidden = false;
});
find('sign-in').addEventListener('click', () => location.reload());
show(undefined);
