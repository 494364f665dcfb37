SELECT * FROM ha.recovery_window ORDER BY newest DESC
