/**
 * The port `AcmeClient` on the program lego, version 4 or 5. It keeps no files between calls, so any server can make the next order.
 *
 * @example
 * import { createLego } from '@trireme/adapter-lego';
 *
 * const lego = createLego({ email: 'ann@shop.test', directory: 'https://127.0.0.1:14000/dir', workDirectory, variables: () => ({}) });
 * const account = await lego.createAccount(signal);
 * if ('key' in account) console.log(await lego.order(account.key, ['shop.test'], signal));
 */
export { createLego } from './create-lego.ts';
