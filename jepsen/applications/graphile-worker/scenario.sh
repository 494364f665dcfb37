# Graphile Worker: its migrations, competing workers, job keys, retries, cron and clean-up.
run_module jobs.mjs
