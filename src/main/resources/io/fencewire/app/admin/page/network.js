// The network as far as it is known: every node in a ring, an arrow for each connection, from the node
// that dialled. What has come within the last seconds is green, what has gone is red and fades.

const FADE_MILLIS = 4000;
const NODES_MAX = 200;

const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

export class Network {
  constructor(canvas, words) {
    this.canvas = canvas;
    this.words = words;
    this.nodes = [];
    this.links = new Map();
    this.changes = new Map();
    this.names = new Map();
    this.members = new Map();
    new ResizeObserver(() => this.wake()).observe(canvas);
  }

  /** Takes in who is connected to whom: connections by the node that told of them. */
  show(connections, chosen) {
    const links = new Map();
    this.members = new Map();
    for (const [node, peers] of connections) {
      for (const peer of peers) {
        const known = links.get(peer.session) ?? { ends: [], state: peer.state, through: peer.through };
        if (peer.member) {
          this.members.set(peer.peer, peer.member);
        }
        known.ends.push({ node, peer: peer.peer, dialled: peer.direction === 'outbound' });
        links.set(peer.session, known);
      }
    }
    this.name(links);
    const nodes = new Set(connections.keys());
    for (const link of links.values()) {
      [link.from, link.to] = this.endsOf(link);
      nodes.add(link.from).add(link.to);
    }
    this.nodes = [...nodes].slice(0, NODES_MAX).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    this.links = links;
    this.chosen = chosen;
    this.words.textContent = `Nodes: ${nodes.size}, connections: ${links.size}. `
      + (nodes.size > NODES_MAX ? `${NODES_MAX} nodes are drawn. ` : '')
      + 'An arrow starts at the node that dialled; a dashed one is relayed. '
      + 'New connections are green, and closed ones red, for a few seconds.';
    this.wake();
  }

  /** Of a session that two nodes tell of, each knows who the other is: so identities get names. */
  name(links) {
    for (const { ends } of links.values()) {
      if (ends.length === 2) {
        this.names.set(ends[0].peer, ends[1].node);
        this.names.set(ends[1].peer, ends[0].node);
      }
    }
  }

  endsOf({ ends }) {
    return this.way(ends[0].node, ends[0].peer, ends[0].dialled);
  }

  /** From who dialled to who was dialled. */
  way(node, peer, dialled) {
    const member = this.members.get(peer); // several nodes may share its name
    const other = this.names.get(peer) ?? (member ? `${member} ` : '') + peer.slice(0, 8);
    return dialled ? [node, other] : [other, node];
  }

  /** Takes in that a connection has come or gone. */
  happened(event) {
    const link = this.links.get(event.session);
    const [from, to] = link
      ? [link.from, link.to]
      : this.way(event.node, event.peer, event.direction !== 'inbound');
    const { through } = event;
    this.changes.set(event.session, { from, to, through, gone: event.event !== 'connected', at: Date.now() });
    this.wake();
  }

  wake() {
    this.asked ??= requestAnimationFrame(() => {
      this.asked = undefined;
      this.draw();
      if (this.changes.size > 0) {
        setTimeout(() => this.wake(), 60);
      }
    });
  }

  place(width, height) {
    const radius = Math.min(width, height) / 2 - 34;
    return new Map(this.nodes.map((node, i) => {
      const angle = 2 * Math.PI * i / this.nodes.length - Math.PI / 2;
      const stretch = Math.min(width / height, 1.8);
      return [node, {
        x: width / 2 + radius * stretch * Math.cos(angle), y: height / 2 + radius * Math.sin(angle),
      }];
    }));
  }

  draw() {
    const scale = devicePixelRatio || 1;
    const { clientWidth: width, clientHeight: height } = this.canvas;
    this.canvas.width = width * scale;
    this.canvas.height = height * scale;
    const pen = this.canvas.getContext('2d');
    pen.scale(scale, scale);
    const places = this.place(width, height);
    const now = Date.now();
    for (const [session, change] of this.changes) {
      if (now - change.at > FADE_MILLIS) {
        this.changes.delete(session);
      }
    }
    for (const [session, link] of this.links) {
      const mine = link.from === this.chosen || link.to === this.chosen;
      if (!this.changes.has(session)) {
        this.line(pen, places, link, mine ? colour('--accent') : colour('--faint'), mine ? .9 : .35);
      }
    }
    for (const change of this.changes.values()) {
      const left = 1 - (now - change.at) / FADE_MILLIS;
      const strength = change.gone ? left : Math.max(.35, left);
      this.line(pen, places, change, colour(change.gone ? '--bad' : '--good'), strength, 2.5);
    }
    this.labels = [];
    [...places].sort(([a], [b]) => (b === this.chosen) - (a === this.chosen)).forEach(([node, at]) => this.dot(pen, at, node));
  }

  line(pen, places, { from, to, through }, stroke, strength, width = 1.2) {
    const a = places.get(from);
    const b = places.get(to);
    if (a && b) {
      pen.globalAlpha = strength;
      pen.strokeStyle = stroke;
      pen.lineWidth = width;
      pen.setLineDash(through ? [5, 4] : []);
      pen.beginPath();
      pen.moveTo(a.x, a.y);
      pen.lineTo(b.x, b.y);
      pen.stroke();
      this.head(pen, a, b, stroke);
    }
  }

  /** The head of an arrow, a little before the node it leads to. */
  head(pen, a, b, fill) {
    const angle = Math.atan2(b.y - a.y, b.x - a.x);
    pen.save();
    pen.translate(b.x - 9 * Math.cos(angle), b.y - 9 * Math.sin(angle));
    pen.rotate(angle);
    pen.fillStyle = fill;
    pen.beginPath();
    pen.moveTo(0, 0);
    pen.lineTo(-8, 3.5);
    pen.lineTo(-8, -3.5);
    pen.fill();
    pen.restore();
  }

  dot(pen, { x, y }, node) {
    pen.globalAlpha = 1;
    pen.fillStyle = colour(node === this.chosen ? '--accent' : '--text');
    pen.beginPath();
    pen.arc(x, y, this.nodes.length > 60 ? 3 : 5, 0, 2 * Math.PI);
    pen.fill();
    if (this.nodes.length <= 60) {
      pen.fillStyle = colour('--faint');
      pen.font = '12px system-ui, sans-serif';
      pen.textAlign = 'center';
      this.label(pen, node, x, y < this.canvas.clientHeight / 2 ? y - 10 : y + 20);
    }
  }

  /** A label that would overlap an earlier one is left out. */
  label(pen, text, x, y) {
    const half = pen.measureText(text).width / 2 + 2;
    if (this.labels.every(other => Math.abs(other.x - x) > other.half + half || Math.abs(other.y - y) > 13)) {
      this.labels.push({ x, y, half });
      pen.fillText(text, x, y);
    }
  }
}
