SELECT * FROM ha.subscriptions ORDER BY database, name
