# MediaWiki: its installer and updater, edits, moves and deletions, and its search.
export MW_INSTALL_PATH=/usr/share/mediawiki MW_CONFIG_FILE=$PWD/LocalSettings.php
maintain() { php "$MW_INSTALL_PATH/maintenance/$1.php" "${@:2}"; }
api() { curl -fsS "http://127.0.0.1:8080/api.php?format=json&formatversion=2&action=query&$1"; }
titles() { api "$1" | grep -o '"title":"[^"]*' | cut -c10- | sort | paste -sd,; }
found() { titles "list=search&srwhat=${2:-text}&srsearch=$1"; }

maintain install --dbtype postgres --dbserver "$PGHOST" --dbport "$PGPORT" --dbname "$PGDATABASE" \
  --dbuser "$PGUSER" --dbpass "$PGPASSWORD" --confpath "$PWD" --server http://127.0.0.1:8080 \
  --scriptpath '' --pass 'a long secret' Harbour Ann
echo "\$wgPingback = false; \$wgCacheDirectory = '$PWD/cache';" >>LocalSettings.php
maintain update --quick

maintain edit Lighthouse <<<'The keepers were running the lamps. See [[Tide tables]]. [[Category:Coast]]'
maintain edit 'Tide tables' <<<'High water runs late in spring. [[Category:Coast]]'
maintain edit Ferry <<<'A ferry with lamps.'
maintain edit Ferry <<<'A ferry with sails.'
maintain runJobs

serve php -S 127.0.0.1:8080 -t "$MW_INSTALL_PATH"
eventually api meta=siteinfo
expect 'Lighthouse,Tide tables' found run
expect Lighthouse found lamp
expect 'Tide tables' found 'run+-keeper'
expect 'Tide tables' found table title
expect 'Lighthouse,Tide tables' titles 'list=categorymembers&cmtitle=Category:Coast'
expect Lighthouse titles 'list=backlinks&bltitle=Tide_tables'
shows searchmatch curl -fsS 'http://127.0.0.1:8080/index.php?search=sails&fulltext=1'
for page in RecentChanges AllPages Contributions/Ann Log Statistics ListUsers; do
  curl -fsS -o /dev/null "http://127.0.0.1:8080/index.php?title=Special:$page"
done

maintain moveBatch <<<'Ferry|Sailing ferry'
maintain deleteBatch <<<Lighthouse
maintain runJobs
expect 'Tide tables' found run
maintain updateSpecialPages
maintain rebuildall
shows 'A ferry with lamps' maintain dumpBackup --full --quiet
