/** Lets the editor and the terminal add style elements under the page's Content-Security-Policy. */
export const styleNonce = (): string => document.querySelector<HTMLMetaElement>('meta[name=csp-nonce]')?.content ?? '';
