// The tabs. The address has the chosen one, so a reload and the back button keep it.
const links = () => [...document.querySelectorAll('#tabs a')];
let offered = [];

function draw() {
  const wanted = location.hash.slice(2);
  const current = offered.includes(wanted) ? wanted : offered[0];
  for (const link of links()) {
    link.hidden = !offered.includes(link.dataset.tab);
    link.ariaCurrent = link.dataset.tab === current ? 'page' : null;
  }
  document.querySelectorAll('main > [data-tab]').forEach(part => part.classList.toggle('shown', part.dataset.tab === current));
  if (current !== tabs.current) {
    tabs.current = current;
    tabs.listeners.forEach(listener => listener());
  }
}

export const tabs = {
  current: undefined,
  listeners: [],
  /** Sets the tabs that this client has. The first is the default. */
  offer(names) {
    offered = names;
    draw();
  },
  has: name => offered.includes(name),
  open(name) {
    location.hash = `/${name}`;
    draw();
  },
};

addEventListener('hashchange', draw);
