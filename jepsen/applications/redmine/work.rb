def check(wanted, got)
  raise "wanted #{wanted.inspect}, got #{got.inspect}" unless wanted == got
end

Setting.rest_api_enabled = "1"
Setting.notified_events = []
User.find_by_login("admin").update!(must_change_passwd: false)
WEB = ActionDispatch::Integration::Session.new(Rails.application)
KEY = User.find_by_login("admin").api_key

def api(verb, path, body = nil)
  WEB.send(verb, path, params: body&.to_json,
           headers: {"X-Redmine-API-Key" => KEY, "Content-Type" => "application/json"})
  raise "#{verb} #{path}: #{WEB.response.status} #{WEB.response.body}" unless WEB.response.successful?
  JSON.parse(WEB.response.body) if WEB.response.body.present?
end

project = api(:post, "/projects.json", project: {name: "Harbour", identifier: "harbour"})["project"]
api(:post, "/projects.json", project: {name: "Crane", identifier: "crane", parent_id: project["id"]})
api(:post, "/projects/harbour/versions.json", version: {name: "1.0", due_date: "2030-01-01"})
field = IssueCustomField.create!(name: "Weight", field_format: "float", is_for_all: true,
                                 is_filter: true, trackers: Tracker.all)
ids = []
12.times do |n|
  issue = {project_id: "harbour", subject: "Mend quay #{n}", estimated_hours: 2,
           parent_issue_id: ids[n / 4 - 1], custom_fields: [{id: field.id, value: "#{n}.5"}]}
  ids << api(:post, "/issues.json", issue: issue)["issue"]["id"]
end
api(:put, "/issues/#{ids[11]}.json", issue: {notes: "The Bollard is loose", done_ratio: 50})
api(:post, "/time_entries.json", time_entry: {issue_id: ids[11], hours: 1.5,
                                              activity_id: TimeEntryActivity.first.id})
api(:put, "/projects/harbour/wiki/Tides.json", wiki_page: {text: "High water at the bollard"})

check 2, api(:get, "/search.json?q=bollard")["total_count"]
heavy = api(:get, "/issues.json?cf_#{field.id}=%3E%3D9&sort=cf_#{field.id}:desc")["issues"]
check ids.last(3).reverse, heavy.map { |issue| issue["id"] }
check 1.5, Issue.find(ids[11]).root.total_spent_hours

["/projects", "/projects/harbour", "/activity", "/issues/#{ids[0]}", "/issues/gantt",
 "/issues/calendar", "/issues.csv", "/projects/harbour/roadmap", "/projects/harbour/issues/report",
 "/issues?set_filter=1&group_by=status&t[]=spent_hours&t[]=cf_#{field.id}&sort=total_spent_hours",
 "/time_entries/report?criteria[]=project&columns=month", "/projects/harbour/wiki/Tides"].each do |page|
  check [page, 200], [page, WEB.get(page)]
end

api(:delete, "/projects/harbour.json")
check [0, 0], [Issue.count, Project.count]
