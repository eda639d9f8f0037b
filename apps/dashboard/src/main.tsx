import { render } from 'preact';

render(<h1>Trireme</h1>, document.body);
