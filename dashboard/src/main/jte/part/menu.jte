@import io.spillway.dashboard.Visit
@param Visit visit
@if(visit.isTenant())
<ul>
@template.part.menuItem(visit = visit, path = "/objects", icon = "bucket", label = "Buckets")
</ul>
@else
<ul>
@template.part.menuItem(visit = visit, path = "/", icon = "overview", label = "Overview")
@template.part.menuItem(visit = visit, path = "/alerts", icon = "alert", label = "Alerts")
</ul>
<p>Data</p>
<ul>
@template.part.menuItem(visit = visit, path = "/objects", icon = "bucket", label = "Buckets")
@template.part.menuItem(visit = visit, path = "/protection", icon = "shield", label = "Protection")
@template.part.menuItem(visit = visit, path = "/insights", icon = "insights", label = "Insights")
@template.part.menuItem(visit = visit, path = "/usage", icon = "usage", label = "Usage")
@template.part.menuItem(visit = visit, path = "/functions", icon = "function", label = "Functions")
@template.part.menuItem(visit = visit, path = "/transfers", icon = "transfer", label = "Import and export")
</ul>
<p>Tiering</p>
<ul>
@template.part.menuItem(visit = visit, path = "/offload", icon = "offload", label = "Offload")
@template.part.menuItem(visit = visit, path = "/policies", icon = "policy", label = "Policies", current = visit.isIn("/editor"))
@template.part.menuItem(visit = visit, path = "/targets", icon = "cloud", label = "Targets")
@template.part.menuItem(visit = visit, path = "/work", icon = "activity", label = "Activity")
</ul>
<p>System</p>
<ul>
@template.part.menuItem(visit = visit, path = "/nodes", icon = "node", label = "Cluster")
@template.part.menuItem(visit = visit, path = "/jobs", icon = "activity", label = "Jobs")
@template.part.menuItem(visit = visit, path = "/namespaces", icon = "overview", label = "Namespaces")
@template.part.menuItem(visit = visit, path = "/sites", icon = "site", label = "Sites")
@template.part.menuItem(visit = visit, path = "/settings", icon = "settings", label = "Settings")
</ul>
@endif
