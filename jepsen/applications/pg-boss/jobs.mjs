import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { PgBoss, getRollbackPlans, policies } from "pg-boss";

const boss = new PgBoss({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 120_000,
  useListenNotify: true,
  persistQueueStats: true,
  persistWarnings: true,
  cronMonitorIntervalSeconds: 1,
  cronWorkerIntervalSeconds: 1,
  monitorIntervalSeconds: 1,
  maintenanceIntervalSeconds: 1,
  flowIntervalSeconds: 3600,
});
boss.on("error", (error) => {
  throw error;
});
const sql = (text) => boss.getDb().executeSql(text);
const states = async (queue) => (await boss.findJobs(queue)).map((job) => job.state).sort();

async function until(condition) {
  for (const deadline = Date.now() + 240_000; !(await condition()); await pause(300)) {
    assert(Date.now() < deadline, `never true: ${condition}`);
  }
}

await boss.start();

// A policy is a partial unique index, on the shared partition or on the queue's own.
const accepted = { short: 1, stately: 1, exclusive: 1 };
for (const policy of Object.values(policies)) {
  for (const partition of [false, true]) {
    const queue = `${policy}-${partition}`;
    await boss.createQueue(queue, { policy, partition });
    await boss.send(queue, {}, { singletonKey: "a" });
    await boss.send(queue, {}, { singletonKey: "a" });
    assert.equal((await states(queue)).length, accepted[policy] ?? 2, queue);
    const [job] = await boss.fetch(queue);
    assert.equal((await boss.complete(queue, job.id)).affected, 1);
  }
}

// Competing workers get each job once.
await boss.createQueue("mail", { partition: true, notify: true });
await boss.insert("mail", Array.from({ length: 300 }, (_, n) => ({ data: { n }, group: { id: `g${n % 7}` } })));
const sent = [];
const options = { batchSize: 20, localConcurrency: 4, groupConcurrency: 20, pollingIntervalSeconds: 0.5, burstWhenBatchFull: true };
await boss.work("mail", options, async (jobs) => void sent.push(...jobs.map((job) => job.data.n)));
await until(async () => (await states("mail")).every((state) => state === "completed"));
assert.deepEqual([sent.length, new Set(sent).size], [300, 300]);
await boss.offWork("mail");

await boss.createQueue("dead");
await boss.createQueue("flaky", { retryLimit: 1, deadLetter: "dead" });
const flaky = await boss.send("flaky", { n: 1 });
for (const state of ["retry", "failed"]) {
  await boss.fetch("flaky");
  await boss.fail("flaky", flaky, { why: "broken" });
  assert.deepEqual(await states("flaky"), [state]);
}
assert.equal(await boss.redrive("dead"), 1);
await boss.upsert("flaky", { n: 2 }, { singletonKey: "b" });
await boss.upsert("flaky", { n: 3 }, { singletonKey: "b" });
assert.equal((await boss.findJobs("flaky", { data: { n: 3 } })).length, 1);

await boss.createQueue("steps");
await boss.flow([{ ref: "a", name: "steps" }, { ref: "b", name: "steps", dependsOn: ["a"] }]);
const ready = await boss.fetch("steps", { batchSize: 2 });
assert.equal(ready.length, 1);
await boss.complete("steps", ready[0].id);
await boss.resolveFlow();
await until(async () => (await boss.fetch("steps")).length === 1);

await boss.createQueue("clock");
await boss.schedule("clock", "* * * * *");
await until(async () => (await states("clock")).length > 0);
await boss.unschedule("clock");

// Maintenance fails a job that takes too long, and deletes it later.
await boss.createQueue("slow", { expireInSeconds: 1, retryLimit: 0, deleteAfterSeconds: 1 });
await boss.subscribe("event", "slow");
await boss.publish("event", {});
assert.equal((await boss.fetch("slow")).length, 1);
await until(async () => (await boss.supervise(), (await states("slow")).length === 0));
await boss.supervise("mail", { reindex: { force: true } });
assert.deepEqual(await boss.getReindexCommands(), []);
assert.equal((await boss.getQueue("mail")).totalCount, 300);
assert((await boss.getQueueStats("mail", { bucketSeconds: 60, percentiles: [50] })).length > 0);

const drift = await boss.detectSchemaDrift();
assert(drift.ok, JSON.stringify(drift));

// While nothing runs in the background: drop a partition, go ten versions back, and migrate again.
const version = await boss.schemaVersion();
await boss.stop({ close: false });
await boss.deleteQueue("short-true");
for (let from = version; from > version - 10; from--) {
  await sql(getRollbackPlans("pgboss", from));
}
await boss.start();
assert.equal(await boss.schemaVersion(), version);
assert.equal((await states("mail")).length, 300);
await boss.stop();
