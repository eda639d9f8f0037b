import { hasHistory, kinds } from '../state/cluster.ts';
import { route } from '../state/location.ts';

/** The keys that work in the open view. */
export function Footer() {
  const { view, open } = route.value;
  const hints = [
    [':', 'command'],
    ...(kinds.value.has(view)
      ? [
          ['/', 'filter'],
          ['j k', 'move'],
          ['x', 'select'],
        ]
      : []),
    ...(open
      ? [
          ['l', 'logs'],
          ['s', 'shell'],
          ['y', 'YAML'],
          ['e', 'edit'],
          ['Esc', 'close'],
        ]
      : []),
    ...(hasHistory.value
      ? [
          ['[ ]', 'step in time'],
          ['t', 'go to a time'],
        ]
      : []),
    ['?', 'all keys'],
  ];
  return (
    <footer class="footer">
      {hints.map(([keys = '', text]) => (
        <span key={keys}>
          {keys.split(' ').map((key) => (
            <kbd key={key}>{key}</kbd>
          ))}
          {text}
        </span>
      ))}
    </footer>
  );
}
