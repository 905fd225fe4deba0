// The form that publishes a text.
import { call } from './api.js';
import { set } from './tables.js';
import { visible } from './text.js';

const find = id => document.getElementById(id);

/** Without a reply, or after a server error, the message may be published all the same. */
export async function publish(node) {
  const result = find('publish-result');
  const topic = find('publish-topic').value;
  find('publish-send').disabled = true;
  result.classList.remove('error');
  set(result, 'publishing');
  try {
    await call('publish', { node }, { topic, text: find('publish-text').value });
    set(result, visible(`Published to ${topic} on ${node}, without waiting for a copy.`));
  } catch (error) {
    result.classList.add('error');
    set(result, `${error.status < 500 ? 'Not published' : 'Not confirmed'}: ${visible(error.message)}`);
  }
  find('publish-send').disabled = false;
}
