SELECT * FROM ha.topology
