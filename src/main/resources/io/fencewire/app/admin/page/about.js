// What a node is, how another one joins it, and what is wrong with it.
import { call, url } from './api.js';
import { badge, set } from './tables.js';
import { visible } from './text.js';

const find = id => document.getElementById(id);
const HEALTH_TIMEOUT_MILLIS = 15000;
const COMPONENTS = ['server', 'heartbeat', 'gossip', 'refresh'];

const quoted = word => /^[\w.:-]+$/.test(word) ? word : `'${word.replaceAll('\'', '\'\\\'\'')}'`;
const warningsOf = check => [check.data?.warning ?? [], ...(check.checks ?? []).map(warningsOf)].flat();

/** The commands, and a note. An invitation is only named: the admin port never sends one. */
function join({ bootstrap, isLoopback, isPrivate }, { preset, network = {}, listen = {}, peers = {} }) {
  if ((network.protocol ?? 'fencewire') !== 'fencewire') {
    return [bootstrap, 'Give this address to a node of the same Aleo network.'];
  }
  const variable = (name, value, usual) => (value ?? usual) === usual ? '' : `FENCEWIRE_${name}=${quoted(value)} `;
  const run = variable('NETWORK_NAME', network.name, 'fencewire') + variable('LISTEN_TRANSPORT', listen.transport, 'tls')
    + `fencewire run --bootstrap ${quoted(bootstrap)} --data node2${isLoopback ? ' --listen 127.0.0.1:0' : ''}`;
  const note = (isLoopback ? 'Only this machine can reach that address.' : 'Behind NAT or in a container, use the public address.')
    + (listen.transport ? '' : ' Transport and network name must match.')
    + (peers.trustedOnly || (peers.admit ?? 'anyone') !== 'anyone' ? ' This node admits only the peers that it lists.' : '');
  return isPrivate
    ? [`fencewire member invite node2 --role ROLE > node2.invitation\n${run} --preset ${preset === 'peer' ? 'peer' : 'device'} --invitation node2.invitation`, `The owner runs the first line. ROLE limits the node's rights; 'fencewire role list' shows the roles. ${note}`]
    : [run, note];
}

/** A line for each JVM, and one for the components that none runs. */
function verticles(jvms) {
  const missing = COMPONENTS.filter(one => !jvms.some(({ components }) => components.includes(one)));
  return [
    ...jvms.map(({ id, isLocal, components }) => `${isLocal ? 'this JVM' : `JVM ${id.slice(0, 8)}`}: ${components.join(', ')}`),
    ...(missing.length > 0 ? [`no JVM runs ${missing.join(', ')}`] : []),
  ].join('\n');
}

export class About {
  /** The callback runs when the shown node is a witness of presence. */
  constructor(onWitness) {
    this.onWitness = onWitness;
  }

  show(node) {
    if (node !== this.node) {
      this.node = node;
      ['identity', 'listen', 'access', 'verticles', 'join', 'join-note'].forEach(id => set(find(id), ''));
      this.load();
    }
  }

  /** One round of requests at a time. */
  refresh() {
    this.loading ??= Promise.all([this.node && this.load(), this.loadHealth()]).finally(() => { this.loading = null; });
  }

  async load() {
    const { node } = this;
    const [self, version, config] = await Promise.all([call('node', { node }), call('version'), call('config')])
      .catch(error => [{ error }]);
    if (node !== this.node) {
      return;
    }
    find('join-note').classList.toggle('error', !!self.error);
    if (self.error) {
      set(find('join-note'), `Can't describe the node: ${visible(self.error.message)}`);
      return;
    }
    set(find('identity'), self.identity);
    set(find('version'), `${version.fencewire}, Vert.x ${version.vertx}, Java ${version.java}`);
    set(find('listen'), self.listen.join(', '));
    badge(find('access'), ...(self.isPrivate ? ['private: members only', 'good'] : ['open: no invitation needed', 'warn']));
    set(find('verticles'), verticles(self.jvms));
    const [commands, note] = join(self, config);
    set(find('join'), commands);
    set(find('join-note'), note);
    if (self.isWitness) {
      this.onWitness();
    }
  }

  /** A 503 has the causes and warnings too. */
  async loadHealth() {
    const lines = await fetch(url('../../health/ready'), { signal: AbortSignal.timeout(HEALTH_TIMEOUT_MILLIS) })
      .then(response => response.json())
      .then(health => [
        ...(health.causes ?? []).map(({ node, cause, detail }) => `${node} is degraded (${cause}): ${detail}`),
        ...warningsOf(health).map(warning => `Warning: ${warning}`),
      ], () => ['Warning: the health checks can\'t be read']);
    set(find('warnings'), lines.map(visible).join('\n'));
    find('warnings').hidden = lines.length === 0;
  }
}
