# pg-boss: queues of every policy, workers, retries, schedules, flows, maintenance and migrations.
run_module jobs.mjs
