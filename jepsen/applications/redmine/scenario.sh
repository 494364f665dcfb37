# Redmine: its migrations, its default data, and work through its web pages and REST API.
# Debian's Redmine writes below its own folder, so the scenario works on a copy.
cp -a /usr/share/redmine app
cd app
rm -f instances Gemfile.lock config/database.yml
mkdir -p instances/default/{config,log,tmp,files}
echo "production: {adapter: postgresql, database: $PGDATABASE}" |
  tee config/database.yml >instances/default/config/database.yml
echo secret-of-this-test-0123456789abcdef >instances/default/config/secret_key.txt
echo "gem 'pg'" >Gemfile.local
export RAILS_ENV=production REDMINE_LANG=en SECRET_KEY_BASE=secret SCHEMA=$PWD/schema.rb

rake db:migrate
rake redmine:load_default_data
shows 'create_table "issues"' cat schema.rb
ruby -r ./config/environment "$here/work.rb"
