SELECT term, leader, previous, reason, coalesce(elected, first_commit) AS at, lost_off_commits,
       extract(epoch FROM unavailable) AS unavailable_seconds,
       extract(epoch FROM detected - started) AS detection_seconds
FROM ha.failover_history
