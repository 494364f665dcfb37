import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { makeWorkerUtils, run } from "graphile-worker";

const connectionString = process.env.DATABASE_URL;
const utils = await makeWorkerUtils({ connectionString });
await utils.migrate();
const rows = (text) => utils.withPgClient(async (client) => (await client.query(text)).rows);

async function until(condition) {
  for (const deadline = Date.now() + 240_000; !(await condition()); await pause(300)) {
    assert(Date.now() < deadline, `never true: ${condition}`);
  }
}

const seen = { count: [], inOrder: [], keyed: [], tick: [] };
const taskList = Object.fromEntries(Object.keys(seen).map((task) => [task, ({ n }) => void seen[task].push(n)]));
taskList.broken = () => Promise.reject(new Error("broken on purpose"));

await utils.addJob("keyed", { n: 1 }, { jobKey: "k" });
await utils.addJob("keyed", { n: 2 }, { jobKey: "k" });
for (const n of [3, 1, 2]) {
  await utils.addJob("inOrder", { n }, { queueName: "one", priority: n });
}
const broken = await utils.addJob("broken", {}, { maxAttempts: 1 });

// The workers poll once an hour, so only NOTIFY can tell them of these jobs.
const runner = await run({ connectionString, taskList, concurrency: 4, pollInterval: 3_600_000, crontab: "* * * * * tick" });
await until(() => seen.inOrder.length === 3);
await rows("select graphile_worker.add_job('count', json_build_object('n', n)) from generate_series(1, 100) n");
await utils.addJobs(Array.from({ length: 200 }, (_, n) => ({ identifier: "count", payload: { n: 101 + n } })));
await until(() => seen.count.length >= 300 && seen.tick.length > 0);
await runner.stop();

assert.deepEqual([seen.count.length, new Set(seen.count).size], [300, 300]);
assert.deepEqual([seen.inOrder, seen.keyed], [[1, 2, 3], [2]]);
assert.deepEqual(await rows("select attempts, last_error from graphile_worker.jobs where task_identifier <> 'tick'"), [
  { attempts: 1, last_error: "broken on purpose" },
]);
assert.equal((await utils.rescheduleJobs([broken.id], { attempts: 0 })).length, 1);
assert.equal((await utils.permanentlyFailJobs([broken.id], "given up")).length, 1);
await utils.forceUnlockWorkers(["gone"]);
await utils.cleanup({ tasks: ["DELETE_PERMAFAILED_JOBS", "GC_JOB_QUEUES", "GC_TASK_IDENTIFIERS"] });
assert.deepEqual(await rows("select id from graphile_worker.jobs where task_identifier <> 'tick'"), []);
await utils.release();
