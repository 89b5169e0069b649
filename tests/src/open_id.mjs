// A university's OpenID provider, and a person at a browser. open_id.rs runs both.
//
//   node open_id.mjs serve PORT [CERTIFICATE KEY]
//   node open_id.mjs browse USERNAME|decline URL [USER_CODE]     prints the address that the provider sends the browser to
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';

const PEOPLE = {
  zoe: { name: 'Zoe Zhang', student_number: 4711, groups: ['students'] },
  yan: { name: 'Yan Yu', student_number: 4712, groups: ['students'] },
  ines: { name: 'Ines Ito', student_number: 4713, groups: ['staff'] },
};

async function serve(port, certificate, key) {
  const installed = createRequire(`${process.env.LECTERN_TEST_NODE_PACKAGES}/`).resolve('oidc-provider');
  const { default: Provider } = await import(pathToFileURL(installed));
  const client = {
    application_type: 'native',
    redirect_uris: ['http://127.0.0.1/callback'],
    grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
  };
  const provider = new Provider(`${certificate ? 'https' : 'http'}://127.0.0.1:${port}`, {
    clients: [
      { ...client, client_id: 'lectern', token_endpoint_auth_method: 'none' },
      { ...client, client_id: 'confidential', client_secret: 'a secret: 100% +1' },
    ],
    // Each start has a new key.
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    features: { deviceFlow: { enabled: true } },
    // The default of a minute is too short on a busy machine.
    ttl: { AuthorizationCode: 600 },
    claims: { openid: ['sub'], profile: ['name', 'preferred_username', 'student_number', 'groups'], email: ['email'] },
    findAccount: (_, id) => ({
      accountId: id,
      claims: () => ({ sub: id, preferred_username: `${id}@uni.example`, email: `${id}@uni.example`, ...PEOPLE[id] }),
    }),
  });
  const tls = certificate && { cert: readFileSync(certificate), key: readFileSync(key) };
  const server = tls ? https.createServer(tls, provider.callback()) : http.createServer(provider.callback());
  server.listen(port, '127.0.0.1');
}

async function browse(username, start, userCode) {
  const cookies = new Map();
  let [address, form] = [new URL(start), undefined];
  for (let step = 0; step < 20; step++) {
    if (address.origin !== new URL(start).origin) return console.log(address.href);
    const cookie = [...cookies.values()].join('; ');
    const response = await fetch(address, { method: form ? 'POST' : 'GET', body: form, redirect: 'manual', headers: { cookie } });
    for (const line of response.headers.getSetCookie()) cookies.set(line.split('=')[0], line.split(';')[0]);
    const page = await response.text();
    const next = response.headers.get('location') ?? (username === 'decline' && page.match(/href="([^"]+\/abort)"/)?.[1]);
    const action = page.match(/<form[^>]* action="([^"]+)"/)?.[1];
    if (!next && !action) {
      if (response.ok) return;
      throw new Error(page);
    }
    const hidden = [...page.matchAll(/type="hidden" name="([^"]+)" value="([^"]*)"/g)].map((field) => field.slice(1));
    const typed = { login: username, password: 'any', ...(userCode && { user_code: userCode }) };
    form = next ? undefined : new URLSearchParams({ ...typed, ...Object.fromEntries(hidden) });
    address = new URL(next || action, address);
  }
  throw new Error('the pages do not end');
}

const [command, ...values] = process.argv.slice(2);
await { serve, browse }[command](...values);
