// The steps of ConsoleTest. Arguments: the browser, a folder for screenshots, a folder for the
// archive, and SQL-PORT:PID for each of the nodes n0, n1 and n2. Two of the nodes are killed.
const assert = require('node:assert/strict');
const http = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const { Client } = require('pg');
const { chromium } = require('playwright-core');

const [executablePath, screenshots, archive, ...addresses] = process.argv.slice(2);
const nodes = addresses.map((text, index) => {
  const [port, pid] = text.split(':').map(Number);
  return { name: `n${index}`, port, pid, origin: `http://127.0.0.1:${port + 3}` };
});
const HTML = '<img src=x onerror="window.injected=1"></code><script>window.injected=1</script>';
const DESKTOP = { width: 1280, height: 800 };
const complaints = [];
let page, admin, leader, viewed, third;

async function connect({ port }, user = 'postgres') {
  const client = new Client({ host: '127.0.0.1', port, user, database: 'postgres', options: '-c ha.route=leader' });
  client.on('error', () => {});
  await client.connect();
  return client;
}

const see = (text, within = page) => within.getByText(text).first().waitFor();
const region = (name) => page.getByRole('region', { name, exact: true });
const open = (name) => page.getByRole('link', { name, exact: true }).press('Enter');
const outcome = (promise) => promise.then((result) => result.command, (error) => error.code);

async function photograph(name) {
  await page.getByText('Loading …').first().waitFor({ state: 'hidden' });
  await page.screenshot({ path: `${screenshots}/${name}.png`, fullPage: true });
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.screenshot({ path: `${screenshots}/${name}-dark.png`, fullPage: true });
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize({ width: 375, height: 700 });
  await page.screenshot({ path: `${screenshots}/${name}-phone.png`, fullPage: true });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 375, `${name} fits a phone`);
  await page.setViewportSize(DESKTOP);
}

async function signOn(user, password = `${user}-password`) {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
}

/** Presses a button and confirms, by keyboard alone. */
async function act(name) {
  await page.getByRole('button', { name }).first().press('Enter');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
}

async function metric(node, name) {
  const lines = (await (await fetch(`${node.origin}/metrics`)).text()).split('\n');
  return Number(lines.find((line) => line.startsWith(`mainstay_${name} `))?.split(' ').pop());
}

async function prepare() {
  const name = (await (await connect(nodes[0])).query('SELECT leader FROM ha.health')).rows[0].leader;
  leader = nodes.find((node) => node.name === name);
  [viewed, third] = nodes.filter((node) => node !== leader);
  admin = await connect(viewed);
  for (const statement of [
    'SET log_min_duration_statement = 0',
    "CREATE ROLE operator SUPERUSER LOGIN PASSWORD 'operator-password'; CREATE ROLE clerk LOGIN CONNECTION LIMIT 1 PASSWORD 'clerk-password'",
    'CREATE TABLE notes (n int)',
    { text: 'INSERT INTO notes VALUES ($1)', values: [1] },
    'SET log_min_duration_statement = 150',
    'SELECT pg_sleep(0.2)',
    'CREATE EXTENSION pg_stat_statements',
    'CREATE TABLE stock (id int PRIMARY KEY, note text); INSERT INTO stock VALUES (1), (2)',
    "SELECT pg_create_logical_replication_slot('warehouse', 'pgoutput')",
    "CREATE SUBSCRIPTION prices CONNECTION 'host=127.0.0.1' PUBLICATION prices WITH (connect = false)",
    `ALTER SYSTEM SET ha.archive = 'file://${archive}'`,
  ]) await admin.query(statement);
  const writer = await connect(viewed);
  (async () => {
    for (;;) await outcome(writer.query("UPDATE stock SET note = 'sold' WHERE id = 2")).then(() => sleep(100));
  })();
}

async function signsOnWithASqlRole() {
  await page.goto(`${viewed.origin}/console`);
  await signOn('operator', 'wrong');
  await see('password authentication failed for user "operator"');
  await photograph('sign-on');
  await signOn('operator');
  await see('Healthy: it survives 1 more failure');
  await see(`${leader.name} leader`, region('Topology'));
  await see('warehouse subscriber', region('Topology'));
  await see(/\d [MGT]B/, page.locator('figure').last());
  await seesKeysLeasesAndWatches();
  await photograph('overview');
}

async function seesKeysLeasesAndWatches() {
  const stop = new AbortController();
  const post = (path, body, signal) =>
    fetch(`http://127.0.0.1:${leader.port + 1}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), signal });
  const key = btoa('watched');
  const events = (await post('watch', { create_request: { key } }, stop.signal)).text().catch(() => {});
  const { ID } = await (await post('lease/grant', { TTL: 600 })).json();
  const load = (async () => {
    while (!stop.signal.aborted) {
      await (await post('kv/put', { key })).text();
      await (await post('lease/keepalive', { ID })).text();
      await sleep(100);
    }
  })();
  for (const hasText of ['Key requests', 'Lease requests', 'Watch events']) {
    await see(/^[\d.]*[1-9][\d.]*$/, page.locator('figure', { hasText }));
  }
  stop.abort();
  await Promise.all([load, events]);
}

async function refusesOtherSites() {
  const post = (name, headers) => new Promise((resolve, reject) => {
    const options = { method: 'POST', headers: { 'Content-Type': 'application/json', ...headers } };
    http.request(`${viewed.origin}/console/api/${name}`, options, (response) => resolve(response.resume().statusCode))
      .on('error', reject).end(JSON.stringify({ user: 'postgres', member: third.name }));
  });
  assert.equal(await post('sign-on', {}), 200);
  assert.equal(await post('sign-on', { 'Content-Type': 'text/plain' }), 415);
  assert.equal(await post('sign-on', { 'Sec-Fetch-Site': 'cross-site' }), 403);
  assert.equal(await post('sign-on', { Host: 'other.example' }), 401);
  assert.equal(await post('switchover', {}), 401);
}

async function findsAndCancelsABlocker() {
  const [blocker, waiter] = [await connect(third), await connect(leader)];
  await blocker.query("BEGIN; UPDATE stock SET note = '' WHERE id = 1");
  const blocking = outcome(blocker.query(`SELECT pg_sleep(600), '${HTML}'`));
  const waiting = outcome(waiter.query("UPDATE stock SET note = 'next' WHERE id = 1"));
  await open('Activity');
  const tree = page.getByRole('list', { name: 'Who blocks whom' });
  await see(`waits for ${blocker.processID}`, tree);
  await see(HTML, tree);
  await see('UPDATE stock', region('Costliest statements'));
  assert.equal(await metric(leader, 'sql_blocked_sessions'), 1);
  await photograph('activity');

  const cancel = `Cancel statement of session ${blocker.processID}`;
  await tree.getByRole('button', { name: cancel }).click();
  await see(HTML, page.getByRole('dialog'));
  await photograph('confirmation');
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: 'Sign off' }).click();
  await signOn('clerk');
  await see('<insufficient privilege>');
  assert.doesNotMatch(await page.innerText('body'), /pg_sleep|stock|too many/);
  await act(cancel);
  await see('must be a superuser to cancel superuser query');
  await admin.query('ALTER ROLE clerk NOLOGIN');
  await see(/role "clerk" is not permitted to log in|not signed on/);

  await signOn('operator');
  await see(HTML, tree);
  await act(cancel);
  assert.deepEqual([await blocking, await waiting], ['57014', 'UPDATE']);
  assert.equal(await page.evaluate(() => window.injected), undefined);
  assert.equal(await metric(third, 'sql_errors_total{class="57"}'), 1);
  assert.ok(await metric(leader, 'sql_lock_wait_seconds_total') > 0);
  assert.ok(await metric(leader, 'sql_commit_duration_seconds_count') > 0);
  assert.ok(await metric(leader, 'slot_lag_bytes{slot="warehouse"}') > 0);
  assert.equal(await metric(leader, 'slot_lost{slot="warehouse"}'), 0);

  await blocker.query('ROLLBACK; BEGIN; INSERT INTO stock VALUES (3)');
  const building = outcome(waiter.query('CREATE INDEX CONCURRENTLY ON stock (note)'));
  await see(`${waiter.processID} on ${leader.name}`, region('Loads and index builds'));
  await act(`End session ${blocker.processID}`);
  assert.equal(await building, 'CREATE');
}

async function showsCommitsThatWaitForAStandby() {
  await admin.query("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
  await see('Degraded: commits wait for a synchronous standby');
  await see('waits for a synchronous standby', region('Sessions'));
  await admin.query('ALTER SYSTEM RESET synchronous_standby_names');
  await see('Healthy');
}

/** The statement runs on two other nodes than the console's, and waits for a lock as a routed session. */
async function explainsASlowStatement() {
  const [routed, local] = [await connect(third), await connect(leader)];
  await local.query(`CREATE TABLE orders (id int PRIMARY KEY, customer text, total int);
    INSERT INTO orders SELECT n, 'c' || n, 0 FROM generate_series(1, 2000) n; ANALYZE orders`);
  const comment = `/* ${HTML} ${'The rest is a long comment. '.repeat(4000)}*/`;
  const update = (client, customer) =>
    client.query(`UPDATE orders SET total = total + 1 ${comment}\nWHERE customer IN ('${customer}', 'top-secret')`);
  await update(routed, 'c7');
  await local.query('CREATE INDEX by_customer ON orders (customer)');
  await local.query('BEGIN');
  await update(local, 'c7');
  const waiting = update(routed, 'c7');
  await region('Sessions').getByRole('row', { name: 'waits for a lock' }).getByRole('link', { name: 'UPDATE orders' }).press('Enter');
  await see('for a locked row', region('Waits in the last 2 hours'));
  await local.query('COMMIT');
  await waiting;

  const address = page.url();
  await page.getByRole('button', { name: 'Sign off' }).click();
  await page.getByLabel('User').waitFor();
  await page.goto('about:blank');
  await page.goto(address);
  await signOn('operator');
  assert.ok((await page.getByRole('group', { name: 'Text' }).textContent()).endsWith(`${comment}\nWHERE customer IN ($2, $3)`));
  await see(third.name, region('Trend'));
  await see('Seq Scan on orders', page.getByRole('group', { name: 'Plan 1' }));
  await see('Index Scan using by_customer', page.getByRole('group', { name: 'Plan 2' }));
  assert.doesNotMatch(await page.innerText('body'), /top-secret/);
  assert.equal(await page.evaluate(() => window.injected), undefined);
  await photograph('statement');
  await open('7 days');
  await see('for a locked row', region('Waits in the last 7 days'));
  await see(leader.name, region('Trend'));

  await admin.query("CREATE ROLE visitor LOGIN PASSWORD 'visitor-password'");
  await page.getByRole('button', { name: 'Sign off' }).click();
  await signOn('visitor');
  await see('The statements of other roles need the role pg_monitor.');
  await photograph('unknown-statement');
  assert.doesNotMatch(await page.innerText('body'), /orders|locked row/);
  await page.getByRole('button', { name: 'Sign off' }).click();
  await signOn('operator');
  await open('Activity');
  await region('Costliest statements').getByRole('link', { name: 'CREATE INDEX CONCURRENTLY' }).press('Enter');
  await see('CREATE INDEX CONCURRENTLY ON stock (note)', region('Statement'));
  await see('No plan is known', region('Plans'));
  await page.goto(`${viewed.origin}/console/#statement/5/1&2`);
  await see('This address names no statement');
}

async function showsTheBackups() {
  await open('Backups');
  await see(archive, region('Archive'));
  await see('Newest base backup', region('Recovery window'));
  await see('warehouse', region('Replication slots'));
  await see('disabled', region('Subscriptions'));
  await photograph('backups');
}

async function findsUnusedIndexesAndListsJobs() {
  await admin.query('CREATE INDEX used_elsewhere ON notes (n)');
  const reader = await connect(third);
  await reader.query('SET enable_seqscan = off; SELECT * FROM notes WHERE n = 1');
  await open('Databases');
  await see('public.stock', region('Largest tables'));
  const unused = region('Indexes').getByRole('table').first();
  await see('stock_note_idx', unused);
  assert.doesNotMatch(await unused.innerText(), /used_elsewhere|stock_pkey/);
  await photograph('databases');
  await open('Nodes');
  await see(/\d+\.\d+\.\d+$/, region('Versions'));
  await see('sample load', region('Background jobs'));
  await photograph('nodes');
}

async function switchesOverAndSeesTheLeaderDie() {
  await open('Overview');
  await act(`Switch over to ${third.name}`);
  await see(`${third.name} leader`, region('Topology'));
  await open('Failovers');
  await see(`${leader.name} handed over its leadership`);
  process.kill(third.pid, 'SIGKILL');
  await see('Critical: the next failure stops writes');
  await see(new RegExp(`leader ${third.name} and the other members lost contact.*Writes waited \\d`));
  await photograph('failovers');
  await open('Overview');
  await see(`${third.name} down`, region('Topology'));
  await see(third.name, region('Load'));
  await photograph('leader-killed');
  await open('7 days');
  await see(third.name, region('Load'));
  await photograph('week');
}

async function worksWithoutAMajority() {
  process.kill(leader.pid, 'SIGKILL');
  await page.getByRole('button', { name: 'Sign off' }).click();
  await signOn('operator');
  await see('Start the nodes that are down');
  await see(`${leader.name} down`, region('Topology'));
  await photograph('no-majority');
  for (const [name, text] of [['Failovers', 'handed over'], ['Activity', 'sessions are missing'], ['Backups', 'warehouse']]) {
    await open(name);
    await see(text);
  }
}

(async () => {
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', '--no-proxy-server'] });
  try {
    page = await browser.newPage({ viewport: DESKTOP });
    page.setDefaultTimeout(60_000);
    page.on('pageerror', (error) => complaints.push(error.stack));
    page.on('console', (line) => /Content Security Policy/.test(line.text()) && complaints.push(line.text()));
    page.on('request', (request) => request.url().startsWith(viewed.origin) || complaints.push(request.url()));
    page.on('response', (response) => [404, 500].includes(response.status()) && complaints.push(response.url()));
    for (const step of [prepare, signsOnWithASqlRole, refusesOtherSites, findsAndCancelsABlocker, showsCommitsThatWaitForAStandby,
      explainsASlowStatement, showsTheBackups, findsUnusedIndexesAndListsJobs, switchesOverAndSeesTheLeaderDie, worksWithoutAMajority]) {
      console.log(`${Math.round(process.uptime())} s: ${step.name}`);
      await step();
    }
    assert.deepEqual(complaints, []);
  } catch (error) {
    console.error(error, complaints, await page.innerText('body'));
    process.exitCode = 1;
  } finally {
    await browser.close();
    process.exit();
  }
})();
