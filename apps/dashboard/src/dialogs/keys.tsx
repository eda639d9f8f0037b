import { Fragment } from 'preact';
import { Modal } from '../parts/modal.tsx';

const groups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Everywhere: { ':': 'Search or command', '?': 'These keys', 'Shift+Esc': 'Leave a shell' },
  Time: {
    '[ ]': 'One change back, forward',
    t: 'Type a time',
    '.': 'Return to the present',
    'Shift+drag': 'Compare two moments',
  },
  'In a list': { '/': 'Filter', 'j k': 'Next, previous row', 'g G': 'First, last row', Enter: 'Open', x: 'Select' },
  'On an object': { 'o h': 'Overview, history', 'l u': 'Logs, usage', 'y e': 'YAML, edit', s: 'Shell', Esc: 'Close' },
};

export function Keys() {
  return (
    <Modal title="Keys">
      <div class="modal-body keys">
        {Object.entries(groups).map(([title, keys]) => (
          <section key={title}>
            <h3>{title}</h3>
            <dl>
              {Object.entries(keys).map(([names, text]) => (
                <Fragment key={names}>
                  <dt>{text}</dt>
                  <dd>
                    {names.split(' ').map((name) => (
                      <kbd key={name}>{name}</kbd>
                    ))}
                  </dd>
                </Fragment>
              ))}
            </dl>
          </section>
        ))}
      </div>
    </Modal>
  );
}
