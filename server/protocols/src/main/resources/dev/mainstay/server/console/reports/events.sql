SELECT * FROM ha.events
