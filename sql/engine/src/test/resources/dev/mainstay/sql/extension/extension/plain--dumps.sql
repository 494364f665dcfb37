select pg_extension_config_dump('their_table', '');
