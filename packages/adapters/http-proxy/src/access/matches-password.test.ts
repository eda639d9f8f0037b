import { expect, it } from 'vitest';
import { matchesPassword } from './matches-password.ts';

const short = 'pä:ss word';
const long = 'x'.repeat(70);

it.each([
  ['htpasswd -B', short, '$2y$05$t6iL53ILUdcMCbO0/kXBCetg/6Ysm3UjiMKKvpE1tHkSKrSylKMLi'],
  ['htpasswd -m', short, '$apr1$QvHk3rJY$LEtCfXJc5d37u6u9d.r750'],
  ['htpasswd -m', long, '$apr1$BJCb1lPl$gUcLoH35zm7zcRjIThF4C.'],
  ['htpasswd -s', short, '{SHA}/d0qRu2FYnX+4dqdYZ//rSg3RX4='],
  ['htpasswd -2', short, '$5$Krm0.l3ufkXZB2c3$bJROcepzIhiLz2WCWaI0Bs3yfBQ4QH9gsm60m62q52C'],
  ['htpasswd -2', long, '$5$lH1ykAg4m6E7CJZO$e.czrp6Oedp5kgLMvzz6c/oCH2JY4PN60zeruXd0C1B'],
  [
    'htpasswd -5',
    short,
    '$6$qognGFlGNk/xqxp7$Ua5sehdFo1TRlzz3Euu2ULNWPYoI0bR7xRBFzEahiVIEyxUz1ySxNHHLuy8XEZQ9617sRpJfRUT3lGESnAQfc.',
  ],
  [
    'htpasswd -5',
    long,
    '$6$Dr54U3cOoHEMSIPg$wS2Nm5gw.Ppkfcyg0mZ4L.KdUfOyZzwKxAtm0B5KDDifj2CCYL/JXshznu.iQkbDcsVgebq.CDD8Czzm8IBHS0',
  ],
  [
    'htpasswd -5 -r 1000',
    short,
    '$6$rounds=1000$xNTK0mqDGHMBP5Xg$YoMCN7.etDb2OH1W1MFKUNeAEkOdGSHrIEOWCpZm3KFrIv0Pkycj.gU7hO6PuNioWPNwihZ8F6ylsoLwzH6UK/',
  ],
  ['openssl passwd -apr1', short, '$apr1$OoWiZ6e.$KB7CTkSVFBbCCQiTJmYpS1'],
  ['openssl passwd -1', short, '$1$LHQK2WTE$RSuM9WPxgxhLM832SwzAU/'],
  [
    'openssl passwd -6',
    short,
    '$6$dyi0vrZ.HAGA3o2W$LKugsBSbTFO20Al23qKstezY21iWWkf4zLWKjPTbK.r3Z1hXwJlC7sT1ncxKLiOyTegLTFkJfPY9ygx96GOOq/',
  ],
])('checks the output of %s', (_, text, hash) => {
  const password = Buffer.from(text).toString('latin1');
  const tried = [password, `${password}x`, '', hash];
  expect(tried.map((each) => matchesPassword({ password: each, hash }))).toEqual([true, false, false, false]);
});
