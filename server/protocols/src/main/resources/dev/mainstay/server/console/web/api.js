// Calls the node, and keeps the token for the life of the browser tab.

/** Has the name of the `node`, and the `user` as reports/privileges.sql describes the role. */
export const context = {};

export const hasToken = () => sessionStorage.getItem('token') !== null;

/** Gets a report, or posts `fields`. An error has no `status` if the node did not answer. */
export async function call(name, fields) {
  let response, body;
  try {
    response = await fetch(`api/${name}`, {
      method: fields ? 'POST' : 'GET',
      headers: { Authorization: `Bearer ${sessionStorage.getItem('token')}`, 'Content-Type': 'application/json' },
      body: fields && JSON.stringify(fields),
      signal: AbortSignal.timeout(10_000),
    });
    body = await response.json();
  } catch {
    throw new Error('The node does not answer.');
  }
  if (!response.ok) throw Object.assign(new Error(body.error), { status: response.status });
  return body;
}

export async function signOn(fields) {
  sessionStorage.setItem('token', (await call('sign-on', fields)).token);
}

export async function signOff() {
  // A node that is down has forgotten the token by itself.
  await call('sign-off', {}).catch(() => {});
  sessionStorage.removeItem('token');
}
