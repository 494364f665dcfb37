SELECT current_user AS name, current_setting('is_superuser') = 'on' AS is_superuser,
       pg_has_role('pg_read_all_stats', 'USAGE') AS sees_all
