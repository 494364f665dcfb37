# Sourced by bench/rolling: three copies of the ledger that SqlCallers writes, which the released
# build begins. They are an archive, a slot's stream, and a subscriber in another database of the
# same cluster, so that the upgrade restarts both ends of the subscription.

nodes() { echo "host=127.0.0.1,127.0.0.1,127.0.0.1 port=$port,$((port + 10)),$((port + 20)) user=postgres"; }

query() { # DATABASE STATEMENT...: on the leader
    psql -XAtq -v ON_ERROR_STOP=1 "$(nodes) dbname=$1 target_session_attrs=read-write" \
        -f <(printf '%s;\n' "${@:2}")
}

eventually() { # COMMAND...
    local end=$((SECONDS + 120))
    until "$@"; do
        [ "$SECONDS" -lt "$end" ] || { echo "no success: $*"; return 1; }
        sleep 1
    done
}

is_true() { [ "$(query postgres "$1")" = t ]; }

# The subscriber's table has no key, so that it would keep a row that arrives twice.
begin_copies() {
    query postgres "create table ledger (writer int, n int, work text, primary key (writer, n))" \
        "create publication ledger for table ledger" "create database copy" \
        "alter system set ha.archive = 'file://$dir-archive'" \
        "select pg_create_logical_replication_slot('stream', 'test_decoding')" \
        "select pg_create_logical_replication_slot('copy', 'pgoutput')" >/dev/null &&
        query copy "create table ledger (writer int, n int, work text)" \
            "create subscription copy connection '$(nodes) dbname=postgres' publication ledger
                with (create_slot = false, copy_data = false)" &&
        eventually is_true "select count(*) = 1 from ha.recovery_window"
}

read_slot() {
    query postgres "select data from pg_logical_slot_get_changes('stream', null, null)" |
        sed -nE 's/^table public.ledger: INSERT: writer[^:]*:([0-9]+) n[^:]*:([0-9]+) .*/\1|\2/p' \
            >>"$dir/slot.rows"
}

has_all() { [ -z "$(sort "$dir/$1.rows" | comm -23 "$dir/wanted.rows" -)" ]; }

read_subscriber() { query copy "select writer, n from ledger" >"$dir/subscriber.rows" && has_all subscriber; }

# The restore must replay the whole upgrade, from the released build's base backup.
read_archive() {
    local lsn
    lsn=$(query postgres "select pg_switch_wal()") &&
        eventually is_true "select count(*) = 1 and bool_and(base_backups = 1 and newest_lsn >= '$lsn')
            from ha.recovery_window" &&
        "$new" restore --copy --archive "file://$dir-archive" --dir "$dir-restored" --nodes 1 \
            --base-port $((port + 30)) >/dev/null &&
        psql -XAt "host=127.0.0.1 port=$((port + 30)) user=postgres dbname=postgres" \
            -c "select writer, n from ledger" >"$dir/archive.rows" &&
        "$new" cluster --dir "$dir-restored" destroy
}

# Each copy must have every row once, up to some time after the switch of the format. The writers
# go on, so a copy may have later rows too. SqlCallers checks that the ledger has what was
# acknowledged. Ends the copies, whose connections would not survive TLS and users.
check_copies() {
    local copy wrong=0
    eventually is_true "select bool_and(newest_format = cluster_format) from ha.upgrade_status" || return
    sleep 5
    query postgres "select writer, n from ledger" | sort >"$dir/wanted.rows"
    read_slot && eventually read_subscriber && read_archive || wrong=1
    query postgres "select writer, n from ledger" | sort >"$dir/written.rows"
    for copy in slot subscriber archive; do
        if [ -s "$dir/wanted.rows" ] && has_all "$copy" &&
            [ -z "$(sort "$dir/$copy.rows" | comm -13 "$dir/written.rows" -)" ]; then
            echo "$copy: each of $(wc -l <"$dir/wanted.rows") rows once"
        else
            echo "$copy: lacks a row, has one twice, or has one that was never written"
            wrong=1
        fi
    done
    query copy "drop subscription copy" &&
        query postgres "select pg_drop_replication_slot('stream')" "alter system reset ha.archive" >/dev/null &&
        return "$wrong"
}
